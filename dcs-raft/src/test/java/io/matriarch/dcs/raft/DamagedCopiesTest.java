package io.matriarch.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DamagedCopiesTest {
    @Test
    void theLastThreeCopiesAndOtherFilesAreKept(@TempDir Path directory) throws IOException {
        DamagedCopies copies = new DamagedCopies(directory);
        Path group = directory.resolve("group");
        Files.writeString(Files.createDirectory(group).resolve("raft-meta"), "vote");
        Path moved = copies.move(group);
        assertThat(moved.resolve("raft-meta")).hasContent("vote");
        Files.writeString(moved.resolveSibling("notes.txt"), "from the operator");

        Path segment = Files.writeString(directory.resolve("log"), "torn");
        for (int repair = 0; repair < 4; repair++) {
            assertThat(copies.copy(segment)).hasContent("torn");
        }

        assertThat(moved.getParent().toFile().list())
                .containsExactlyInAnyOrder("log.3", "log.4", "log.5", "notes.txt");
    }
}
