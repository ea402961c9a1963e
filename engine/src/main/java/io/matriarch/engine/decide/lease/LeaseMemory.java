package io.matriarch.engine.decide.lease;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The whole state of the {@link LeaseMachine}.
 *
 * @param request the acquisition or renewal that is in flight; there is at most one
 * @param release the request that is repeated in the state {@code RELEASING}
 * @param acquireWaits the HA loop wanted to acquire the lease while a request was in flight
 * @param inheritedUntil in the state {@code INHERITED}, the previous daemon's deadline for writes
 */
public record LeaseMemory(
        LeaseStatus status,
        Optional<Request> request,
        Optional<LeaseEffect.SendRelease> release,
        Renewals renewals,
        boolean acquireWaits,
        long inheritedUntil) {

    /**
     * An acquisition or renewal without a response yet.
     *
     * @param startedAt for an acquisition, the time of the election
     * @param obsolete the lease has been forgotten since, so the response does not count
     * @param limit the ttl has changed since
     * @param renewalWaits a renewal has become due meanwhile
     */
    record Request(
            long startedAt, boolean obsolete, Optional<TtlLimit> limit, boolean renewalWaits) {
        Request(long startedAt) {
            this(startedAt, false, Optional.empty(), false);
        }

        Request madeObsolete() {
            return new Request(startedAt, true, limit, false);
        }

        Request limitedTo(TtlLimit next) {
            return new Request(startedAt, obsolete, Optional.of(next), renewalWaits);
        }

        Request withRenewalWaiting() {
            return new Request(startedAt, obsolete, limit, true);
        }
    }

    /**
     * @param lastSentAt when the last renewal was sent
     * @param slow the last acquisition or renewal took more than half of {@code retry_timeout}
     * @param stopped this lease is never renewed again
     * @param obstacle why the last regular renewal was skipped
     */
    record Renewals(
            OptionalLong lastSentAt, boolean slow, boolean stopped, Optional<String> obstacle) {
        Renewals sentAt(long now) {
            return new Renewals(OptionalLong.of(now), slow, stopped, obstacle);
        }

        Renewals withSlow(boolean value) {
            return new Renewals(lastSentAt, value, stopped, obstacle);
        }

        Renewals withStopped(boolean value) {
            return new Renewals(lastSentAt, slow, value, obstacle);
        }

        Renewals withObstacle(Optional<String> value) {
            return new Renewals(lastSentAt, slow, stopped, value);
        }
    }

    /** The state of a daemon that has just started. */
    public static LeaseMemory start(Duration ttl) {
        return new LeaseMemory(
                LeaseStatus.none(ttl),
                Optional.empty(),
                Optional.empty(),
                new Renewals(OptionalLong.empty(), false, false, Optional.empty()),
                false,
                0);
    }

    /** The lease is held, or a response may still make this member the leader. */
    public boolean mayLead() {
        return request.isPresent() || status.held();
    }

    /** The lease is held, but is not renewed. */
    public boolean isLeftToExpire(LeaseContext context) {
        return status.held() && (renewals.stopped() || context.obstacle(status).isPresent());
    }

    /** The previous daemon's guardian would act too late, because the ttl was lowered since. */
    public boolean hasShortenedInheritedLease() {
        return status.writesEndAt() - inheritedUntil < 0;
    }
}
