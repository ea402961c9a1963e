package io.matriarch.engine.replication;

import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.Lsn;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The names and numbers of the WAL segments that a recovery of this branch reads.
 *
 * @param switchpoints all that are known; the branch keeps only the newest
 * @param size of a segment, in bytes
 */
public record WalSegments(Branch branch, List<Branch.Switchpoint> switchpoints, long size) {
    private static final long BYTES_PER_LOG = 1L << 32;

    public WalSegments(Branch branch, long size) {
        this(branch, branch.switchpoints(), size);
    }

    /** The segments of a timeline with this history file. */
    public static WalSegments of(int timeline, List<HistoryLine> history, long size) {
        return new WalSegments(
                Branch.of(timeline, history),
                history.stream()
                        .map(line -> new Branch.Switchpoint(line.timeline(), line.switchedAt()))
                        .toList(),
                size);
    }

    /** The timeline in the name of any file of the WAL archive. */
    public static int timelineOf(String name) {
        return Integer.parseUnsignedInt(name, 0, 8, 16);
    }

    /** The name of a segment on the given timeline. */
    public static String name(int timeline, long number, long size) {
        long perLog = BYTES_PER_LOG / size;
        return String.format(
                Locale.ROOT, "%08X%08X%08X", timeline, number / perLog, number % perLog);
    }

    public String name(long number) {
        return name(owner(number), number, size);
    }

    /** The timeline of a segment. One with a switchpoint belongs to the child timeline. */
    public int owner(long number) {
        return switchpoints.stream()
                .filter(point -> number < number(point.end()))
                .map(Branch.Switchpoint::timeline)
                .findFirst()
                .orElse(branch.timeline());
    }

    public long number(String name) {
        return Long.parseLong(name, 8, 16, 16) * (BYTES_PER_LOG / size)
                + Long.parseLong(name, 16, 24, 16);
    }

    public long number(Lsn position) {
        return position.bytes() / size;
    }

    public Lsn start(long number) {
        return new Lsn(number * size);
    }

    /** The first segment of the newest timeline; zero if that has no ancestor. */
    public long firstOwn() {
        return branch.switchpoints().isEmpty() ? 0 : number(branch.switchpoints().getLast().end());
    }

    /** Whether a recovery of this branch reads the segment. */
    public boolean contains(String name) {
        return name.equals(name(number(name)));
    }

    /** The first segment that differs on the other branch; {@link Long#MAX_VALUE} if none does. */
    public long firstDifference(Branch other) {
        WalSegments theirs = new WalSegments(other, size);
        // A branch keeps only its newest switchpoints.
        int comparable = Math.max(oldestTimeline(branch), oldestTimeline(other));
        return Stream.concat(branch.switchpoints().stream(), other.switchpoints().stream())
                .filter(point -> point.timeline() >= comparable)
                .mapToLong(point -> number(point.end()))
                .filter(number -> !name(number).equals(theirs.name(number)))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private static int oldestTimeline(Branch branch) {
        return branch.switchpoints().isEmpty()
                ? branch.timeline()
                : branch.switchpoints().getFirst().timeline();
    }
}
