package io.matriarch.engine.decide.state;

import io.matriarch.engine.model.Lsn;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What a member tracks while it holds the lease or runs a primary.
 *
 * @param tenure the lease that it holds
 * @param ledEpoch the epoch of the lease under which PostgreSQL last accepted writes
 * @param handover an early release of the lease, in progress or just done
 * @param streamAwaitedSince since when a switchover has waited for a candidate to stream or to
 *     replay
 * @param unprovenSince since when a primary has run without any lease
 * @param uselessSince since when it has held the lease without accepting writes
 * @param confirmed the last sign that a standby receives this primary's WAL
 * @param lastWritten the primary's position at the last observation
 */
public record LeaderMemory(
        Optional<Tenure> tenure,
        OptionalLong ledEpoch,
        Optional<Handover> handover,
        OptionalLong streamAwaitedSince,
        OptionalLong unprovenSince,
        OptionalLong uselessSince,
        Optional<Reached> confirmed,
        Optional<Lsn> lastWritten) {

    /** The state of a daemon that has just started. */
    public static final LeaderMemory START =
            new LeaderMemory(
                    Optional.empty(),
                    OptionalLong.empty(),
                    Optional.empty(),
                    OptionalLong.empty(),
                    OptionalLong.empty(),
                    OptionalLong.empty(),
                    Optional.empty(),
                    Optional.empty());

    /** The epoch of a lease, and when this daemon first knew that it held it. */
    public record Tenure(long epoch, long since) {}

    /** A WAL position, and the time of the observation that showed it. */
    public record Reached(Lsn position, long at) {}

    public LeaderMemory withTenure(Optional<Tenure> value) {
        return new LeaderMemory(
                value,
                ledEpoch,
                handover,
                streamAwaitedSince,
                unprovenSince,
                uselessSince,
                confirmed,
                lastWritten);
    }

    public LeaderMemory withLedEpoch(OptionalLong value) {
        return new LeaderMemory(
                tenure,
                value,
                handover,
                streamAwaitedSince,
                unprovenSince,
                uselessSince,
                confirmed,
                lastWritten);
    }

    public LeaderMemory withHandover(Optional<Handover> value) {
        return new LeaderMemory(
                tenure,
                ledEpoch,
                value,
                streamAwaitedSince,
                unprovenSince,
                uselessSince,
                confirmed,
                lastWritten);
    }

    public LeaderMemory withStreamAwaitedSince(OptionalLong value) {
        return new LeaderMemory(
                tenure,
                ledEpoch,
                handover,
                value,
                unprovenSince,
                uselessSince,
                confirmed,
                lastWritten);
    }

    public LeaderMemory withUnprovenSince(OptionalLong value) {
        return new LeaderMemory(
                tenure,
                ledEpoch,
                handover,
                streamAwaitedSince,
                value,
                uselessSince,
                confirmed,
                lastWritten);
    }

    public LeaderMemory withUselessSince(OptionalLong value) {
        return new LeaderMemory(
                tenure,
                ledEpoch,
                handover,
                streamAwaitedSince,
                unprovenSince,
                value,
                confirmed,
                lastWritten);
    }

    public LeaderMemory withConfirmed(Optional<Reached> value) {
        return new LeaderMemory(
                tenure,
                ledEpoch,
                handover,
                streamAwaitedSince,
                unprovenSince,
                uselessSince,
                value,
                lastWritten);
    }

    /** Whether a primary has run without a lease for longer than this. */
    public boolean unprovenFor(Duration time, long now) {
        return unprovenSince.isPresent() && now - unprovenSince.getAsLong() > time.toNanos();
    }
}
