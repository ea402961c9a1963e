package io.matriarch.conformance;

import io.matriarch.spi.DcsListener;
import io.matriarch.spi.EntryKind;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** A listener that counts, so that a test can ask whether it was told of something since. */
final class Hints implements DcsListener {
    private static final Pulse PULSE = Pulse.shared();

    private final Duration margin;
    private final Map<EntryKind, Long> covering = new EnumMap<>(EntryKind.class);
    private long count;

    Hints(Duration margin) {
        this.margin = margin;
    }

    @Override
    public synchronized void changed(Set<EntryKind> hint) {
        count++;
        (hint.isEmpty() ? EnumSet.allOf(EntryKind.class) : hint)
                .forEach(kind -> covering.put(kind, count));
        notifyAll();
    }

    /** The number of the last hint that named this kind or was empty; 0 if there was none. */
    synchronized long lastCovering(EntryKind kind) {
        return covering.getOrDefault(kind, 0L);
    }

    synchronized long count() {
        return count;
    }

    /**
     * Waits until more than {@code seen} hints have come; false if none did in time. Time in which
     * the machine stood still does not count.
     */
    boolean awaitBeyond(long seen, Duration patience) {
        try {
            return awaitBeyond(seen, patience.plus(margin), System.nanoTime());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private synchronized boolean awaitBeyond(long seen, Duration patience, long start)
            throws InterruptedException {
        while (count <= seen) {
            long left = patience.minus(PULSE.ranSince(start)).toNanos();
            if (left <= 0) {
                return false;
            }
            // The extra millisecond keeps a remainder below one from being a wait for ever.
            TimeUnit.NANOSECONDS.timedWait(this, left + 1_000_000);
        }
        return true;
    }
}
