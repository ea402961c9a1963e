package io.matriarch.engine.decide.lease;

import io.matriarch.spi.Lease;
import java.time.Duration;
import java.util.Optional;

/**
 * What a change of the ttl does to the lease. Once the DCS client has a lower ttl, any request can
 * shorten the lease in the DCS, even if its response is lost. The client may apply or report the
 * new ttl late. So a lower ttl counts at once, and a higher one only when a lease shows it.
 *
 * @param ttl the new ttl
 * @param until nothing that was granted or requested before the change counts after this instant
 */
record TtlLimit(Duration ttl, long until) {

    /** The DCS client may use this ttl from now on. */
    static TtlLimit from(long now, Duration ttl) {
        return new TtlLimit(ttl, now + ttl.toNanos());
    }

    /**
     * Limits a lease, its failsafe acknowledgements, and the time that it leaves for a shutdown.
     */
    LeaseStatus applyTo(LeaseStatus status) {
        Duration shorter = LeaseStatus.min(ttl, status.effectiveTtl());
        // The smaller margin of a shorter ttl must not postpone the end of writes.
        long latest = status.writesEndAt() + LeaseStatus.none(shorter).margin().toNanos();
        long end = latest - until < 0 ? latest : until;
        return new LeaseStatus(
                status.state(),
                status.lease().map(it -> endingBy(it, end)),
                shorter,
                status.found(),
                status.acknowledgements().limitedTo(end));
    }

    /**
     * The ttl from which the deadlines of a lease follow. The time for the shutdown grows with it,
     * so a reported ttl that is longer than the lease would use up the whole lease.
     */
    static Duration ttlOf(Optional<Lease> lease, LeaseStatus before, LeaseContext context) {
        Duration last = before.effectiveTtl();
        boolean notLonger =
                before.lease().isPresent()
                        && lease.filter(it -> it.validUntil() - context.now() <= last.toNanos())
                                .isPresent();
        return notLonger ? LeaseStatus.min(last, context.effectiveTtl()) : context.effectiveTtl();
    }

    /** The same lease, valid no longer than until that instant. */
    static Lease endingBy(Lease lease, long latest) {
        return lease.validUntil() - latest > 0
                ? new Lease(lease.member(), lease.epoch(), latest, lease.version())
                : lease;
    }
}
