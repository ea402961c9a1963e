package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.state.Handover;
import io.matriarch.engine.decide.state.Order;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ClusterStatus;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.model.Floor;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Term;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** How members detect a handover, and what the leader checks and publishes in it. */
public final class Handovers {
    private static final Duration JUST_FREED = Duration.ofSeconds(1);

    private Handovers() {}

    /** A manual failover names no leader, and so accepts data loss. */
    public static boolean acceptsLoss(Situation s) {
        return s.cluster().failover().filter(FailoverRequest::isManualFailover).isPresent();
    }

    /** A switchover or failover is due now, or within one ttl. */
    public static boolean isNear(Situation s) {
        Optional<FailoverRequest> request = s.cluster().failover().filter(it -> !it.isEmpty());
        Instant limit = s.wall().plus(s.settings().ttl());
        return request.isPresent()
                && request.get()
                        .scheduledAt()
                        .filter(at -> at.toInstant().isAfter(limit))
                        .isEmpty();
    }

    /** A switchover is under way in which this member is neither the leader nor the candidate. */
    public static boolean isBystander(ClusterView view, String member) {
        return !view.isLeader(member)
                && view.failover()
                        .filter(request -> !request.isScheduled())
                        .flatMap(FailoverRequest::candidate)
                        .filter(candidate -> !candidate.equals(member))
                        .isPresent();
    }

    /** The leader has handed over a moment ago, and no member has acquired the lease yet. */
    static boolean hasJustFreedLease(Situation s) {
        return s.view().filter(ClusterView::isUnlocked).isPresent()
                && s.wasLeaseFreedWithin(JUST_FREED)
                && (s.cluster().failover().isPresent()
                        || s.term().map(Term::leader).filter(s::hasReleased).isPresent());
    }

    /**
     * Whether somebody has all that this member wrote, so that the lease may go; an operator's
     * manual failover accepts a loss. Not so when the daemon ends: the request that it sees may
     * have been carried out or refused.
     */
    public static Check mayReleaseLease(Situation s) {
        if (acceptsLoss(s) && !s.ordered(Order.Shutdown.class)) {
            return new Check.Yes();
        }
        return position(s)
                .map(all -> successorHas(s, all))
                .orElseGet(
                        () ->
                                Check.No.because(
                                        s.local().standbyConfigured()
                                                ? "this member had not been promoted yet"
                                                : "the shutdown was not clean"));
    }

    /** A daemon that ends takes any successor, whomever a request may name. */
    public static Check successorHas(Situation s, Lsn all) {
        return s.ordered(Order.Shutdown.class)
                ? Candidates.forHandover(s).anybody(Optional.of(all))
                : Candidates.forHandover(s).asRequested(Optional.of(all));
    }

    /**
     * Whether a clean shutdown and the release would end this leader's term for good. After the
     * release, it accepts writes only after a new promotion. In maintenance mode, the operator may
     * start it as a primary again.
     */
    static boolean publishesFinalPosition(Situation s) {
        return s.view().isPresent()
                && SynchronousRules.isGuarded(s)
                && !Maintenance.isConfigured(s.settings())
                && StandbyCluster.allowsWrites(s)
                && s.cluster().sync().leader().equals(Optional.of(s.me().name()))
                && (s.primary()
                        || s.leadingStill() && s.hasOwnTerm() && !s.local().standbyConfigured());
    }

    /** The release of the lease after a clean shutdown at this position, if that is known. */
    public static Effect.Release release(Situation s, Optional<Lsn> position) {
        return new Effect.Release(
                position, position.flatMap(at -> FinalPositions.afterShutdown(s, at)));
    }

    /**
     * The status that a release leaves behind. It tells the other members that they need not wait
     * for this one to stop writing, or to recover.
     *
     * @param position known after a clean shutdown
     */
    static Optional<ClusterStatus> lastStatus(Situation s, Optional<Lsn> position) {
        Optional<Term> ended =
                s.term()
                        .filter(term -> s.isThisMember(term.leader()) && !s.mayTakeWrites())
                        .filter(term -> !Maintenance.releasesWithoutGivingUp(s));
        if (position.isEmpty() && ended.isEmpty()) {
            return Optional.empty();
        }
        ClusterStatus last = s.lastView().map(ClusterView::status).orElse(ClusterStatus.NONE);
        ClusterStatus status = position.map(last::withOptime).orElse(last);
        if (ended.isEmpty()) {
            return Optional.of(status);
        }
        Optional<Floor> floor =
                Floors.published(s).map(it -> it.with(position.flatMap(at -> end(s, it, at))));
        return Optional.of(
                status.releasedIn(ended.get().number()).withFloor(floor.or(status::floor)));
    }

    private static Optional<Floor.End> end(Situation s, Floor floor, Lsn position) {
        // The floor still applies if the data directory was set back after the shutdown.
        return publishesFinalPosition(s)
                ? s.cluster()
                        .syncVersion()
                        .map(
                                version ->
                                        new Floor.End(
                                                position.max(floor.position().end()), version))
                : Optional.empty();
    }

    /** Known only after a clean shutdown: from the action, or from pg_control. */
    public static Optional<Lsn> position(Situation s) {
        return s.handover()
                .flatMap(Handover::position)
                .or(
                        () ->
                                s.local()
                                        .control()
                                        .filter(c -> c.clusterState().equals("shut down"))
                                        .map(c -> c.checkpoint()));
    }
}
