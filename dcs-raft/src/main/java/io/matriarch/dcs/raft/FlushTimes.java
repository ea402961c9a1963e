package io.matriarch.dcs.raft;

import java.time.Duration;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Measures how long the flushes of the Raft log take, in periods of about a second. Ratis reports
 * only the start of a flush, so a timer polls for its end. A flush that is shorter than the timer's
 * interval can count as zero. Thread-safe.
 */
final class FlushTimes {
    private static final int PERIODS = 3;

    /** One flush, or one wait of appended entries for their flush. Times are in nanoseconds. */
    private record Write(long startedAt, long length) {
        static final Write NONE = new Write(0, 0);

        Write longer(Write other) {
            return other.length > length ? other : this;
        }
    }

    private static final Executor TIMER =
            CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS, Runnable::run);

    private final LongSupplier nanos;
    private final Executor timer;

    /** The longest flush of each finished period, the latest first. */
    private final Write[] periods = new Write[PERIODS];

    private final RecentFlushes recent = new RecentFlushes();

    private Write longest = Write.NONE;
    private LongSupplier flushedIndex = () -> Long.MAX_VALUE;
    private long index = -1;
    private long startedAt;
    private boolean polling;
    private boolean hasStarted;

    /** The flush index at the end of the last period, if appended entries were waiting then. */
    private OptionalLong waitingAfter = OptionalLong.empty();

    private long waitingSince;

    FlushTimes() {
        this(System::nanoTime, TIMER);
    }

    FlushTimes(LongSupplier nanos, Executor timer) {
        this.nanos = nanos;
        this.timer = timer;
        Arrays.fill(periods, Write.NONE);
    }

    synchronized void started(long lastIndex) {
        recent.started();
        index = lastIndex;
        startedAt = nanos.getAsLong();
        hasStarted = true;
        if (!polling) {
            polling = true;
            timer.execute(this::poll);
        }
    }

    private synchronized void poll() {
        measure();
        polling = isFlushing();
        if (polling) {
            timer.execute(this::poll);
        }
    }

    private boolean isFlushing() {
        return flushedIndex.getAsLong() < index;
    }

    /** Records and returns the write that is running. */
    private Write measure() {
        long now = nanos.getAsLong();
        Write running = isFlushing() ? new Write(startedAt, now - startedAt) : Write.NONE;
        recent.lasted(running.length());
        if (waitingAfter.equals(OptionalLong.of(flushedIndex.getAsLong()))) {
            running = running.longer(new Write(waitingSince, now - waitingSince));
        }
        longest = longest.longer(running);
        return running;
    }

    /**
     * Measuring starts with the first call, because Ratis opens the log late. Ratis can also block
     * before a flush, when it extends or rolls a segment. Only the indexes show that.
     */
    synchronized void endPeriod(LongSupplier logFlushIndex, long lastAppendedIndex) {
        flushedIndex = logFlushIndex;
        long flushed = flushedIndex.getAsLong();
        OptionalLong waiting =
                flushed < lastAppendedIndex ? OptionalLong.of(flushed) : OptionalLong.empty();
        if (!waiting.equals(waitingAfter)) {
            waitingAfter = waiting;
            waitingSince = nanos.getAsLong();
        }
        measure();
        // A period without a write says nothing about the disk.
        if (hasStarted || longest != Write.NONE) {
            System.arraycopy(periods, 0, periods, 1, PERIODS - 1);
            periods[0] = longest;
        }
        longest = Write.NONE;
        hasStarted = false;
    }

    /**
     * The next period ends early when the running write reaches a limit. Otherwise writes that are
     * a little longer than the limit could all end between two checks.
     */
    synchronized Duration nextPeriod(Duration usual, Duration... limits) {
        long running = measure().length();
        return Duration.ofNanos(
                Arrays.stream(limits)
                        .mapToLong(limit -> limit.toNanos() - running)
                        .filter(left -> left > 0)
                        .reduce(usual.toNanos(), Math::min));
    }

    /** See {@link RecentFlushes#typical}. */
    synchronized Duration typical() {
        return recent.typical(measure().length());
    }

    /** The longest recent write, including a running one. */
    synchronized Duration worst() {
        measure();
        return Duration.ofNanos(Arrays.stream(periods).reduce(longest, Write::longer).length());
    }

    /**
     * The length of a running write that has reached the limit. Otherwise the time that every
     * recent period has reached, unless a single write spans them all.
     */
    synchronized Duration sustained(Duration stallLimit) {
        long running = measure().length();
        if (running >= stallLimit.toNanos()) {
            return Duration.ofNanos(running);
        }
        if (periods[0].startedAt() == periods[PERIODS - 1].startedAt()) {
            return Duration.ZERO;
        }
        return Duration.ofNanos(
                Arrays.stream(periods).mapToLong(Write::length).min().orElseThrow());
    }
}
