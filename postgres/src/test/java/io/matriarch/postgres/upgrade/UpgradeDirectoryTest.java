package io.matriarch.postgres.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.postgres.server.ServerParts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UpgradeDirectoryTest {
    /** The first row is what a daemon leaves if it is killed while it removes the directory. */
    @ParameterizedTest
    @CsvSource({
        "matriarch.owner manifest reserve, false",
        "matriarch.owner state.json, true",
        "matriarch.owner old, true",
        "matriarch.owner new, true",
        "notes.txt, true"
    })
    void aStartCompletesOnlyAnInterruptedRemoval(String entries, boolean kept, @TempDir Path base)
            throws IOException {
        Path directory = Files.createDirectory(base.resolve("data.upgrade"));
        for (String name : entries.split(" ")) {
            Files.createFile(directory.resolve(name));
        }

        new UpgradeDirectory(ServerParts.of("pg1", base.resolve("data"), Map.of()).installation)
                .completeRemoval();

        assertThat(Files.exists(directory)).isEqualTo(kept);
    }
}
