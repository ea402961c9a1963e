package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.state.ActionMemory.FailedPromotion;
import io.matriarch.engine.decide.state.BootstrapMemory.Initializing;
import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.decide.state.RewindMemory;
import io.matriarch.engine.decide.state.RewindMemory.Divergence;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** The decision core: a situation in, a decision out. Same input, same output. */
public final class Decider {
    /** A check that could not be made yet is made again after this. */
    private static final Duration RETRY = Duration.ofSeconds(1);

    /** What failed may work again, but must not be tried in a spin. */
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(5);

    /** A rewind that failed may succeed when its source has changed. */
    private static final Duration REWIND_AGAIN = Duration.ofMinutes(1);

    private Decider() {}

    /** The table, in order; numbers rise, the last row always matches. */
    static final List<Rule> TABLE =
            Stream.of(
                            SafetyRules.TABLE,
                            AbandonedPromotion.END,
                            HealthRules.TABLE,
                            BudgetRules.TABLE,
                            ActionRules.TABLE,
                            ShutdownRules.TABLE,
                            OrderRules.NO_RESTART,
                            OrderRules.WITHOUT_STORE,
                            StoreRules.TABLE,
                            OrderRules.REINITIALIZE,
                            DataRules.LOST,
                            BootstrapRules.TABLE,
                            DataRules.TABLE,
                            OrderRules.RESTART,
                            StoppedRules.TABLE,
                            UnresponsiveRules.TABLE,
                            AbandonedPromotion.AWAIT,
                            SiteRules.TABLE,
                            ElectionRules.TABLE,
                            LockedRules.TABLE)
                    .flatMap(List::stream)
                    .toList();

    /** The first row that matches decides. */
    public static Decision decide(Situation seen) {
        Situation s = seen.withMemory(Notices.look(seen));
        for (Rule rule : TABLE) {
            if (rule.when().test(s)) {
                Optional<Rule.Move> move = rule.then().apply(s);
                if (move.isPresent()) {
                    return decision(s, rule, move.get());
                }
            }
        }
        throw new IllegalStateException("no rule matched; the last row must");
    }

    private static Decision decision(Situation s, Rule rule, Rule.Move move) {
        String prefix = s.paused() ? "PAUSE: " : "";
        return new Decision(
                rule.number(),
                prefix + move.message(),
                move.result().map(prefix::concat),
                move.effects(),
                move.memory(),
                move.nextWake().orElse(s.settings().loopWait()),
                move.reasons());
    }

    /** What the row of that number is there for; empty text if there is none. */
    public static String because(int rule) {
        return TABLE.stream()
                .filter(row -> row.number() == rule)
                .map(Rule::because)
                .findFirst()
                .orElse("");
    }

    /**
     * What is remembered from an action that ended.
     *
     * @param seen the situation in which it ended
     */
    public static Memory learn(Situation seen, PostgresAction action, ActionResult result) {
        return Retries.paced(seen, action, result, learned(seen, action, result));
    }

    private static Memory learned(Situation seen, PostgresAction action, ActionResult result) {
        Memory memory = seen.memory();
        if (action instanceof PostgresAction.Bootstrap) {
            return memory.withBootstrap(
                    it ->
                            it.withInitializing(
                                    result.succeeded() ? Initializing.READY : Initializing.FAILED));
        }
        if (action instanceof PostgresAction.CloneOtherSite) {
            return copiedOtherSite(seen, result);
        }
        if (action.clonesData()) {
            return result.succeeded()
                    ? started(memory).withRewind(RewindMemory.START)
                    : memory.withActions(
                            it ->
                                    it.withNotBefore(
                                            OptionalLong.of(seen.now() + AFTER_FAILURE.toNanos())));
        }
        if (action instanceof PostgresAction.FetchWal) {
            OptionalLong retry = OptionalLong.of(seen.now() + RETRY.toNanos());
            return result.succeeded() ? memory : memory.withActions(it -> it.withNotBefore(retry));
        }
        if (action instanceof PostgresAction.CatchUp) {
            return caughtUp(seen, result);
        }
        if (action instanceof PostgresAction.StartPrimary
                || action instanceof PostgresAction.StartStandby
                || action instanceof PostgresAction.Restart) {
            return result instanceof ActionResult.Failed
                    ? memory.withActions(it -> it.withStartFailed(true))
                            .withActions(
                                    it ->
                                            it.withNotBefore(
                                                    OptionalLong.of(
                                                            seen.now() + AFTER_FAILURE.toNanos())))
                    : result.succeeded() ? started(memory) : memory;
        }
        if (action instanceof PostgresAction.Promote) {
            return promoted(seen, result);
        }
        if (action instanceof PostgresAction.CrashRecovery) {
            Memory tried = memory.withActions(it -> it.withCrashRecoveryTried(true));
            // It started, ended its recovery and stopped.
            return result.succeeded() ? tried.withActions(it -> it.withStartFailed(false)) : tried;
        }
        return diverged(seen, action, result);
    }

    /** A new cluster is tried again by the same member: another one can reach no more there. */
    private static Memory copiedOtherSite(Situation seen, ActionResult result) {
        Memory memory = seen.memory();
        if (!result.succeeded()) {
            return memory.withActions(
                    it -> it.withNotBefore(OptionalLong.of(seen.now() + AFTER_FAILURE.toNanos())));
        }
        Memory copied = started(memory).withRewind(RewindMemory.START);
        return memory.bootstrap().initializing() == Initializing.CLAIMED
                ? copied.withBootstrap(it -> it.withInitializing(Initializing.READY))
                : copied;
    }

    private static Memory caughtUp(Situation seen, ActionResult result) {
        Memory memory = seen.memory();
        if (result.succeeded()) {
            return memory.withFollowed(memory.followed().map(site -> site.withFetched(true)));
        }
        List<HistoryLine> history =
                result instanceof ActionResult.Behind behind ? behind.history() : List.of();
        return memory.withFollowed(memory.followed().map(site -> site.withHistory(history)))
                .withActions(it -> it.withNotBefore(OptionalLong.of(seen.now() + RETRY.toNanos())));
    }

    private static Memory started(Memory memory) {
        return memory.withActions(it -> it.withStartFailed(false))
                .withActions(it -> it.withCrashRecoveryTried(false))
                .withActions(it -> it.withLedOrFollowed(true));
    }

    /**
     * A promotion that failed may still have begun a timeline: what was known of others is void.
     */
    private static Memory promoted(Situation seen, ActionResult result) {
        Memory memory = seen.memory();
        if (result instanceof ActionResult.PrePromoteFailed) {
            return memory.withActions(
                    it ->
                            it.withFailedPromotion(
                                    Optional.of(new FailedPromotion(seen.now(), true))));
        }
        Memory unsure = memory.withRewind(RewindMemory.START);
        if (result instanceof ActionResult.Failed) {
            return unsure.withActions(
                    it ->
                            it.withFailedPromotion(
                                    Optional.of(new FailedPromotion(seen.now(), false))));
        }
        return result.succeeded()
                ? unsure.withLeader(it -> it.withHandover(Optional.empty()))
                : unsure;
    }

    private static Memory diverged(Situation seen, PostgresAction action, ActionResult result) {
        Memory memory = seen.memory();
        String key = LockedRules.divergenceKey(seen);
        if (result instanceof ActionResult.NotYet) {
            return memory.withActions(
                    it -> it.withNotBefore(OptionalLong.of(seen.now() + RETRY.toNanos())));
        }
        if (result instanceof ActionResult.Divergence verdict) {
            return memory.withRewind(
                    new RewindMemory(
                            verdict.rewindNeeded() ? Divergence.YES : Divergence.NO,
                            key,
                            seen.now()));
        }
        if (action instanceof PostgresAction.Rewind) {
            if (result.succeeded()) {
                return memory.withRewind(new RewindMemory(Divergence.NO, key, seen.now()));
            }
            return result instanceof ActionResult.Failed
                    ? memory.withRewind(new RewindMemory(Divergence.REWIND_FAILED, key, seen.now()))
                            .withActions(
                                    it ->
                                            it.withNotBefore(
                                                    OptionalLong.of(
                                                            seen.now() + REWIND_AGAIN.toNanos())))
                    : memory;
        }
        return memory;
    }
}
