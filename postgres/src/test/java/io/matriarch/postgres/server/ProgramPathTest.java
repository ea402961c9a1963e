package io.matriarch.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProgramPathTest {
    @TempDir private Path directory;

    @Test
    void anAbsoluteNameOfAProgramIsNotJoinedToBinDir() {
        Map<String, Object> names = Map.of("postgres", "/opt/edb-postgres", "initdb", "edb-initdb");
        ServerParts parts =
                ServerParts.of(
                        "a", directory, Map.of("bin_dir", "/usr/pgsql/bin", "bin_name", names));
        assertThat(parts.installation.get().tool("postgres")).isEqualTo("/opt/edb-postgres");
        assertThat(parts.installation.get().tool("initdb")).isEqualTo("/usr/pgsql/bin/edb-initdb");
        assertThat(parts.tracker.processes().isServerProgram("edb-postgres")).isTrue();
    }
}
