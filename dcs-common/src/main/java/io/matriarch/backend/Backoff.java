package io.matriarch.backend;

import java.util.concurrent.TimeUnit;

/**
 * The pauses between the attempts of one call. They double up to 800 ms for a store that is there
 * and fails, which may be overloaded, and stay at 50 ms for one that is away. For one thread.
 */
public final class Backoff {
    /** In nanoseconds. */
    public static final long SHORTEST = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long LONGEST = TimeUnit.MILLISECONDS.toNanos(800);

    private long pause = SHORTEST;

    /** The next pause, in nanoseconds. */
    public long next() {
        long now = pause;
        pause = Math.min(2 * pause, LONGEST);
        return now;
    }

    /** The next pause if the attempt cost the store no work: nobody was there, or nobody leads. */
    public long whileAway() {
        pause = SHORTEST;
        return SHORTEST;
    }
}
