package io.matriarch.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The usual result of a power failure. The long suite has the other kinds of damage. */
@Tag("real")
class TornLogTest {
    @Test
    void aHalfWrittenLastEntryIsCutOffAndKept(@TempDir Path directory) throws IOException {
        try (InProcessCluster cluster = new InProcessCluster(directory, 1)) {
            cluster.start(0);
            cluster.put("kept");
            // A read is a log entry, too, so the write is not the last one.
            assertThat(cluster.keys()).containsExactly("kept");
            cluster.crash(0);
            Path file = Damage.TAIL_ZERO_FILLED.applyTo(cluster.groupDirectory(0));
            byte[] torn = Files.readAllBytes(file);

            cluster.start(0);

            assertThat(cluster.keys()).containsExactly("kept");
            Path copy = cluster.folder(0).resolve("damaged/" + file.getFileName() + ".1");
            cluster.awaitLog(
                    0, "\"%s\"; the original file is kept as \"%s\"".formatted(file, copy));
            assertThat(copy).hasBinaryContent(torn);
        }
    }
}
