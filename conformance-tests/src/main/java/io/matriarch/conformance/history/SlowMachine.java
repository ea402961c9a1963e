package io.matriarch.conformance.history;

import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.TimeUnit;

/** Describes a machine that was too slow for a test with time limits. */
public final class SlowMachine {
    /** A machine that is merely fully used stays below this. */
    private static final int SIGNIFICANT_PERCENT = 50;

    private SlowMachine() {}

    /** A remark to append to a message, or an empty string if the machine was fast enough. */
    public static String note(List<Stall> stalls, long from, long to) {
        LongSummaryStatistics lost =
                stalls.stream().mapToLong(stall -> stall.within(from, to)).summaryStatistics();
        long percent = Math.min(100, 100 * lost.getSum() / Math.max(1, to - from));
        long grace = Timing.GRACE.toNanos();
        if (lost.getSum() < grace || percent < SIGNIFICANT_PERCENT && lost.getMax() < grace) {
            return "";
        }
        return " (the machine was slow, which can explain this: %d%% of the time was lost waiting for the CPU, up to %d ms at once; repeat the test on an idle machine)"
                .formatted(percent, TimeUnit.NANOSECONDS.toMillis(lost.getMax()));
    }
}
