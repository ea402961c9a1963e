package io.matriarch.postgres.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.config.RestoreConfig;
import io.matriarch.postgres.server.ServerParts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupGuardTest {
    @TempDir Path base;

    @Test
    void objectsIfTheToolCannotListItsBackups() {
        ServerParts member = ServerParts.of("a", base.resolve("data"), Map.of());
        RestoreConfig tool =
                new RestoreConfig(
                        RestoreConfig.Tool.COMMAND,
                        "false",
                        Optional.empty(),
                        List.of(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty());
        BackupGuard guard =
                new BackupGuard(
                        member.installation,
                        member.lifecycle,
                        member.dcs,
                        () -> Optional.of(tool),
                        Runnable::run);

        assertThat(guard.objection().orElse("")).contains("may have backups", "--to-end --promote");
    }
}
