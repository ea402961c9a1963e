package io.matriarch.postgres.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Branch;
import io.matriarch.engine.replication.WalSegments;
import io.matriarch.postgres.server.ServerParts;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The segments that b2202e93 kept for the archive are owed, and are deleted once archived. */
class ReleaseUnarchivedWalTest {
    private static final String SYSTEM_ID = "7728690008782983505";
    private static final List<String> SEGMENTS =
            List.of("000000040000000000000009", "00000004000000000000000A");

    @TempDir Path base;

    @ParameterizedTest
    @CsvSource({
        "pg1/data/pg_wal, pgsql_tmp_matriarch_backfill/links",
        "pg2/wal, matriarch_unarchived"
    })
    void eachDirectoryIsRead(String sample, String directory) throws IOException {
        Path wal = Files.createDirectories(base.resolve("data")).resolve("pg_wal");
        try (FileSystem zip =
                        FileSystems.newFileSystem(
                                Path.of("../dev/release-samples/b2202e93/unarchived.zip"));
                Stream<Path> tree = Files.walk(zip.getPath(sample))) {
            for (Path file : tree.toList()) {
                Files.copy(file, wal.resolve(zip.getPath(sample).relativize(file).toString()));
            }
        }
        OutboxFiles files =
                new OutboxFiles(ServerParts.of("pg1", base.resolve("data"), Map.of()).installation);
        WalSegments segments = new WalSegments(Branch.FIRST, 16 << 20);

        assertThat(files.segments(Set.of()).copied()).containsExactlyInAnyOrderElementsOf(SEGMENTS);
        for (String name : SEGMENTS) {
            assertThat(files.find(name, segments, SYSTEM_ID))
                    .contains(wal.resolve(directory).resolve(name));
            assertThat(files.find(name, segments, "1")).isEmpty();
            files.deleteCopies(name);
        }
        assertThat(wal.resolve(directory)).doesNotExist();
    }
}
