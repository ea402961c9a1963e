package io.matriarch.postgres.conf;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.postgres.os.LosslessText;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigReaderTest {
    @Test
    void readsEachSyntaxAndTheIncludes(@TempDir Path directory) throws IOException {
        Files.writeString(
                Files.createDirectory(directory.resolve("conf.d")).resolve("a.conf"),
                "work_mem=8MB");
        String text =
                """
                #lc_time = 'C'
                  TimeZone 'Europe/Berlin' # comment
                work_mem = 4MB
                app.name = 'it''s # \\'here\\''
                search_path = ''
                data_directory = '/live'
                include_dir 'conf.d'
                """;
        Path file =
                Files.writeString(directory.resolve("postgresql.conf"), text.replace("\n", "\r\n"));

        assertThat(ConfigReader.read(file))
                .isEqualTo(
                        Map.of(
                                "timezone",
                                "Europe/Berlin",
                                "work_mem",
                                "8MB",
                                "app.name",
                                "it's # 'here'",
                                "search_path",
                                ""));
        assertThat(ConfigReader.read(directory.resolve("missing.conf"))).isEmpty();
    }

    @Test
    void keepsTheBytesOfValuesAndOfFileNames(@TempDir Path directory) throws IOException {
        Path included = Path.of(URI.create(directory.toUri() + "soci%E9t%E9.conf"));
        Files.writeString(included, "search_path = 'société'", StandardCharsets.ISO_8859_1);
        Path file = directory.resolve("postgresql.conf");
        Files.writeString(file, "include 'société.conf'", StandardCharsets.ISO_8859_1);

        assertThat(LosslessText.encode(ConfigReader.read(file).get("search_path")))
                .isEqualTo("société".getBytes(StandardCharsets.ISO_8859_1));
    }
}
