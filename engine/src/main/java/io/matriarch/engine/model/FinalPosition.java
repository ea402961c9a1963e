package io.matriarch.engine.model;

import java.util.Optional;

/**
 * The final position that a leader publishes in {@code /status} when it hands over, after a crash
 * or a clean shutdown. The next leader keeps it there until a second member has reached it.
 *
 * @param term the number of the former leader's term
 * @param leaderId the ID of the data that has this WAL
 * @param successor the member that has fetched the WAL of a crashed leader; empty after a clean
 *     shutdown, and once the next leader runs a primary
 * @param end the end of the last complete record, or the position of the shutdown checkpoint
 */
public record FinalPosition(
        long term,
        String leader,
        Optional<String> leaderId,
        Optional<String> successor,
        WalPosition end) {
    /** The same position, as the next primary publishes it. */
    public FinalPosition afterPromotion() {
        return new FinalPosition(term, leader, leaderId, Optional.empty(), end);
    }
}
