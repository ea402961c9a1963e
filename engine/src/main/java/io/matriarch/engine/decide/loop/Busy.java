package io.matriarch.engine.decide.loop;

import static io.matriarch.engine.decide.rules.Move.say;
import static io.matriarch.engine.decide.rules.Rule.maybe;
import static io.matriarch.engine.decide.rules.Rule.rule;

import io.matriarch.engine.decide.lease.LeaseState;
import io.matriarch.engine.decide.rules.Effect;
import io.matriarch.engine.decide.rules.Move;
import io.matriarch.engine.decide.rules.Rule;
import io.matriarch.engine.decide.rules.StandbyCluster;
import io.matriarch.engine.decide.rules.SynchronousRules;
import io.matriarch.engine.decide.state.Order;
import io.matriarch.engine.decide.state.Situation;
import java.util.List;

/** An action on PostgreSQL is running. The member waits for it, or cancels it. */
final class Busy {

    // spotless:off
    static final Rule AWAIT_AS_LEADER =
        rule(207, "An action is running on the leader: keep the lease and wait",
            s -> s.action().isPresent() && s.leading(), Busy::awaitAsLeader);

    static final List<Rule> RULES = List.of(
        rule(201, "The lease was lost before the promotion: cancel the promotion",
            s -> s.canCancelPromotion() && !s.leading(),
            s -> say(s, "lost leader before promote").then(new Effect.CancelAction())),
        StandbyCluster.CANCEL_PROMOTION,
        rule(203, "A shutdown or a forced reinitialization was requested: cancel the running action",
            s -> isUrgentRequest(s) && canCancel(s),
            s -> say(s, "cancelling the running action: " + title(s)).then(new Effect.CancelAction())),
        StandbyCluster.FENCE_PROMOTION,
        maybe(206, "A standby has returned during the promotion: let the first commits wait for it",
            s -> s.promoting() && s.leading(), SynchronousRules::duringPromotion),
        AWAIT_AS_LEADER,
        rule(209, "An action is running: wait",
            s -> say(s, title(s) + " in progress")));
    // spotless:on

    private Busy() {}

    static Move awaitAsLeader(Situation s) {
        return s.lease().state() == LeaseState.UNCONFIRMED
                ? say(s, title(s) + " in progress; the DCS has not confirmed the leader lease")
                : say(s, "updated leader lock during " + title(s));
    }

    private static String title(Situation s) {
        return s.action().orElseThrow().action().title();
    }

    private static boolean isUrgentRequest(Situation s) {
        return s.ordered(Order.Shutdown.class)
                || s.order()
                        .filter(o -> o instanceof Order.Reinitialize r && r.force())
                        .isPresent();
    }

    private static boolean canCancel(Situation s) {
        return s.promoting()
                ? s.canCancelPromotion()
                : !s.stopping() && !s.action().orElseThrow().cancelled();
    }
}
