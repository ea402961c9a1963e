package io.matriarch.postgres.restore;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.port.WalCoverage;
import io.matriarch.postgres.restore.ArchivedWal.Gap;
import io.matriarch.postgres.wal.HistoryFile;
import io.matriarch.postgres.wal.WalDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Compares the WAL in pgBackRest's repositories with what the leader has written on one timeline.
 * Not thread-safe.
 */
final class WalCoverageCheck {
    /**
     * A new primary gets this long for each file that its predecessor has not archived. A lost
     * primary can keep its lock on a repository host for two minutes.
     */
    static final Duration INHERITED_FILE_LIMIT = Duration.ofMinutes(3);

    private final LongSupplier nanos;
    private Optional<PgBackRestArchive> archive = Optional.empty();
    private Optional<String> awaited = Optional.empty();
    private long awaitedSince;

    WalCoverageCheck(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /**
     * The leader's PostgreSQL.
     *
     * @param flushed a position that it has reached before the check; zero on a standby
     */
    record Server(Path data, WalDirectory.Timeline timeline, Lsn flushed) {}

    /**
     * @param backups the usable ones, newest first; at least one
     */
    WalCoverage run(PgBackRest tool, List<Backup> backups, Server server) throws IOException {
        int segmentSize = WalDirectory.read(server.data).segmentSize();
        if (archive.isEmpty()) {
            ArchivedWal.Branch branch = new ArchivedWal.Branch(server.timeline, segmentSize);
            archive = Optional.of(new PgBackRestArchive(branch));
        }
        // In this order, a file that is archived meanwhile is in the queue or in the listing.
        ArchivedWal.Primary primary =
                new ArchivedWal.Primary(
                        server.flushed.bytes() / segmentSize,
                        Set.copyOf(WalDirectory.fileNames(server.data)),
                        Set.copyOf(WalDirectory.archiverQueue(server.data)));
        PgBackRestArchive.Contents contents = archive.get().list(tool, backups);
        Optional<Gap> gap = contents.wal().gapFrom(contents.backups().getFirst().first(), primary);
        boolean archiverWaits =
                primary.queued().contains(HistoryFile.name(server.timeline.number()));
        // An unreadable repository may have the files.
        boolean certain =
                !isAwaited(gap.filter(Gap::inherited), archiverWaits)
                        && tool.unreadableRepositories().isEmpty();
        return new WalCoverage.Listed(
                contents.wal().windows(contents.backups()),
                gap.filter(any -> certain).map(Gap::describe),
                contents.partial() || awaited.isPresent());
    }

    /** The time counts from when the primary could archive, and from its last progress. */
    private boolean isAwaited(Optional<Gap> inherited, boolean archiverWaits) {
        Optional<String> first = inherited.map(Gap::first);
        if (archiverWaits || !first.equals(awaited)) {
            awaited = first;
            awaitedSince = nanos.getAsLong();
        }
        return first.isPresent()
                && nanos.getAsLong() - awaitedSince < INHERITED_FILE_LIMIT.toNanos();
    }
}
