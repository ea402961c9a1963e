package io.matriarch.postgres.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.codec.UpgradeCodec;
import io.matriarch.engine.model.UpgradeState;
import io.matriarch.postgres.server.StoppedInstance;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The state that release defdaa03 has saved of a major upgrade that awaits {@code --finish}. */
class ReleaseUpgradeStateTest {
    private static final Path MEMBER = Path.of("../dev/release-samples/defdaa03/upgraded/pg1");

    @Test
    void theWholeStateIsRead() throws IOException {
        UpgradeDirectory directory =
                new UpgradeDirectory(StoppedInstance.of("pg1", MEMBER.resolve("data"), Map.of()));
        UpgradeState state = directory.state().orElseThrow();
        assertThat(state.phase()).isEqualTo(UpgradeState.Phase.RELEASED);
        assertThat(state.plan().from()).isEqualTo(15);
        assertThat(state.plan().to()).isEqualTo(17);
        assertThat(state.plan().members()).containsExactly("pg1", "pg2");
        assertThat(MEMBER.resolve("data.upgrade/state.json"))
                .hasContent(Json.spaced(UpgradeCodec.write(Optional.of(state))));
        assertThat(directory.isHeld()).isFalse();
        directory.requireOwnership();
    }
}
