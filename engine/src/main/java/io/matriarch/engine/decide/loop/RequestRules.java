package io.matriarch.engine.decide.loop;

import static io.matriarch.engine.decide.rules.Move.say;
import static io.matriarch.engine.decide.rules.Rule.maybe;
import static io.matriarch.engine.decide.rules.Rule.rule;

import io.matriarch.engine.decide.rules.Effect;
import io.matriarch.engine.decide.rules.Maintenance;
import io.matriarch.engine.decide.rules.Move;
import io.matriarch.engine.decide.rules.Restarts;
import io.matriarch.engine.decide.rules.Rule;
import io.matriarch.engine.decide.rules.SynchronousRules;
import io.matriarch.engine.decide.rules.Upstreams;
import io.matriarch.engine.decide.state.Order;
import io.matriarch.engine.decide.state.PoolerPause;
import io.matriarch.engine.decide.state.RequestMemory;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.ScheduledRestart;
import io.matriarch.engine.port.PostgresAction;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The rules for a requested restart or reinitialization. */
final class RequestRules {

    // spotless:off
    static final List<Rule> ADMISSION = List.of(
        rule(331, "PostgreSQL was restarted after this restart was scheduled: cancel the scheduled restart",
            s -> isRestart(s, order -> Restarts.hasHappened(order, s.local())),
            s -> refuse(s, "Cancelling scheduled restart: postgres restart has already happened at " + Restarts.startTime(s.local()).orElse(""))),
        maybe(333, "The time of a scheduled restart has long passed: cancel it",
            RequestRules::dropStaleRestart),
        rule(335, "The conditions of a requested restart are not met: refuse it",
            s -> isRestart(s, order -> !Restarts.isWanted(order, s.local())),
            s -> refuse(s, "restart conditions are not satisfied")),
        rule(341, "A restart was requested while the DCS is unreachable, and it is safe: restart PostgreSQL",
            s -> s.view().isEmpty() && s.ordered(Order.Restart.class) && mayRestart(s)
                && (s.lastView().isPresent() || s.local().postmasterAlive()),
            RequestRules::restart),
        rule(343, "A requested restart or reinitialization needs the DCS, which is unreachable: refuse it",
            s -> s.view().isEmpty() && s.order().isPresent(),
            s -> refuse(s, "DCS is not accessible")),
        rule(381, "A reinitialization was requested but there is no leader to clone from: refuse it",
            s -> s.ordered(Order.Reinitialize.class) && Upstreams.cloneableLeader(s).isEmpty(),
            RequestRules::refuseWithoutSource),
        rule(383, "A reinitialization of the leader was requested: refuse it",
            s -> s.ordered(Order.Reinitialize.class) && s.named(),
            s -> refuse(s, "I am the leader, can not reinitialize")),
        rule(385, "A reinitialization was requested: delete the data directory and take a new base backup",
            s -> s.ordered(Order.Reinitialize.class), RequestRules::reinitialize));

    static final List<Rule> RESTART = List.of(
        maybe(500, "A restart of a synchronous standby was requested: first ask the primary to stop waiting for it",
            s -> s.ordered(Order.Restart.class) && !Requests.isRestartToStream(s), SynchronousRules::leave),
        rule(501, "A restart was requested: restart PostgreSQL",
            s -> s.ordered(Order.Restart.class) && mayRestart(s), RequestRules::restart),
        rule(503, "A requested restart would start a primary without the lease: refuse it",
            s -> s.ordered(Order.Restart.class),
            s -> refuse(s, "cannot restart: PostgreSQL would start as a primary without the leader lease")));
    // spotless:on

    private RequestRules() {}

    private static Optional<Order.Restart> restartOrder(Situation s) {
        return s.order().filter(Order.Restart.class::isInstance).map(Order.Restart.class::cast);
    }

    private static boolean isRestart(Situation s, Predicate<Order.Restart> condition) {
        return restartOrder(s).filter(condition).isPresent();
    }

    private static Optional<Move> dropStaleRestart(Situation s) {
        return restartOrder(s)
                .flatMap(Order.Restart::planned)
                .map(ScheduledRestart::at)
                .filter(at -> isStale(s, at.toInstant()))
                .map(at -> refuse(s, "Found a stale schedule value, cleaning up: " + at));
    }

    private static boolean isStale(Situation s, Instant scheduledAt) {
        Duration limit = s.settings().loopWait().multipliedBy(3).dividedBy(2);
        return scheduledAt.plus(limit).isBefore(PlannedStop.requestTime(s));
    }

    /**
     * A stopped primary needs the lease under which it ran. A running one needs any lease, except
     * in maintenance mode.
     */
    private static boolean mayRestart(Situation s) {
        return s.leading() && s.local().postmasterAlive()
                || s.leadingStill()
                || s.local().standbyConfigured()
                || s.primary() && !Maintenance.allowsFencing(s);
    }

    private static Move restart(Situation s) {
        Order.Restart order = restartOrder(s).orElseThrow();
        Move restart =
                say(s, "restart initiated")
                        .start(new PostgresAction.Restart(order.timeout().orElse(s.startTimeout())))
                        .withRequests(it -> it.withPending(requestId(s), order, true));
        return PlannedStop.afterPausingPoolers(s, PoolerPause.Purpose.RESTART, restart);
    }

    private static Move reinitialize(Situation s) {
        Member leader = s.leaderMember().orElseThrow();
        boolean fromLeader = ((Order.Reinitialize) s.order().orElseThrow()).fromLeader();
        Member source = fromLeader ? leader : Upstreams.cloneSource(s, leader);
        PostgresAction action =
                new PostgresAction.Reinitialize(
                        source, fromLeader, Upstreams.afterClone(s, leader), "reinitialize");
        return respond(s, 200, say(s, "reinitialize started").start(action));
    }

    private static Move refuseWithoutSource(Situation s) {
        return refuse(
                s,
                s.leaderMember().flatMap(Member::connUrl).isEmpty()
                        ? "Cluster has no leader, can not reinitialize"
                        : "The new leader has not updated the /sync key yet, can not reinitialize");
    }

    static Move refuse(Situation s, String why) {
        return respond(s, 503, say(s, why));
    }

    private static Move respond(Situation s, int status, Move move) {
        return move.then(new Effect.Respond(requestId(s), status, move.message()))
                .withRequests(RequestMemory::withoutPending);
    }

    private static long requestId(Situation s) {
        return s.memory().requests().pending().orElseThrow().id();
    }
}
