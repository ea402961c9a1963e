package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.Rule.rule;

import io.matriarch.engine.decide.rules.Rule.Move;
import io.matriarch.engine.decide.state.LeaderMemory.Handover;
import io.matriarch.engine.decide.state.Order;
import io.matriarch.engine.decide.state.RunningAction;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.port.ActionProgress;
import io.matriarch.engine.port.ActionProgress.ShutDownCleanly;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** 2xx: an action is in flight. */
final class ActionRules {
    private ActionRules() {}

    private static final Duration SOON = Duration.ofMillis(50);

    // spotless:off
    static final List<Rule> TABLE = List.of(
        rule(201, "The lease was lost before the promotion: cancel the promotion",
            s -> promotionCanBeStopped(s) && !s.leading(), ActionRules::cancelForLostLease),
        rule(202, "The cluster became a standby cluster before the promotion: cancel the promotion",
            s -> promotionCanBeStopped(s) && s.followsOtherSite(), ActionRules::cancelForOtherSite),
        rule(203, "A shutdown or a forced reinitialization was requested: cancel the running action",
            ActionRules::mustYield, ActionRules::cancelForOrder),
        rule(204, "The cluster became a standby cluster during the promotion: stop PostgreSQL",
            s -> promotes(s) && s.followsOtherSite() && !s.paused(), ActionRules::fencePromotion),
        rule(205, "PostgreSQL has shut down cleanly and is still archiving: release the lease as soon as a candidate has all WAL",
            ActionRules::cleanButAlive, ActionRules::handOverEarly),
        rule(207, "An action is running on the leader: keep the lease and wait",
            s -> s.action().isPresent() && s.leading(),
            s -> Move.say(s, "updated leader lock during " + title(s))),
        rule(209, "An action is running: wait",
            s -> s.action().isPresent(), s -> Move.say(s, title(s) + " in progress")));
    // spotless:on

    private static Move cancelForLostLease(Situation s) {
        return Move.say(s, "lost leader before promote").then(new Effect.CancelAction());
    }

    private static Move cancelForOtherSite(Situation s) {
        return Move.say(s, "not promoting in a standby cluster").then(new Effect.CancelAction());
    }

    private static Move cancelForOrder(Situation s) {
        return Move.say(s, "cancelling the running action: " + title(s))
                .then(new Effect.CancelAction());
    }

    private static Move fencePromotion(Situation s) {
        return Move.say(s, "stopping PostgreSQL because it is being promoted in a standby cluster")
                .then(new Effect.Fence(StopMode.FAST, SafetyRules.IMMEDIATE_BUDGET));
    }

    private static String title(Situation s) {
        return s.action().map(a -> a.action().title()).orElse("");
    }

    private static boolean promotionCanBeStopped(Situation s) {
        return s.promoting()
                && s.action().filter(a -> a.progress().isEmpty() && !a.cancelled()).isPresent();
    }

    /** PostgreSQL was told to, and nothing but its end keeps it from taking writes. */
    private static boolean promotes(Situation s) {
        return s.promoting() && s.action().flatMap(RunningAction::progress).isPresent();
    }

    private static boolean mustYield(Situation s) {
        boolean stopping =
                s.action().filter(a -> a.action() instanceof PostgresAction.Stop).isPresent();
        boolean promoted = s.promoting() && !promotionCanBeStopped(s);
        boolean asked =
                s.ordered(Order.Shutdown.class)
                        || s.order()
                                .filter(o -> o instanceof Order.Reinitialize r && r.force())
                                .isPresent();
        return asked
                && s.action().filter(a -> !a.cancelled()).isPresent()
                && !stopping
                && !promoted;
    }

    private static Optional<ShutDownCleanly> clean(Situation s) {
        return s.action()
                .flatMap(RunningAction::progress)
                .filter((ActionProgress p) -> p instanceof ShutDownCleanly)
                .map(p -> (ShutDownCleanly) p);
    }

    private static boolean cleanButAlive(Situation s) {
        return clean(s).isPresent()
                && s.leading()
                && s.view().isPresent()
                && s.memory().leader().handover().filter(h -> !h.released()).isPresent();
    }

    private static Move handOverEarly(Situation s) {
        Lsn position = clean(s).orElseThrow().previous();
        Handover handover = s.memory().leader().handover().orElseThrow();
        Move move = Move.say(s, "updated leader lock during " + title(s)).lookAgainAfter(SOON);
        Check verdict = Handovers.successorHas(s, position);
        if (verdict instanceof Check.Yes) {
            return move.then(new Effect.Release(Optional.of(position)))
                    .remembering(
                            s.memory()
                                    .withLeader(
                                            it ->
                                                    it.withHandover(
                                                            Optional.of(
                                                                    handover.at(position)
                                                                            .done()))));
        }
        if (verdict instanceof Check.Ask ask && !ask.members().isEmpty()) {
            return move.then(new Effect.Probe(ask.members()));
        }
        return move;
    }
}
