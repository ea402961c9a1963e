package io.matriarch.conformance;

import io.matriarch.conformance.history.Stall;
import io.matriarch.spi.Scope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Every test assumes that a leader key or a member key outlasts a few calls. This class finds out
 * whether delays have broken that assumption. Times are from {@link System#nanoTime}. Thread-safe.
 */
final class KeyLifetimes {
    /** Ten calls that are not slow take at most half of a ttl. */
    private static final int SLOW_CALLS_PER_TTL = 20;

    /**
     * @param name such as "the lease of a"
     */
    record Key(Scope scope, String name) {}

    private record Lifetime(Key key, long from, long until) {}

    private final long slow;
    private final List<Stall> slowCalls = new ArrayList<>();
    private final Map<Key, Lifetime> latest = new HashMap<>();
    private final List<Lifetime> expired = new ArrayList<>();

    KeyLifetimes(Duration ttl) {
        this.slow = ttl.dividedBy(SLOW_CALLS_PER_TTL).toNanos();
    }

    /** A call has returned. Calls that throw do not count, because tests cause them with faults. */
    synchronized void answered(long start, long end) {
        if (end - start > slow) {
            slowCalls.add(new Stall(start, end));
        }
    }

    /** A call that started at {@code from} has just created or renewed the key. */
    synchronized void renewed(Key key, long from, long until) {
        ended(key);
        latest.put(key, new Lifetime(key, from, until));
    }

    /** The test no longer depends on the key's lifetime. */
    synchronized void ended(Key key) {
        Optional.ofNullable(latest.remove(key))
                .filter(KeyLifetimes::isOver)
                .ifPresent(expired::add);
    }

    /**
     * A remark if a key may have expired after delays took half of its lifetime, or an empty
     * string. A key that a test lets expire without such delays explains no failure.
     */
    synchronized String note(List<Stall> stalls) {
        List<Stall> delays =
                Stream.concat(
                                slowCalls.stream(),
                                stalls.stream().filter(it -> it.to() - it.from() > slow))
                        .sorted(Comparator.comparingLong(Stall::from))
                        .toList();
        return Stream.concat(
                        expired.stream(), latest.values().stream().filter(KeyLifetimes::isOver))
                .filter(life -> 2 * lost(life, delays) > life.until - life.from)
                .findFirst()
                .map(
                        life ->
                                " (%s may have expired, which can explain this: slow calls and stalls took %d of its %d ms; use a longer ttl() or an idle machine)"
                                        .formatted(
                                                life.key.name,
                                                TimeUnit.NANOSECONDS.toMillis(lost(life, delays)),
                                                TimeUnit.NANOSECONDS.toMillis(
                                                        life.until - life.from)))
                .orElse("");
    }

    private static boolean isOver(Lifetime life) {
        return System.nanoTime() - life.until >= 0;
    }

    /** Delays that overlap count once. */
    private static long lost(Lifetime life, List<Stall> sortedDelays) {
        long lost = 0;
        long counted = life.from;
        for (Stall delay : sortedDelays) {
            lost += delay.within(counted, life.until);
            counted = Math.max(counted, delay.to());
        }
        return lost;
    }
}
