package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.Rule.maybe;
import static io.matriarch.engine.decide.rules.Rule.rule;

import io.matriarch.engine.decide.rules.Rule.Move;
import io.matriarch.engine.decide.state.Order;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.port.PostgresAction;
import java.util.List;
import java.util.Optional;

/** 5xx: what the operator asked of this member. */
final class OrderRules {
    private OrderRules() {}

    // spotless:off
    static final List<Rule> REINITIALIZE = List.of(
        rule(381, "A reinitialization was requested but there is no leader to clone from: refuse it",
            OrderRules::copyLacksSource,
            OrderRules::refuseWithoutSource),
        rule(383, "A reinitialization of the leader was requested: refuse it",
            s -> s.ordered(Order.Reinitialize.class) && s.named(),
            s -> refuse(s, "I am the leader, can not reinitialize")),
        rule(385, "A reinitialization was requested: delete the data directory and take a new base backup",
            s -> s.ordered(Order.Reinitialize.class), OrderRules::reinitialize));

    static final List<Rule> RESTART = List.of(
        maybe(500, "A restart of a synchronous standby was requested: first ask the primary to stop waiting for it",
            s -> s.ordered(Order.Restart.class), SynchronousRules::leave),
        rule(501, "A restart was requested: restart PostgreSQL",
            s -> s.ordered(Order.Restart.class) && mayRestart(s), OrderRules::begin),
        rule(503, "A requested restart would start a primary without the lease: refuse it",
            s -> s.ordered(Order.Restart.class), OrderRules::refuseWithoutLease));

    /** A restart that should not happen after all. */
    static final List<Rule> NO_RESTART = List.of(
        rule(331, "PostgreSQL was restarted after this restart was scheduled: cancel the scheduled restart",
            OrderRules::restartHasHappened, OrderRules::dropDoneRestart),
        rule(333, "The time of a scheduled restart has long passed: cancel it",
            s -> restart(s).filter(o -> Restarts.isStale(o, s)).isPresent(),
            OrderRules::dropStaleRestart),
        rule(335, "The conditions of a requested restart are not met: refuse it",
            OrderRules::restartIsUnwanted, s -> refuse(s, "restart conditions are not satisfied")));

    /** What needs no store does not wait for it; what needs one is refused, not forgotten. */
    static final List<Rule> WITHOUT_STORE = List.of(
        rule(341, "A restart was requested while the DCS is unreachable, and it is safe: restart PostgreSQL",
            OrderRules::mayRestartWithoutStore, OrderRules::begin),
        rule(343, "A requested restart or reinitialization needs the DCS, which is unreachable: refuse it",
            OrderRules::orderNeedsSilentStore, s -> refuse(s, "DCS is not accessible")));
    // spotless:on

    private static boolean copyLacksSource(Situation s) {
        return s.ordered(Order.Reinitialize.class) && (s.unlocked() || noSource(s));
    }

    private static Move refuseWithoutSource(Situation s) {
        return refuse(
                s,
                s.leaderMember().flatMap(Member::connUrl).isEmpty()
                        ? "Cluster has no leader, can not reinitialize"
                        : "The new leader has not updated the /sync key yet, can not reinitialize");
    }

    private static Move refuseWithoutLease(Situation s) {
        return refuse(
                s,
                "cannot restart: PostgreSQL would start as a primary without"
                        + " the leader lease");
    }

    private static boolean restartHasHappened(Situation s) {
        return restart(s).filter(o -> Restarts.hasHappened(o, s.local())).isPresent();
    }

    private static Move dropDoneRestart(Situation s) {
        return refuse(
                s,
                "Cancelling scheduled restart: postgres restart has"
                        + " already happened at "
                        + Restarts.startTime(s.local()).orElse(""));
    }

    private static Move dropStaleRestart(Situation s) {
        return refuse(s, "Found a stale schedule value, cleaning up: " + plannedAt(s));
    }

    private static boolean restartIsUnwanted(Situation s) {
        return restart(s).filter(o -> !Restarts.isWanted(o, s.local())).isPresent();
    }

    private static boolean mayRestartWithoutStore(Situation s) {
        return s.view().isEmpty() && s.ordered(Order.Restart.class) && mayRestart(s);
    }

    private static boolean orderNeedsSilentStore(Situation s) {
        return s.view().isEmpty()
                && (s.ordered(Order.Restart.class) || s.ordered(Order.Reinitialize.class));
    }

    /**
     * Also in maintenance mode a primary needs its lease, unless it runs without one already. One
     * that stopped needs the lease under which it ran.
     */
    private static boolean mayRestart(Situation s) {
        return (s.leading() && s.local().postmasterAlive())
                || s.leadingStill()
                || s.local().standbyConfigured()
                || (s.paused() && s.primary());
    }

    private static Optional<Order.Restart> restart(Situation s) {
        return s.order().filter(Order.Restart.class::isInstance).map(Order.Restart.class::cast);
    }

    private static String plannedAt(Situation s) {
        return restart(s)
                .flatMap(Order.Restart::planned)
                .map(planned -> planned.at().toString())
                .orElse("");
    }

    private static Move begin(Situation s) {
        Order.Restart order = restart(s).orElseThrow();
        return Move.say(s, "restart initiated")
                .then(
                        new Effect.Start(
                                new PostgresAction.Restart(
                                        order.timeout().orElse(s.startTimeout()))));
    }

    private static boolean noSource(Situation s) {
        return s.leaderMember().filter(leader -> DataRules.canBeCopied(s, leader)).isEmpty();
    }

    private static Move refuse(Situation s, String why) {
        return Move.say(s, why).then(new Effect.RefuseOrder(503, why));
    }

    private static Move reinitialize(Situation s) {
        Member leader = s.leaderMember().orElseThrow();
        boolean fromLeader = ((Order.Reinitialize) s.order().orElseThrow()).fromLeader();
        Member source = fromLeader ? leader : DataRules.cloneSource(s, leader);
        return Move.say(s, "reinitialize started")
                .then(
                        new Effect.Start(
                                new PostgresAction.Reinitialize(
                                        source,
                                        fromLeader,
                                        DataRules.upstreamOfCopy(s, leader),
                                        "reinitialize")));
    }
}
