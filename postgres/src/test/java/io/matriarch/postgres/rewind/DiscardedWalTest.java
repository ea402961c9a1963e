package io.matriarch.postgres.rewind;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.codec.IsoTime;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.model.DiscardedCommits;
import io.matriarch.engine.model.Lsn;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.server.CurrentInstallation;
import io.matriarch.postgres.server.ServerParts;
import io.matriarch.postgres.wal.WalDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The limits of size, time, number and age. */
@Tag("real")
class DiscardedWalTest {
    @TempDir Path base;

    private static CurrentInstallation installation(Node node) {
        return new ServerParts(node).installation;
    }

    @Test
    void copyStopsAtItsLimits() throws Exception {
        try (Node node = new Node(base, "a")) {
            node.bootstrap();
            node.sql("SELECT pg_switch_wal(); CREATE TABLE t ()");
            assertThat(
                            new WalCopy(installation(node), 1L << 30, Duration.ZERO)
                                    .run(1, Lsn.ZERO, base, new Cancellation()))
                    .contains("there was not enough time to copy it");
            assertThat(
                            new WalCopy(installation(node), 16 << 20, Duration.ofMinutes(1))
                                    .run(1, Lsn.ZERO, base, new Cancellation()))
                    .contains("the limit is 16 MB");
            assertThat(WalDirectory.fileNames(base)).containsExactly("000000010000000000000001");
        }
    }

    @Test
    void oldRecordsAreDeletedAndReviewedOnesAreKept() throws Exception {
        try (Node node = new Node(base, "a")) {
            DiscardedWal wal = new DiscardedWal(installation(node));
            Path expired = record(node, 8);
            Path renamed = Files.move(record(node, 9), expired.resolveSibling("incident"));
            Path reviewed = Files.createFile(record(node, 0).resolve("reviewed"));
            Path oldest = record(node, 6);
            assertThat(wal.refresh(Lsn.ZERO))
                    .extracting(DiscardedCommits::directory)
                    .containsExactly(oldest.toString());
            assertThat(expired).doesNotExist();
            for (int days = 1; days <= 4; days++) {
                record(node, days);
            }
            assertThat(wal.refresh(Lsn.ZERO)).hasSize(4);
            assertThat(oldest).doesNotExist();
            assertThat(List.of(renamed, reviewed)).allMatch(Files::exists);
        }
    }

    private static Path record(Node node, int daysAgo) throws IOException {
        Path directory =
                Files.createDirectories(
                        node.home.resolve("data.discarded/1-00000001-%016X".formatted(daysAgo)));
        Files.writeString(
                directory.resolve("record.json"),
                Json.compact(
                        Map.of(
                                "at",
                                IsoTime.text(OffsetDateTime.now().minusDays(daysAgo)),
                                "fork",
                                "0/1",
                                "tables",
                                List.of())));
        return directory;
    }
}
