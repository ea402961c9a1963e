package io.matriarch.postgres.restore;

import io.matriarch.engine.model.Lsn;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.procedure.HeldServer;
import io.matriarch.postgres.server.Instance;
import io.matriarch.postgres.server.WalDirectory;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.postgres.wal.CommitScanner;
import io.matriarch.postgres.wal.CommitSummary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

/** What a restore asks of the running primary. */
record PrimaryRequests(Instance instance, HeldServer server) {
    private static final Duration ARCHIVE_LIMIT = Duration.ofMinutes(1);
    private static final Duration SCAN_LIMIT = Duration.ofSeconds(15);

    /**
     * Commits a transaction, and waits until it is archived. Returns a position before that commit.
     */
    Lsn archiveWal() throws IOException, SQLException {
        try (Connection connection = server.connect()) {
            Lsn position =
                    Lsn.parse(
                            Sql.column(
                                            connection,
                                            "SELECT pg_catalog.pg_logical_emit_message(true, 'matriarch', 'restore')")
                                    .get(0));
            String segment =
                    Sql.column(
                                    connection,
                                    "SELECT pg_catalog.pg_walfile_name(pg_catalog.pg_switch_wal())")
                            .get(0);
            Path ready =
                    WalDirectory.path(instance.dataPath())
                            .resolve("archive_status/" + segment + ".ready");
            long end = System.nanoTime() + ARCHIVE_LIMIT.toNanos();
            while (Files.exists(ready)) {
                if (System.nanoTime() - end > 0 || !new Cancellation().tick()) {
                    throw new IOException(
                            "WAL file "
                                    + segment
                                    + " was not archived within a minute; see matriarchctl explain");
                }
            }
            return position;
        }
    }

    /** Describes the commits since this timeline began. */
    String commitsSince(int timeline) throws IOException {
        Path data = instance.dataPath();
        CommitSummary commits =
                CommitScanner.scan(
                        data,
                        SideTimelines.newest(data),
                        WalDirectory.timeline(data, timeline).begin(),
                        SCAN_LIMIT,
                        new Cancellation());
        return (commits.incomplete().isPresent() ? "at least " : "")
                + commits.count()
                + (commits.count() == 1 ? " transaction" : " transactions")
                + commits.first()
                        .map(first -> " from " + first + " to " + commits.last().orElseThrow())
                        .orElse("");
    }
}
