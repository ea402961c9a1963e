package io.matriarch.dcs.raft.machine;

import java.time.Duration;

/**
 * The replicated clock: the sum of what the Raft leaders' own clocks counted while they led. {@link
 * ClockBacklog} says what a leader may add to it, and why no lease ends early.
 *
 * <p>A leader of an older release measures each tick when the one before is committed, and the
 * first one when its reign is committed. So at most two of the ticks that follow a lease in the log
 * were measured before that lease was requested, even if the leader was frozen in between. Each is
 * cut to {@link #LONGEST}, and ticks of another reign are void. {@link #MARGIN} covers those two.
 * Both constants are part of the format, because every release must reach the same state.
 *
 * <p>No clock is compared with another's; what remains is that two monotonic clocks run at
 * different rates. {@link #life} adds one five-hundredth for that: each of the two may be wrong by
 * one thousandth, twice what a kernel slews.
 */
public final class Clock {
    /** No tick moves the clock further: time that nobody counted makes leases longer. */
    public static final Duration LONGEST = Duration.ofMillis(400);

    /** How far a leader of an older release can move the clock ahead of true time. */
    static final Duration MARGIN = LONGEST.multipliedBy(2);

    private static final long DRIFT = 500;

    private long now;
    private long reign;
    private long sequence;

    /** Nanoseconds since the store was made. */
    public long now() {
        return now;
    }

    /** How long something must live in the store that was granted for a ttl. */
    static long life(long ttl) {
        return ttl + ttl / DRIFT + MARGIN.toNanos();
    }

    /** The ttl to request for a {@link #life} that has only the allowance for drift. */
    static long withoutMargin(long ttl) {
        return ttl - MARGIN.toNanos() * DRIFT / (DRIFT + 1);
    }

    void begin(long newReign) {
        reign = newReign;
        sequence = 0;
    }

    /** False if the tick is void. */
    boolean advance(Command.Tick tick) {
        if (tick.reign() != reign || tick.sequence() != sequence + 1) {
            return false;
        }
        sequence = tick.sequence();
        now += Math.max(0, Math.min(tick.elapsed(), LONGEST.toNanos()));
        return true;
    }

    long reign() {
        return reign;
    }

    long sequence() {
        return sequence;
    }

    void restore(long savedNow, long savedReign, long savedSequence) {
        now = savedNow;
        reign = savedReign;
        sequence = savedSequence;
    }
}
