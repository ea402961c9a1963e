package io.matriarch.postgres.restore;

import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.port.WalCoverage.RecoveryWindow;
import io.matriarch.engine.replication.WalSegments;
import io.matriarch.postgres.wal.HistoryFile;
import io.matriarch.postgres.wal.WalDirectory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * The WAL that an archive has along the history of one timeline, and the recovery windows and gaps
 * that follow from it. A segment is identified by its number, which is its position divided by the
 * segment size. Pure.
 */
final class ArchivedWal {
    /**
     * Consecutive segments.
     *
     * @param archivedAt of the last one
     */
    record Run(long first, long last, Instant archivedAt) {}

    /** A backup, with the segments that it needs to become consistent. */
    record BackupWal(Instant finishedAt, long first, long last) {}

    /**
     * What the primary had before the archive was listed.
     *
     * @param written the number of complete segments; zero on a standby
     * @param files those in pg_wal
     * @param queued those that wait for the archiver
     */
    record Primary(long written, Set<String> files, Set<String> queued) {}

    /**
     * Files that the archive lacks, and that do not wait for the archiver.
     *
     * @param inherited the primary has the first file from before its promotion, so it may still
     *     archive that file
     */
    record Gap(String first, String last, boolean inherited) {
        String describe() {
            if (!WalDirectory.isSegment(first)) {
                return "the timeline history file " + first;
            }
            return first.equals(last)
                    ? "WAL segment " + first
                    : "WAL segments %s to %s".formatted(first, last);
        }
    }

    /** A timeline with its ancestors. */
    record Branch(WalDirectory.Timeline timeline, WalSegments segments) {
        Branch(WalDirectory.Timeline timeline, long segmentSize) {
            this(timeline, timeline.segments(segmentSize));
        }

        /** The history files of the timelines that begin in this segment. */
        List<String> historyFilesAt(long segment) {
            List<HistoryLine> lines = timeline.history();
            List<String> names = new ArrayList<>();
            for (int i = 0; i < lines.size(); i++) {
                if (segments.number(lines.get(i).switchedAt()) == segment) {
                    int child =
                            i + 1 < lines.size() ? lines.get(i + 1).timeline() : timeline.number();
                    names.add(HistoryFile.name(child));
                }
            }
            return names;
        }
    }

    private final Branch branch;
    private final Set<String> historyFiles;

    /** In order. A recovery cannot get from one to the next. */
    private final List<Run> runs = new ArrayList<>();

    /**
     * @param parts they do not overlap, and none spans two timelines
     */
    ArchivedWal(Branch branch, List<Run> parts, Set<String> historyFiles) {
        this.branch = branch;
        this.historyFiles = historyFiles;
        for (Run part : parts.stream().sorted(Comparator.comparing(Run::first)).toList()) {
            boolean continues =
                    !runs.isEmpty()
                            && runs.getLast().last + 1 == part.first
                            && missingHistory(part.first).isEmpty();
            runs.add(
                    continues
                            ? new Run(runs.removeLast().first, part.last, part.archivedAt)
                            : part);
        }
    }

    private Optional<String> missingHistory(long segment) {
        return branch.historyFilesAt(segment).stream()
                .filter(name -> !historyFiles.contains(name))
                .findFirst();
    }

    /** The oldest first. WAL without a backup at its start is in no window. */
    List<RecoveryWindow> windows(List<BackupWal> backups) {
        List<RecoveryWindow> windows = new ArrayList<>();
        for (Run run : runs) {
            Lsn end = branch.segments.start(run.last + 1);
            backups.stream()
                    .filter(backup -> run.first <= backup.first && backup.last <= run.last)
                    .map(BackupWal::finishedAt)
                    .min(Comparator.naturalOrder())
                    .ifPresent(from -> windows.add(new RecoveryWindow(from, end, run.archivedAt)));
        }
        return windows;
    }

    /** The first gap between this segment and the primary's current one. */
    Optional<Gap> gapFrom(long start, Primary primary) {
        long next = start;
        for (Run run : runs.stream().filter(it -> it.last >= start).toList()) {
            Optional<Gap> gap = lostSegments(next, run.first, primary);
            if (gap.isEmpty() && run.first > start) {
                gap =
                        missingHistory(run.first)
                                .filter(name -> !primary.queued.contains(name))
                                .map(name -> new Gap(name, name, primary.files.contains(name)));
            }
            if (gap.isPresent()) {
                return gap;
            }
            next = run.last + 1;
        }
        return lostSegments(next, primary.written, primary);
    }

    /** The archive lacks all segments in this range, whose end is exclusive. */
    private Optional<Gap> lostSegments(long from, long to, Primary primary) {
        long end = Math.min(to, primary.written);
        return LongStream.range(from, end)
                .filter(segment -> !primary.queued.contains(branch.segments.name(segment)))
                .boxed()
                .findFirst()
                .map(
                        first ->
                                new Gap(
                                        branch.segments.name(first),
                                        branch.segments.name(lastBeforeQueue(first, end, primary)),
                                        branch.segments.owner(first) != branch.timeline.number()
                                                && primary.files.contains(
                                                        branch.segments.name(first))));
    }

    private long lastBeforeQueue(long first, long end, Primary primary) {
        return primary.queued.stream()
                        .filter(WalDirectory::isSegment)
                        .mapToLong(branch.segments::number)
                        .filter(segment -> segment > first)
                        .reduce(end, Math::min)
                - 1;
    }
}
