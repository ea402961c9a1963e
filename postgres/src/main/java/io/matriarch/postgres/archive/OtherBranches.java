package io.matriarch.postgres.archive;

import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.Lsn;
import io.matriarch.postgres.wal.HistoryFile;
import io.matriarch.postgres.wal.WalDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Without the DCS, a recovery follows the newest timeline in the archive. That timeline can belong
 * to a test copy that was promoted with the cluster's archive_command.
 *
 * @param data the recovered data, with the history file of the followed timeline
 * @param backup a position that the cluster had reached with the backup
 * @param followed the timeline that the recovery has followed
 */
public record OtherBranches(
        Segments segments,
        Histories histories,
        Path data,
        WalDirectory.Position backup,
        int followed) {
    /** Tells whether the archive has a WAL segment. */
    public interface Segments {
        boolean has(String name) throws IOException;
    }

    /** Reads history files from the archive. */
    public interface Histories {
        Optional<String> read(int timeline) throws IOException;
    }

    /**
     * Where the WAL of another branch would begin.
     *
     * @param settled a backup or a cutover shows that the cluster has not continued on that branch
     */
    private record Fork(int timeline, Lsn at, long firstByte, boolean settled) {}

    /** The timelines with archived WAL that is not in the history of the followed timeline. */
    public Set<Integer> all() throws IOException {
        return withWal(forks());
    }

    /**
     * Those of them on which the cluster may have continued before the recovery's target.
     *
     * @param target empty for the end of the archive
     */
    public Set<Integer> unsettled(Optional<Lsn> target) throws IOException {
        return withWal(
                forks().stream()
                        .filter(fork -> !fork.settled && target.filter(fork.at::after).isEmpty())
                        .toList());
    }

    /** For messages. */
    public static String list(Set<Integer> timelines) {
        return timelines.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }

    /** Why the recovered data is refused. */
    public String refusal(Set<Integer> others) {
        return "timeline %d can belong to a test copy, because other timelines in the archive have WAL that it does not contain: %s"
                .formatted(followed, list(others));
    }

    private Set<Integer> withWal(List<Fork> forks) throws IOException {
        Set<Integer> found = new TreeSet<>();
        long size = WalDirectory.read(data).segmentSize();
        for (Fork fork : forks) {
            String segment = WalDirectory.segmentName(fork.timeline, fork.firstByte, size);
            if (segments.has(segment)) {
                found.add(fork.timeline);
            }
        }
        return found;
    }

    private List<Fork> forks() throws IOException {
        List<HistoryLine> history = WalDirectory.timeline(data, followed).history();
        if (history.isEmpty()) {
            return List.of();
        }
        List<Integer> path = new ArrayList<>(history.stream().map(HistoryLine::timeline).toList());
        path.add(followed);
        int own = backup.timeline();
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
        for (int number = path.getFirst() + 1; number < followed; number++) {
            if (!path.contains(number)) {
                String text = histories.read(number).orElse("");
                var other = new WalDirectory.Timeline(number, HistoryFile.parse(text));
                boolean settled = number < own || !other.includes(backup);
                forks.add(new Fork(number, other.begin(), other.begin().bytes(), settled));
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
