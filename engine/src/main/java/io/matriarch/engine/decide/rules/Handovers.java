package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.state.LeaderMemory;
import io.matriarch.engine.decide.state.Order;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Lsn;
import java.util.Optional;

/** The position that a member publishes when it gives the lease up. */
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
                .orElseGet(() -> Check.No.because("the shutdown was not clean"));
    }

    /** A daemon that ends takes any successor, whomever a request may name. */
    static Check successorHas(Situation s, Lsn all) {
        return s.ordered(Order.Shutdown.class)
                ? new Candidates(s).anybody(Optional.of(all))
                : new Candidates(s).asRequested(Optional.of(all));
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
