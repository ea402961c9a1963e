package io.matriarch.conformance.history;

import java.util.List;

/** A time in which the machine did not let processes run, so that nothing can be blamed. */
public record Stall(long from, long to) {
    /** How much of it lies between two instants, in nanoseconds. */
    public long within(long start, long end) {
        return Math.max(0, Math.min(end, to) - Math.max(start, from));
    }

    /** What a late event between two instants may be excused by; doubled, as it is sampled. */
    static long excuse(List<Stall> stalls, long from, long to) {
        return 2 * stalls.stream().mapToLong(stall -> stall.within(from, to)).sum();
    }

    /**
     * The end of a time limit, with the excuse for all stalls up to that end. The excuse can reach
     * into further stalls, so this repeats until it no longer grows.
     */
    static long extend(List<Stall> stalls, long from, long limit) {
        long end = from + limit;
        while (true) {
            long later = from + limit + excuse(stalls, from, end);
            if (later == end) {
                return end;
            }
            end = later;
        }
    }
}
