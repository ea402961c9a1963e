package io.matriarch.postgres.archive;

import io.matriarch.engine.model.ArchiveProgress.Gap;
import io.matriarch.engine.replication.WalSegments;
import io.matriarch.postgres.wal.HistoryFile;
import io.matriarch.postgres.wal.WalDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/**
 * Finds out which segments the WAL archive lacks.
 *
 * @param archived gets each segment that is found
 */
record GapSearch(ArchiveSession archive, WalSegments wal, Set<String> archived) {

    /** The missing segments directly before this one. Where the archive begins is no gap. */
    Optional<Gap> before(long end) throws IOException {
        for (long earlier = end - 1; earlier > 0; ) {
            if (isArchived(earlier)) {
                return narrow(new Gap(wal.start(earlier), wal.start(end)));
            }
            // Doubling the step could jump over all that a short retention has left.
            earlier = earlier == 1 ? 0 : Math.max(1, earlier - 1 - (end - earlier) / 4);
        }
        return Optional.empty();
    }

    /** From the first missing segment of this range to the last. */
    Optional<Gap> narrow(Gap gap) throws IOException {
        long from = wal.number(gap.from());
        long to = wal.number(gap.to());
        while (from < to && isArchived(from)) {
            from++;
        }
        while (from < to - 1 && isArchived(to - 1)) {
            to--;
        }
        return from < to ? Optional.of(new Gap(wal.start(from), wal.start(to))) : Optional.empty();
    }

    private boolean isArchived(long number) throws IOException {
        String name = wal.name(number);
        if (!archived.contains(name) && archive.hasSegment(name, wal.size())) {
            archived.add(name);
        }
        return archived.contains(name);
    }

    /** Whether a backup of this server begins after the gap. The clone of a replica is none. */
    boolean hasBackupAfter(Gap gap, Path dataDirectory) throws IOException {
        for (String name : WalDirectory.fileNames(dataDirectory)) {
            // A backup history file has the name of the segment in which the backup begins.
            if (name.matches("[0-9A-F]{24}\\.[0-9A-F]{8}\\.backup")
                    && wal.number(name) >= wal.number(gap.to())
                    && name.startsWith(wal.name(wal.number(name)))
                    && !HistoryFile.text(WalDirectory.path(dataDirectory).resolve(name))
                            .contains(WalDirectory.CLONE_LABEL)) {
                return true;
            }
        }
        return false;
    }

    String describe(Gap gap) {
        String first = wal.name(wal.number(gap.from()));
        String last = wal.name(wal.number(gap.to()) - 1);
        return (first.equals(last)
                        ? "WAL segment %s is".formatted(last)
                        : "WAL segments %s to %s are".formatted(first, last))
                + (archive.isReadable()
                        ? " neither in the archive nor in pg_wal"
                        : " not in pg_wal, and the archive cannot be checked without restore_command");
    }
}
