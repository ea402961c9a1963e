package io.matriarch.dcs.raft;

import java.time.Duration;
import java.util.Arrays;

/**
 * The lengths of the last flushes of the Raft log. They are kept however old they are, because an
 * idle group writes rarely. Not thread-safe.
 */
final class RecentFlushes {
    private static final Duration HUNG = Duration.ofSeconds(3);

    private final long[] nanos = new long[5];
    private int current;

    void started() {
        current = (current + 1) % nanos.length;
        nanos[current] = 0;
    }

    /** The flush that started last has taken at least this long. */
    void lasted(long length) {
        nanos[current] = Math.max(nanos[current], length);
    }

    /**
     * The median, so that one or two slow flushes do not count. If the disk hangs, the length of
     * the running write.
     */
    Duration typical(long runningNanos) {
        long[] sorted = nanos.clone();
        Arrays.sort(sorted);
        long hang = runningNanos >= HUNG.toNanos() ? runningNanos : 0;
        return Duration.ofNanos(Math.max(sorted[sorted.length / 2], hang));
    }
}
