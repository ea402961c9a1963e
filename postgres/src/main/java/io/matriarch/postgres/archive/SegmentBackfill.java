package io.matriarch.postgres.archive;

import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.ServerFiles;
import io.matriarch.postgres.wal.HistoryFile;
import io.matriarch.postgres.wal.WalDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Archives the WAL segments that former primaries did not archive. A standby marks each segment
 * that it receives as archived, so PostgreSQL does not do this after a promotion.
 */
final class SegmentBackfill {
    private static final Logger log = LoggerFactory.getLogger(SegmentBackfill.class);

    /** Most archivers work in order, but some have this many segments in flight, as WAL-G does. */
    private static final int PARALLEL_UPLOADS = 16;

    private final Supplier<Installation> installation;
    private final BackfillFiles files;
    private final BackfillArchive archive;
    private final WalDirectory directory;
    private final WalDirectory.Timeline current;
    private final long size;

    /** The first and the last of the segments that neither the archive nor this member has. */
    record Lost(String first, String last) {
        String describe() {
            return first.equals(last)
                    ? "WAL segment %s is neither in the archive nor in pg_wal".formatted(last)
                    : "WAL segments %s to %s are neither in the archive nor in pg_wal"
                            .formatted(first, last);
        }
    }

    SegmentBackfill(
            Supplier<Installation> installation,
            BackfillArchive archive,
            WalDirectory directory,
            WalDirectory.Timeline current) {
        this.installation = installation;
        this.files = new BackfillFiles(installation);
        this.archive = archive;
        this.directory = directory;
        this.current = current;
        this.size = directory.segmentSize();
    }

    /** Oldest first, so that the next attempt finds the rest at the end of the timeline. */
    void archiveMissing() throws IOException {
        for (long segment : findMissing()) {
            Path source = files.segment(name(segment));
            Path copy = files.outgoing().resolve(name(segment));
            Files.copy(
                    source,
                    copy,
                    StandardCopyOption.REPLACE_EXISTING,
                    StandardCopyOption.COPY_ATTRIBUTES);
            // After the copy, because PostgreSQL may begin to overwrite the source at any time.
            if (WalDirectory.beginsAt(source, segment * size)) {
                archive.push(copy);
                log.info("archived {}, which was missing in the WAL archive", name(segment));
            } else {
                Files.delete(copy);
                recordLost(segment);
            }
        }
    }

    /** Examines the end of each earlier timeline, as far back as this member has WAL. */
    private Deque<Long> findMissing() throws IOException {
        List<Long> switches =
                current.history().stream().map(line -> line.switchedAt().bytes() / size).toList();
        Deque<Long> missing = new ArrayDeque<>();
        int window = archive.skipsFailedSegments() ? Integer.MAX_VALUE : PARALLEL_UPLOADS;
        int archivedInARow = 0;
        for (long segment = current.begin().bytes() / size - 1; segment > 0; segment--) {
            if (switches.contains(segment + 1)) {
                archivedInARow = 0;
            }
            if (!WalDirectory.beginsAt(files.segment(name(segment)), segment * size)) {
                if (archive.skipsFailedSegments()) {
                    lookForLoss(segment, PARALLEL_UPLOADS);
                } else if (archivedInARow == 0) {
                    lookForLoss(segment, 1);
                }
                break;
            }
            if (archivedInARow < window && !archive.isQueued(name(segment))) {
                archivedInARow++;
                if (!isArchived(segment)) {
                    missing.addFirst(segment);
                    archivedInARow = 0;
                }
            }
        }
        return missing;
    }

    /** Examines this many segments, backwards from the newest one that this member lacks. */
    private void lookForLoss(long newest, int count) throws IOException {
        for (long segment = newest; segment > Math.max(0, newest - count); segment--) {
            if (!isArchived(segment)) {
                recordLost(segment);
                return;
            }
        }
    }

    /** Once the later segments are archived, a restarted daemon would not look this far back. */
    private void recordLost(long segment) throws IOException {
        installation.get().files().writeDurably(files.lostSegment(), Long.toString(segment));
    }

    /** The gap that {@link #archiveMissing} has left. Where the archive begins is no gap. */
    Optional<Lost> findLost() throws IOException {
        Optional<Long> recorded = ServerFiles.read(files.lostSegment()).map(Long::valueOf);
        if (recorded.isEmpty() || isArchived(recorded.get())) {
            return Optional.empty();
        }
        long last = recorded.get();
        long missing = last;
        while (missing > 1) {
            // Doubling the step could jump over all that a short retention has left.
            long earlier = Math.max(1, missing - 1 - (last - missing) / 4);
            if (isArchived(earlier)) {
                return Optional.of(new Lost(name(firstMissing(earlier, missing)), name(last)));
            }
            missing = earlier;
        }
        return Optional.empty();
    }

    private long firstMissing(long archived, long missing) throws IOException {
        if (missing - archived == 1) {
            return missing;
        }
        long middle = (archived + missing) / 2;
        return isArchived(middle) ? firstMissing(middle, missing) : firstMissing(archived, middle);
    }

    /** Whether the former primary has archived the segments after all, or a backup begins later. */
    boolean isResolved(Lost lost) throws IOException {
        for (String name : WalDirectory.fileNames(installation.get().dataPath())) {
            // A backup history file has the name of the segment in which the backup begins.
            if (name.endsWith(".backup")
                    && name.compareTo(name(current.begin().bytes() / size)) > 0
                    && !HistoryFile.text(files.wal().resolve(name))
                            .contains(WalDirectory.CLONE_LABEL)) {
                return true;
            }
        }
        return archive.hasSegment(lost.last(), size) && archive.hasSegment(lost.first(), size);
    }

    private boolean isArchived(long segment) throws IOException {
        return archive.hasSegment(name(segment), size);
    }

    private String name(long segment) {
        return directory.segmentName(current, segment * size);
    }
}
