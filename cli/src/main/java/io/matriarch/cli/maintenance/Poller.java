package io.matriarch.cli.maintenance;

import io.matriarch.cli.client.Surroundings;
import java.time.Duration;

/** Paces a polling loop and ends it at a time limit. */
public final class Poller {
    private static final Duration INTERVAL = Duration.ofMillis(500);

    private final Surroundings.Nap nap;
    private final Duration limit;
    private final long start = System.nanoTime();
    private Duration slept = Duration.ZERO;

    public Poller(Surroundings.Nap nap, Duration limit) {
        this.nap = nap;
        this.limit = limit;
    }

    /** Sleeps until the next poll. Returns false, without sleeping, once the time is up. */
    public boolean next() throws InterruptedException {
        if (elapsed().compareTo(limit) >= 0) {
            return false;
        }
        nap.take(INTERVAL);
        slept = slept.plus(INTERVAL);
        return true;
    }

    /** A sleep counts in full, also where a test makes it return immediately. */
    public Duration elapsed() {
        Duration measured = Duration.ofNanos(System.nanoTime() - start);
        return measured.compareTo(slept) > 0 ? measured : slept;
    }
}
