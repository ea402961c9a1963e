package io.matriarch.backend;

import java.util.concurrent.TimeUnit;

/** The pauses between the attempts of one call: 50 ms, doubled up to 800 ms. For one thread. */
public final class Backoff {
    private static final long FIRST = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long LONGEST = TimeUnit.MILLISECONDS.toNanos(800);

    private long pause = FIRST;

    /** The next pause, in nanoseconds. */
    public long next() {
        long now = pause;
        pause = Math.min(2 * pause, LONGEST);
        return now;
    }
}
