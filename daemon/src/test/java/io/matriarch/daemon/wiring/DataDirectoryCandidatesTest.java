package io.matriarch.daemon.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DataDirectoryCandidatesTest {
    private static final Path DATA = Path.of("/srv/pg main");

    @TempDir Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "postgresql:\n\tdata_dir: /srv/pg main\r\ntags: [",
                "postgresql:\n  # data_dir: /old\n  data_dir: /srv/pg main  # SSD\n :",
                "postgresql:\n  data_dir:\n    '/srv/pg main'\n }",
                "postgresql: {data_dir: /srv/pg main, listen: ",
                "{\"postgresql\": {\"data_dir\":\"/srv/pg main\"",
            })
    void searchesInvalidYaml(String text) throws IOException {
        Path file = Files.writeString(directory.resolve("node.yml"), text);

        assertThat(DataDirectoryCandidates.find(Optional.of(file), Map.of())).containsExactly(DATA);
        assertThat(DataDirectoryCandidates.find(Optional.of(directory), Map.of()))
                .containsExactly(DATA);
        assertThat(
                        DataDirectoryCandidates.find(
                                Optional.empty(), Map.of("PATRONI_CONFIGURATION", text)))
                .containsExactly(DATA);
    }

    @Test
    void searchesAFileThatIsNotUtf8() throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("node.yml"),
                        "# société\npostgresql:\n  data_dir: " + DATA,
                        StandardCharsets.ISO_8859_1);
        assertThat(DataDirectoryCandidates.find(Optional.of(file), Map.of())).containsExactly(DATA);
    }

    @Test
    void usesTheEnvironmentIfTheFileIsMissing() {
        Optional<Path> missing = Optional.of(directory.resolve("missing.yml"));

        assertThat(DataDirectoryCandidates.find(missing, Map.of())).isEmpty();
        assertThat(
                        DataDirectoryCandidates.find(
                                missing, Map.of("PATRONI_POSTGRESQL_DATA_DIR", DATA.toString())))
                .containsExactly(DATA);
    }
}
