package io.matriarch.postgres.restore;

import io.matriarch.engine.api.StepDocuments.Archived;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.replication.WalSegments;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.procedure.FileTree;
import io.matriarch.postgres.procedure.HeldServer;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.postgres.wal.WalDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** What a restore asks of the running primary. */
record PrimaryRequests(
        Supplier<Installation> installation, HeldServer server, Cancellation cancellation) {
    private static final Duration ARCHIVE_LIMIT = Duration.ofMinutes(1);
    private static final String READY = ".ready";

    /**
     * Commits a transaction, and waits until it is archived. Returns a position before that
     * transaction.
     */
    Archived archiveWal() throws IOException, SQLException {
        Commit commit = commitAndArchive();
        return new Archived(commit.position.toString(), WalSegments.timelineOf(commit.segment));
    }

    private record Commit(Lsn position, String segment) {}

    private Commit commitAndArchive() throws IOException, SQLException {
        try (Connection connection = server.connect()) {
            Lsn position =
                    Lsn.parse(
                            Sql.column(connection, "SELECT pg_catalog.pg_current_wal_insert_lsn()")
                                    .get(0));
            Sql.column(
                    connection,
                    "SELECT pg_catalog.pg_logical_emit_message(true, 'matriarch', 'restore')");
            String segment =
                    Sql.column(
                                    connection,
                                    "SELECT pg_catalog.pg_walfile_name(pg_catalog.pg_switch_wal())")
                            .get(0);
            awaitArchiver(segment);
            return new Commit(position, segment);
        }
    }

    /** The limit applies to each file, because the archiver can have a backlog. */
    private void awaitArchiver(String segment) throws IOException {
        Path status = WalDirectory.path(installation.get().dataPath()).resolve("archive_status");
        List<Path> backlog =
                FileTree.entries(status).stream()
                        .filter(
                                file ->
                                        FileTree.name(file).endsWith(READY)
                                                && FileTree.name(file).compareTo(segment + READY)
                                                        <= 0)
                        .sorted()
                        .toList();
        for (Path ready : backlog) {
            long end = System.nanoTime() + ARCHIVE_LIMIT.toNanos();
            while (Files.exists(ready)) {
                if (!cancellation.tick()) {
                    throw new IOException("the step was cancelled");
                }
                if (System.nanoTime() - end > 0) {
                    throw new IOException(
                            "WAL file "
                                    + FileTree.name(ready).replace(READY, "")
                                    + " was not archived within a minute; see matriarchctl explain");
                }
            }
        }
    }

    /**
     * Fails unless the primary archives a new WAL file, or is not meant to.
     *
     * @param absence why a restore would not find that file
     */
    void verifyArchiving(Function<String, Optional<String>> absence, List<String> warnings)
            throws IOException, SQLException {
        try (Connection connection = server.connect()) {
            if (Sql.column(connection, "SHOW archive_mode").contains("off")) {
                warnings.add("Could not check the WAL archive, because archive_mode is off.");
                return;
            }
        }
        String segment = commitAndArchive().segment;
        // Some archive commands only queue the file, so this is no failure.
        absence.apply(segment)
                .ifPresent(
                        reason ->
                                warnings.add(
                                        "Warning: archive_command has succeeded, but a restore does not find WAL file %s (%s). Check that both use the same repository."
                                                .formatted(segment, reason)));
    }
}
