package io.matriarch.engine.decide.lease;

import io.matriarch.spi.Lease;
import java.time.Duration;
import java.util.Optional;

/**
 * What this member knows of its leader lease, and the deadlines that follow. All instants are
 * monotonic nanoseconds.
 *
 * @param lease the last lease that the DCS granted; present while {@link #held} or inherited
 * @param effectiveTtl the ttl that the DCS grants
 * @param found the lease was not won in a recent election, so another member may have led in
 *     between: a renewal found this member's name in the leader key, or the acquisition was slow
 * @param acknowledgements in failsafe mode, they extend the lease while the DCS is unreachable
 */
public record LeaseStatus(
        LeaseState state,
        Optional<Lease> lease,
        Duration effectiveTtl,
        boolean found,
        Acknowledgements acknowledgements) {
    private static final Duration MIN_STOP_BUDGET = Duration.ofSeconds(2);
    private static final Duration MAX_STOP_BUDGET = Duration.ofSeconds(10);

    /** Without failsafe acknowledgements. */
    public LeaseStatus(
            LeaseState state, Optional<Lease> lease, Duration effectiveTtl, boolean found) {
        this(state, lease, effectiveTtl, found, Acknowledgements.NONE);
    }

    /** A member without a lease. */
    public static LeaseStatus none(Duration ttl) {
        return new LeaseStatus(LeaseState.NONE, Optional.empty(), ttl, false);
    }

    /** This daemon has the lease, unless it has expired. */
    public boolean held() {
        return state == LeaseState.HELD || state == LeaseState.UNCONFIRMED;
    }

    /** The lease is held, and the primary need not stop yet. */
    public boolean isValid(long now) {
        return held() && lease.isPresent() && now - stopAt() < 0;
    }

    /** The DCS has rejected the last renewal. */
    public boolean isRefused() {
        return state == LeaseState.REFUSED;
    }

    /** When the shutdown of the primary must begin. */
    public long stopAt() {
        return lease.isPresent() ? writesEndAt() - stopBudget().toNanos() : Long.MIN_VALUE;
    }

    /** When no process of the primary may be able to write any more. */
    public long writesEndAt() {
        if (lease.isEmpty()) {
            return Long.MIN_VALUE;
        }
        long end = isExtended() ? acknowledgedUntil() : lease.get().validUntil();
        return end - margin().toNanos();
    }

    /** For clock drift and scheduling. Sound monotonic clocks drift by far less than 1%. */
    public Duration margin() {
        return ttlDividedBy(100).plusMillis(100);
    }

    /**
     * The time for the shutdown: a fifth of the ttl, between 2 s and 10 s. Below a ttl of 8 s it is
     * a quarter, which leaves time for the renewals.
     */
    public Duration stopBudget() {
        Duration atLeast = min(ttlDividedBy(4), MIN_STOP_BUDGET);
        Duration fifth = ttlDividedBy(5);
        return min(fifth.compareTo(atLeast) < 0 ? atLeast : fifth, MAX_STOP_BUDGET);
    }

    /** When the last successful acquisition or renewal was sent. */
    public Optional<Long> renewedAt() {
        return lease.map(it -> it.validUntil() - effectiveTtl.toNanos());
    }

    /** There is a lease, perhaps of the previous daemon, that acknowledgements can extend. */
    public boolean isExtendable() {
        return lease.isPresent() && (held() || state == LeaseState.INHERITED);
    }

    /** The failsafe acknowledgements last longer than the lease in the DCS. */
    public boolean isExtended() {
        return lease.isPresent()
                && acknowledgements.agreedAt().isPresent()
                && acknowledgedUntil() - lease.get().validUntil() > 0;
    }

    /**
     * When acknowledgements are first requested, unless a renewal succeeds: a quarter of the ttl
     * before the shutdown. The DCS may report its failure too late to wait for that.
     */
    public long askMembersAt() {
        Duration before = margin().plus(stopBudget()).plus(ttlDividedBy(4));
        return lease.map(it -> it.validUntil() - before.toNanos()).orElse(Long.MAX_VALUE);
    }

    /** The same lease with other acknowledgements. */
    public LeaseStatus with(Acknowledgements next) {
        return new LeaseStatus(state, lease, effectiveTtl, found, next);
    }

    /** Like a lease, an acknowledgement counts from before it was requested. */
    private long acknowledgedUntil() {
        return acknowledgements.agreedAt().orElseThrow() + acknowledgements.lasts().toNanos();
    }

    /** Faster than {@link Duration#dividedBy}, and called several times in each decision. */
    private Duration ttlDividedBy(int divisor) {
        return Duration.ofNanos(effectiveTtl.toNanos() / divisor);
    }

    static Duration min(Duration a, Duration b) {
        return a.compareTo(b) < 0 ? a : b;
    }

    static Duration max(Duration a, Duration b) {
        return a.compareTo(b) > 0 ? a : b;
    }
}
