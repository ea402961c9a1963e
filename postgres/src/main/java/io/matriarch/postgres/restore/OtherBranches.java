package io.matriarch.postgres.restore;

import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.restore.RestoreTarget;
import io.matriarch.postgres.archive.ArchiveProbe;
import io.matriarch.postgres.wal.HistoryFile;
import io.matriarch.postgres.wal.WalDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Without the DCS, a restore follows the newest timeline in the archive. That timeline can belong
 * to a test copy that was promoted with the cluster's archive_command.
 */
record OtherBranches(BackupTool tool, ArchiveProbe archive, Path data) {
    /**
     * Where the WAL of another branch would begin.
     *
     * @param settled a backup or a cutover shows that the cluster has not continued on that branch
     */
    private record Fork(int timeline, Lsn at, long firstByte, boolean settled) {}

    /** The timelines with archived WAL that is not in the history of the copy's timeline. */
    Set<Integer> of(RestoredCopy copy) throws IOException {
        return withWal(forks(copy));
    }

    /** Those of them on which the cluster may have continued before the copy's target. */
    Set<Integer> unsettled(RestoredCopy copy) throws IOException {
        boolean toEnd = copy.target().kind() == RestoreTarget.Kind.END;
        Lsn position = copy.position().orElseThrow();
        return withWal(
                forks(copy).stream()
                        .filter(fork -> !fork.settled && (toEnd || !fork.at.after(position)))
                        .toList());
    }

    private Set<Integer> withWal(List<Fork> forks) throws IOException {
        Set<Integer> found = new TreeSet<>();
        long size = WalDirectory.read(data).segmentSize();
        for (Fork fork : forks) {
            String segment = WalDirectory.segmentName(fork.timeline, fork.firstByte, size);
            if (archive.absence(data, segment).isEmpty()) {
                found.add(fork.timeline);
            }
        }
        return found;
    }

    private List<Fork> forks(RestoredCopy copy) throws IOException {
        List<HistoryLine> history = WalDirectory.timeline(data, copy.timeline()).history();
        if (history.isEmpty()) {
            return List.of();
        }
        Optional<Backup> backup =
                copy.backup().isEmpty()
                        ? Optional.empty()
                        : Optional.of(tool.describe(copy.backup().get()));
        List<Integer> path = new ArrayList<>(history.stream().map(HistoryLine::timeline).toList());
        path.add(copy.timeline());
        int own = backup.map(Backup::timeline).orElse(1);
        for (int i = 0; i < history.size(); i++) {
            own = history.get(i).isRestore() ? Math.max(own, path.get(i + 1)) : own;
        }
        List<Fork> forks = new ArrayList<>();
        for (HistoryLine line : history) {
            boolean settled = line.timeline() < own;
            if (!settled || line.equals(history.getLast())) {
                forks.add(new Fork(line.timeline(), line.switchedAt(), afterSwitch(line), settled));
            }
        }
        for (int number = path.getFirst() + 1; number < copy.timeline(); number++) {
            if (!path.contains(number)) {
                String text = tool.history(backup, number).orElse("");
                Lsn begin = new WalDirectory.Timeline(number, HistoryFile.parse(text)).begin();
                forks.add(new Fork(number, begin, begin.bytes(), number < own));
            }
        }
        return forks;
    }

    /**
     * In a switchover, the former primary archives the segment with the switchpoint. A switchover
     * has no recovery target, and does not end where a segment begins, as a replay of the archive
     * does.
     */
    private long afterSwitch(HistoryLine line) throws IOException {
        long size = WalDirectory.read(data).segmentSize();
        long at = line.switchedAt().bytes();
        return line.reason().startsWith("no recovery target") && at % size != 0 ? at + size : at;
    }
}
