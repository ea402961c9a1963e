package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.state.LeaderMemory;
import io.matriarch.engine.decide.state.Order;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ClusterStatus;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Floor;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Term;
import java.util.Optional;

/** What a member checks and publishes when it gives the lease up. */
final class Handovers {
    private Handovers() {}

    /**
     * Whether somebody has all that this member wrote, so that the lease may go; an operator's
     * manual failover accepts a loss. Not so when the daemon ends: the request that it sees may
     * have been carried out or refused.
     */
    static Check everythingIsElsewhere(Situation s) {
        if (SwitchoverRule.acceptsLoss(s) && !s.ordered(Order.Shutdown.class)) {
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
    static Check successorHas(Situation s, Lsn all) {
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
                && !s.settings().pause()
                && !s.followsOtherSite()
                && s.cluster().sync().leader().equals(Optional.of(s.me().name()))
                && (s.primary()
                        || s.leadingStill() && s.hasOwnTerm() && !s.local().standbyConfigured());
    }

    /**
     * The status that a release leaves behind. It tells the other members that they need not wait
     * for this one to stop writing.
     *
     * @param position known after a clean shutdown
     */
    static Optional<ClusterStatus> lastStatus(Situation s, Optional<Lsn> position) {
        Optional<Term> ended =
                s.term().filter(term -> s.isThisMember(term.leader()) && !s.mayTakeWrites());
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
    static Optional<Lsn> position(Situation s) {
        return s.memory()
                .leader()
                .handover()
                .flatMap(LeaderMemory.Handover::position)
                .or(
                        () ->
                                s.local()
                                        .control()
                                        .filter(c -> c.clusterState().equals("shut down"))
                                        .map(c -> c.checkpoint()));
    }
}
