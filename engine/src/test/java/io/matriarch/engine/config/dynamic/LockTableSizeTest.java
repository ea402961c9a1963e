package io.matriarch.engine.config.dynamic;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class LockTableSizeTest {
    private static final Map<String, Object> EXPLICIT =
            Map.of("postgresql", Map.of("parameters", Map.of("max_locks_per_transaction", 512)));

    @Test
    void anUpgradeTo19WarnsAboutAnExplicitValueAndKeepsIt() {
        assertThat(LockTableSize.upgradeNote(EXPLICIT, 17, 19))
                .get()
                .asString()
                .contains("it is set to 512, so double it");
        assertThat(LockTableSize.withDefault(EXPLICIT, 19)).isEqualTo(EXPLICIT);
    }

    @Test
    void onlyTheStepTo19HasANote() {
        assertThat(LockTableSize.upgradeNote(Map.of(), 18, 20))
                .get()
                .asString()
                .contains("the upgrade sets it to 128");
        assertThat(LockTableSize.upgradeNote(EXPLICIT, 15, 18)).isEmpty();
        assertThat(LockTableSize.upgradeNote(EXPLICIT, 19, 20)).isEmpty();
    }
}
