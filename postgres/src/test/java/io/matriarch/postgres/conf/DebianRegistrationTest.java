package io.matriarch.postgres.conf;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.server.ServerParts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DebianRegistrationTest {
    @TempDir Path base;

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "runs from the copy,       data,  data,        data,        /dev/null,                      false",
        "not restarted yet,        data,  etc/15/main, data,        /dev/null,                      true",
        "config_dir was changed,   data,  data,        etc/15/main, /dev/null,                      true",
        "includes the original,    data,  data,        data,        ../etc/15/main/postgresql.conf, true",
        "another server's cluster, other, data,        data,        /dev/null,                      true"
    })
    void onlyAnUnusedFileOfTheMembersDataIsRenamed(
            String name,
            String registered,
            String running,
            String configDir,
            String include,
            boolean stays)
            throws IOException {
        Path data = Files.createDirectory(base.resolve("data"));
        Path file = Files.createDirectories(base.resolve("etc/15/main")).resolve("postgresql.conf");
        Files.writeString(file, "data_directory = '" + base.resolve(registered) + "'\n");
        Files.writeString(data.resolve("postgresql.conf"), "include 'postgresql.base.conf'\n");
        Files.writeString(data.resolve("postgresql.base.conf"), "include '" + include + "'\n");
        Files.writeString(
                data.resolve("postmaster.opts"),
                "postgres --config-file=" + base.resolve(running).resolve("postgresql.conf"));
        ServerParts member =
                ServerParts.of("a", data, Map.of("config_dir", base.resolve(configDir).toString()));

        new DebianRegistration(member.installation, base.resolve("etc"))
                .removeIfUnused(new ServerProcess(1, 1));

        assertThat(Files.exists(file)).isEqualTo(stays);
        assertThat(Files.exists(file.resolveSibling("postgresql.conf.unregistered")))
                .isEqualTo(!stays);
    }
}
