package io.matriarch.conformance;

import io.matriarch.conformance.history.Stall;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;

/**
 * Wakes up every few milliseconds and notes when it was late: then the machine did not let this
 * process run, and lateness of others proves nothing. Nor does it while processes, the server under
 * test among them, mostly wait for a processor. Safe for use by any thread.
 */
public final class Pulse implements AutoCloseable {
    private static final long BEAT = Duration.ofMillis(5).toNanos();
    private static final long LATE = Duration.ofMillis(30).toNanos();

    /** In how long a time the waiting for processors is looked at. */
    private static final long LOOK = Duration.ofMillis(100).toNanos();

    /** Longer than any test or history that asks. */
    private static final long KEPT = Duration.ofMinutes(10).toNanos();

    private final ConcurrentLinkedQueue<Stall> stalls = new ConcurrentLinkedQueue<>();
    private volatile long beatAt = System.nanoTime();
    private volatile boolean over;

    /** How long processes have waited for a processor, in nanoseconds since some moment. */
    private final LongSupplier pressure;

    private long lookedAt = beatAt;
    private long waited;

    private Pulse(LongSupplier pressure) {
        this.pressure = pressure;
        this.waited = pressure.getAsLong();
    }

    /** Begins to feel it, on a daemon thread of its own. */
    public static Pulse start() {
        return start(Pressure::waited);
    }

    /** One for all tests of this process. It is never closed. */
    static Pulse shared() {
        return Shared.PULSE;
    }

    private static final class Shared {
        private static final Pulse PULSE = start();
    }

    static Pulse start(LongSupplier pressure) {
        Pulse pulse = new Pulse(pressure);
        Thread thread = new Thread(pulse::beat, "conformance-pulse");
        thread.setDaemon(true);
        thread.start();
        return pulse;
    }

    private void beat() {
        while (!over) {
            long last = beatAt;
            RealTime.passUntil(last + BEAT);
            long now = System.nanoTime();
            if (now - last > LATE) {
                stalls.add(new Stall(last, now));
            }
            beatAt = now;
            if (now - lookedAt > LOOK) {
                look(now);
            }
            forgetBefore(now - KEPT);
        }
    }

    /**
     * Some waiting is normal; what this process noted itself is not counted again. Half of it
     * counts: that one process waited does not mean that each did.
     */
    private void look(long now) {
        long from = lookedAt;
        long before = waited;
        lookedAt = now;
        waited = pressure.getAsLong();
        long noted = stalls.stream().mapToLong(stall -> stall.within(from, now)).sum();
        long lost = waited - before - noted;
        if (lost > (now - from) / 2) {
            stalls.add(new Stall(from, from + lost / 2));
        }
    }

    private void forgetBefore(long instant) {
        Stall first = stalls.peek();
        if (first != null && first.to() - instant < 0) {
            stalls.remove();
        }
    }

    /**
     * How long the machine has let this process run since an instant.
     *
     * @param instant of {@link System#nanoTime}, not before the start, and ten minutes ago at most
     */
    public Duration ranSince(long instant) {
        // Before the stalls: whoever wakes up first must not miss the one that has just ended.
        long last = beatAt;
        long now = System.nanoTime();
        long stalled = stalls.stream().mapToLong(stall -> stall.within(instant, last)).sum();
        if (now - last > LATE) {
            stalled += new Stall(last, now).within(instant, now);
        }
        return Duration.ofNanos(now - instant - stalled);
    }

    List<Stall> stalls() {
        return List.copyOf(stalls);
    }

    @Override
    public void close() {
        over = true;
    }
}
