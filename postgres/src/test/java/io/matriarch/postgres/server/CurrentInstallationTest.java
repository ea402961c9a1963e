package io.matriarch.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.config.dynamic.EffectiveConfig;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CurrentInstallationTest {
    private CurrentInstallation installation;
    private EffectiveConfig second;
    private EffectiveConfig third;

    @BeforeEach
    void create(@TempDir Path directory) {
        installation = ServerParts.of("a", directory, Map.of()).installation;
        EffectiveConfig first = installation.get().effective();
        second = first.next(first.local());
        third = second.next(first.local());
    }

    @Test
    void anActionSeesOneConfigurationAndTheNewestFollows() {
        installation.configure(second);
        EffectiveConfig seen =
                installation.withFrozenConfig(
                        () -> {
                            installation.configure(third);
                            installation.started(Map.of());
                            return installation.get().effective();
                        });
        assertThat(seen).isSameAs(second);
        assertThat(installation.get().effective()).isSameAs(third);
    }

    @Test
    void anOlderConfigurationDoesNotReplaceANewerOne() {
        installation.configure(third);
        installation.configure(second);
        assertThat(installation.get().effective()).isSameAs(third);
    }
}
