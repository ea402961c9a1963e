package io.matriarch.dcs.raft;

import java.time.Duration;

/**
 * How long a connection may deliver nothing after a ping before it counts as dead. The limit grows
 * when the member turns out to be slow. Times are monotonic, in nanoseconds. Not thread-safe.
 */
final class PingTimeout {
    private static final Duration SHORTEST = Duration.ofSeconds(1);

    /** After a longer partition, TCP's next retransmission is later than a new connection. */
    private static final Duration LONGEST = Duration.ofSeconds(5);

    private static final Duration SHORTEST_HANDSHAKE = Duration.ofSeconds(2);
    private static final Duration LONGEST_HANDSHAKE = Duration.ofSeconds(8);

    /** How long a slow response raises the limit. */
    private static final Duration MEMORY = Duration.ofMinutes(1);

    private long slowest;
    private long slowestAt;
    private long handshake = SHORTEST_HANDSHAKE.toNanos();

    /**
     * @param connected false if the connection is still being established
     */
    Duration of(boolean connected, long now) {
        long limit = Math.max(SHORTEST.toNanos(), Math.min(2 * slowest(now), LONGEST.toNanos()));
        return Duration.ofNanos(connected ? limit : Math.max(limit, handshake));
    }

    /** A ping has returned, perhaps on a connection that was already replaced. */
    void responded(long sentAt, long now) {
        handshake = SHORTEST_HANDSHAKE.toNanos();
        if (now - sentAt >= slowest(now)) {
            slowest = now - sentAt;
            slowestAt = now;
        }
    }

    /** Each handshake that is given up gives the next one more time, so that one of them ends. */
    void exceeded(boolean connected) {
        if (!connected) {
            handshake = Math.min(2 * handshake, LONGEST_HANDSHAKE.toNanos());
        }
    }

    private long slowest(long now) {
        return now - slowestAt < MEMORY.toNanos() ? slowest : 0;
    }
}
