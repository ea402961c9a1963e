package io.matriarch.daemon.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostSizeTest {
    @ParameterizedTest
    @CsvSource({
        "0::/a/b, a/memory.max, max, 5888MB",
        "0::/a/b, a/memory.max, 4294967296, 1024MB",
        "4:memory:/outside, memory/memory.limit_in_bytes, 268435456, 128MB"
    })
    void aControlGroupLimitsTheMemory(
            String group, String file, String limit, String buffers, @TempDir Path root)
            throws IOException {
        Map<String, String> files =
                Map.of(
                        "proc/meminfo",
                        "MemTotal:  24200000 kB",
                        "proc/self/cgroup",
                        group,
                        "sys/fs/cgroup/" + file,
                        limit);
        for (String name : files.keySet()) {
            Files.createDirectories(root.resolve(name).getParent());
            Files.writeString(root.resolve(name), files.get(name) + "\n");
        }
        assertThat(HostSize.measure(root, root.resolve("not/yet"), List.of()).parameters())
                .containsEntry("shared_buffers", buffers);
    }

    /** The file system at /proc has a size of zero. */
    @Test
    void theConfiguredWalDirectoryCountsUntilThereIsData(@TempDir Path data) throws IOException {
        Path root = Path.of("/");
        List<String> options = List.of("--waldir=" + data, "--xlogdir=/proc/not/yet");
        assertThat(HostSize.measure(root, data, options).walDisk()).isZero();

        Files.createDirectory(data.resolve("pg_wal"));
        assertThat(HostSize.measure(root, data, options).walDisk()).isPositive();
    }

    @Test
    void aChangeNamesTheParametersThatDiffer() {
        assertThat(
                        HostSize.changes(
                                new HostSize(8L << 30, 250L << 30).parameters(),
                                new HostSize(8L << 30, 6L << 30).parameters()))
                .containsExactly("max_slot_wal_keep_size = 1024MB (was 63488MB)");
    }
}
