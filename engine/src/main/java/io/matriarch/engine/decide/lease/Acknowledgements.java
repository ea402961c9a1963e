package io.matriarch.engine.decide.lease;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The other members' responses to a leader that cannot reach the DCS in failsafe mode. All instants
 * are monotonic nanoseconds.
 *
 * @param askedSince in an incomplete round, the later of its start and the last acknowledgement
 * @param agreedAt every member has acknowledged a request that was sent at or after this instant
 * @param lasts how long after that instant the leader may rely on them
 * @param objection which members have not acknowledged, and why; empty text if none is known
 * @param heardAt when the last acknowledgement arrived
 */
public record Acknowledgements(
        OptionalLong askedSince,
        OptionalLong agreedAt,
        Duration lasts,
        String objection,
        OptionalLong heardAt) {
    /** None has been requested. */
    public static final Acknowledgements NONE =
            new Acknowledgements(
                    OptionalLong.empty(),
                    OptionalLong.empty(),
                    Duration.ZERO,
                    "",
                    OptionalLong.empty());

    /**
     * The longest time for which a leader relies on an acknowledgement. A member may know another
     * ttl than the leader, but Patroni accepts none below this.
     */
    public static final Duration MAX_RELIANCE = Duration.ofSeconds(20);

    /** How long a leader with this lease relies on an acknowledgement. */
    public static Duration reliance(Duration ttl) {
        return LeaseStatus.min(ttl, MAX_RELIANCE);
    }

    /**
     * How long a member stays out of elections after it has acknowledged a leader. The addition is
     * for clocks that run at different rates.
     *
     * @param reliance as the leader's request states it
     * @param ttl the member's own, which counts if the request states nothing
     */
    public static Duration binds(Optional<Duration> reliance, Duration ttl) {
        return reliance.map(it -> it.plus(it.dividedBy(50)).plusMillis(100))
                .orElse((ttl.compareTo(MAX_RELIANCE) < 0 ? MAX_RELIANCE : ttl).plusSeconds(1));
    }

    /**
     * The last complete round counts until the next one is complete. A member that it did not
     * include was added by a write that also renewed the lease, so it cannot take over meanwhile.
     */
    Acknowledgements after(Acknowledgements before) {
        return agreedAt.isPresent()
                ? this
                : new Acknowledgements(
                        askedSince, before.agreedAt, before.lasts, objection, heardAt);
    }

    /**
     * They must not outlast a lease that is renewed now, because only that lease holds back a
     * member that the renewal adds to the failsafe key.
     */
    Acknowledgements limitedTo(long latest) {
        if (agreedAt.isEmpty()) {
            return this;
        }
        Duration left = LeaseStatus.min(lasts, Duration.ofNanos(latest - agreedAt.getAsLong()));
        return new Acknowledgements(askedSince, agreedAt, left, objection, heardAt);
    }

    /** What still counts when the DCS responds again. */
    Acknowledgements settled() {
        return new Acknowledgements(OptionalLong.empty(), agreedAt, lasts, "", heardAt);
    }
}
