package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.Rule.maybe;

import io.matriarch.engine.decide.rules.Rule.Move;
import io.matriarch.engine.decide.state.ActionMemory.FailedPromotion;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** 15x: a lease that its holder cannot use. */
final class BudgetRules {
    private BudgetRules() {}

    private static final Duration RETRY = Duration.ofSeconds(1);

    // spotless:off
    static final List<Rule> TABLE = List.of(
        maybe(151, "The leader has accepted no writes for longer than primary_start_timeout (or primary_stop_timeout) and another member can take over: give up the lease",
            BudgetRules::overdue, BudgetRules::letGo));
    // spotless:on

    private static boolean overdue(Situation s) {
        return s.memory().leader().uselessSince().isPresent()
                && !s.fencing()
                && s.view().isPresent()
                && s.now() - s.memory().leader().uselessSince().getAsLong() >= budget(s).toNanos();
    }

    /** A stop has a limit of its own, if the operator gave one. */
    private static Duration budget(Situation s) {
        boolean stopping =
                s.action().filter(a -> a.action() instanceof PostgresAction.Stop).isPresent();
        return stopping && !s.settings().primaryStopTimeout().isZero()
                ? s.settings().primaryStopTimeout()
                : s.startTimeout();
    }

    private static Optional<Move> letGo(Situation s) {
        Check verdict = new Candidates(s).anybody(written(s));
        if (verdict instanceof Check.Ask ask) {
            Move asking =
                    Move.say(
                                    s,
                                    "the leader is not accepting writes; checking whether another"
                                            + " member can take over")
                            .lookAgainAfter(RETRY);
            return Optional.of(
                    ask.members().isEmpty()
                            ? asking
                            : asking.then(new Effect.Probe(ask.members())));
        }
        return verdict instanceof Check.Yes ? makeWay(s) : Optional.empty();
    }

    /**
     * A stop that somebody planned gives away nothing; of a lost server the usual lag is allowed.
     */
    private static Optional<Lsn> written(Situation s) {
        boolean stopping =
                s.action().filter(a -> a.action() instanceof PostgresAction.Stop).isPresent();
        return Handovers.position(s)
                .or(() -> s.memory().leader().lastWritten().filter(lsn -> stopping));
    }

    private static Move release(Situation s) {
        return Move.say(s, "releasing the leader key because PostgreSQL is not running")
                .then(new Effect.Release(Handovers.position(s)))
                .remembering(
                        s.memory()
                                .withActions(it -> it.withStartFailed(true))
                                .withLeader(it -> it.withHandover(Optional.empty())));
    }

    private static Optional<Move> makeWay(Situation s) {
        boolean promoteNotSent =
                s.promoting() && s.action().filter(a -> a.progress().isEmpty()).isPresent();
        if (promoteNotSent) {
            return s.action()
                    .filter(a -> !a.cancelled())
                    .map(
                            a ->
                                    Move.say(s, "cancelling the promotion because it has timed out")
                                            .then(new Effect.CancelAction())
                                            .remembering(
                                                    s.memory()
                                                            .withActions(
                                                                    it ->
                                                                            it.withFailedPromotion(
                                                                                    Optional.of(
                                                                                            new FailedPromotion(
                                                                                                    s
                                                                                                            .now(),
                                                                                                    false))))));
        }
        if (!s.local().postmasterAlive() && s.action().isEmpty()) {
            return SynchronousRules.beforeRelease(s).or(() -> Optional.of(release(s)));
        }
        return Optional.of(
                Move.say(
                                s,
                                "stopping PostgreSQL because it has accepted no writes for "
                                        + (s.now() - s.memory().leader().uselessSince().getAsLong())
                                                / 1_000_000_000L
                                        + " seconds and another member can take over")
                        .then(new Effect.Fence(StopMode.IMMEDIATE, SafetyRules.IMMEDIATE_BUDGET))
                        .remembering(
                                s.memory()
                                        .withActions(it -> it.withStartFailed(true))
                                        .withLeader(it -> it.withHandover(Optional.empty()))));
    }
}
