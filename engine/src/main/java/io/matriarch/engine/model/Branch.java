package io.matriarch.engine.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A timeline together with its history. Two independent promotions can create timelines with the
 * same number, so only the switchpoints tell whether two WAL positions are comparable.
 *
 * @param timeline the number of the newest timeline
 * @param switchpoints where each ancestor ended, oldest first; only the newest ones are kept
 */
public record Branch(int timeline, List<Switchpoint> switchpoints) {
    /** The branch of a cluster that has never had a promotion. */
    public static final Branch FIRST = new Branch(1, List.of());

    /** Limits the size of a member key. */
    private static final int MAX_SWITCHPOINTS = 16;

    /** The end of a timeline, where its child begins. */
    public record Switchpoint(int timeline, Lsn end) {}

    public Branch {
        int size = switchpoints.size();
        switchpoints =
                List.copyOf(switchpoints.subList(Math.max(0, size - MAX_SWITCHPOINTS), size));
    }

    /** Builds a branch from a timeline's history file. Timelines without WAL are left out. */
    public static Branch of(int timeline, List<HistoryLine> history) {
        List<Switchpoint> points = new ArrayList<>();
        for (HistoryLine line : history) {
            if (points.isEmpty() || !points.get(points.size() - 1).end.equals(line.switchedAt())) {
                points.add(new Switchpoint(line.timeline(), line.switchedAt()));
            }
        }
        return new Branch(timeline, points);
    }

    /** The branch that the {@code /history} key describes. */
    public static Branch ofHistoryKey(List<HistoryLine> history) {
        return history.isEmpty()
                ? FIRST
                : of(history.get(history.size() - 1).timeline() + 1, history);
    }

    /** The same branch with only its last switchpoint, which is enough to identify it. */
    public Branch tip() {
        int size = switchpoints.size();
        return size <= 1 ? this : new Branch(timeline, switchpoints.subList(size - 1, size));
    }

    /**
     * Where this timeline begins, if its promotion has skipped a timeline number. Another member
     * may then have been the primary, with WAL that this branch lacks.
     */
    public Optional<Lsn> skippedTimelineAt() {
        return tip().switchpoints.stream()
                .filter(parent -> parent.timeline + 1 < timeline)
                .map(Switchpoint::end)
                .findFirst();
    }

    /** Whether the other branch is this one or one of its ancestors. */
    public boolean includes(Branch other) {
        return shareOf(new WalPosition(other, Lsn.ZERO)).isPresent();
    }

    /**
     * How much of this branch a server has. WAL that continues an ancestor past its switchpoint
     * does not count.
     *
     * @return empty if the server's timeline is not in this branch's history
     */
    public Optional<Lsn> shareOf(WalPosition wal) {
        Branch other = wal.branch();
        if (switchpoints.isEmpty() && other.timeline < timeline) {
            // The history file was unreadable: assume that the other timeline is an ancestor.
            return Optional.of(wal.end());
        }
        if (!switchpoints.isEmpty() && other.timeline < switchpoints.get(0).timeline) {
            // Older than the switchpoints that were kept: assume that it is an ancestor.
            return Optional.of(wal.end().min(endOf(0)));
        }
        for (int i = 0; i < switchpoints.size(); i++) {
            if (switchpoints.get(i).timeline == other.timeline) {
                return hasSameParent(i, other)
                        ? Optional.of(wal.end().min(endOf(i)))
                        : Optional.empty();
            }
        }
        return timeline == other.timeline && hasSameParent(switchpoints.size(), other)
                ? Optional.of(wal.end())
                : Optional.empty();
    }

    /**
     * Where this branch has left the timeline at this index. If the history runs backwards, that is
     * a later line's switchpoint: its writer had not got any further.
     */
    private Lsn endOf(int index) {
        return switchpoints.stream()
                .skip(index)
                .map(Switchpoint::end)
                .reduce(Lsn::min)
                .orElseThrow();
    }

    /** Whether the timeline at this index begins where the other's does, as far as both know. */
    private boolean hasSameParent(int index, Branch other) {
        return index == 0
                || other.switchpoints.isEmpty()
                || switchpoints
                        .get(index - 1)
                        .equals(other.switchpoints.get(other.switchpoints.size() - 1));
    }
}
