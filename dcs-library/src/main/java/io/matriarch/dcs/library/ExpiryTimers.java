package io.matriarch.dcs.library;

import io.matriarch.dcs.library.Document.Session;
import io.matriarch.spi.Ticker;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Measures how long this instance has seen each session without a renewal. Thread-safe. */
final class ExpiryTimers {
    private final Ticker ticker;

    /** When each heartbeat was first seen. */
    private final Map<Session, Long> firstSeen = new HashMap<>();

    ExpiryTimers(Ticker ticker) {
        this.ticker = ticker;
    }

    /**
     * Call this after the reply has arrived. A heartbeat may be newer than the request, so a timer
     * that started at {@code sentAt} could end a valid lease.
     */
    synchronized void observe(Document document, long sentAt) {
        long now = ticker.nanos();
        Collection<Session> sessions = document.sessions.values();
        // A slow reply must not discard the timers that a faster one has started.
        firstSeen
                .entrySet()
                .removeIf(
                        timer ->
                                timer.getValue() - sentAt < 0
                                        && !sessions.contains(timer.getKey()));
        sessions.forEach(session -> firstSeen.putIfAbsent(session, now));
    }

    /** The time until this instance may end the session; negative if that is overdue. */
    synchronized Duration remaining(Session session) {
        long now = ticker.nanos();
        return session.ttl().minusNanos(now - firstSeen.getOrDefault(session, now));
    }

    /** The ids of the document's sessions that may be ended. */
    List<String> expired(Document document) {
        return document.sessions.keySet().stream()
                .filter(id -> remaining(document.sessions.get(id)).compareTo(Duration.ZERO) <= 0)
                .toList();
    }

    /** The time until the next timer ends, or {@code limit} if that is shorter. */
    synchronized Duration untilNextExpiry(Duration limit) {
        return firstSeen.keySet().stream()
                .map(this::remaining)
                .filter(left -> !left.isNegative() && left.compareTo(limit) < 0)
                .min(Duration::compareTo)
                .orElse(limit);
    }
}
