package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.Rule.maybe;
import static io.matriarch.engine.decide.rules.Rule.rule;

import io.matriarch.engine.decide.rules.Rule.Move;
import io.matriarch.engine.decide.state.BootstrapMemory;
import io.matriarch.engine.decide.state.RewindMemory;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.Upstream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** 35x: the store does not answer. Below these every rule may rely on a view. */
final class StoreRules {
    private StoreRules() {}

    /** Whether standbys still receive what is written is looked at this often. */
    private static final Duration LEADING = Duration.ofSeconds(1);

    /** Writes are back soon after the store is; asking costs nobody anything meanwhile. */
    private static final Duration AGAIN = Duration.ofMillis(250);

    // spotless:off
    static final List<Rule> TABLE = List.of(
        rule(344, "A primary is running in a standby cluster while the DCS is unreachable: stop it",
            s -> s.view().isEmpty() && SiteRules.mustStop(s), SiteRules::stop),
        maybe(345, "In failsafe mode, the former leader is read-only and the DCS is still unreachable: request acknowledgements to become the leader again",
            Failsafe::mayReturn, StoreRules::returnByAll),
        rule(347, "In failsafe mode, all members have acknowledged the former leader: promote it again",
            Failsafe::leadsAgain, StoreRules::promoteByConsent),
        rule(349, "In failsafe mode, the primary crashed while all members acknowledge it: restart it as the primary",
            s -> Failsafe.holds(s) && !s.paused() && StoppedRules.mayComeBack(s) && s.due(),
            StoppedRules::comeBack),
        rule(350, "In failsafe mode, the DCS is unreachable and all members acknowledge the leader: keep accepting writes",
            s -> Failsafe.holds(s) && s.primary() && !s.paused(), StoreRules::goOnByConsent),
        rule(351, "The DCS is unreachable but the lease is still valid: keep accepting writes",
            s -> s.view().isEmpty() && s.primary() && s.leading() && !s.paused(),
            StoreRules::goOnUnderLease),
        rule(352, "The DCS is unreachable and PostgreSQL is stopped: start it read-only",
            StoreRules::mayRead, StoreRules::startForReads),
        rule(353, "The DCS is unreachable: wait",
            s -> s.view().isEmpty(), StoreRules::awaitStore));
    // spotless:on

    private static Move promoteByConsent(Situation s) {
        return Move.say(
                        s,
                        "promoting PostgreSQL because all members acknowledged this"
                                + " member in failsafe mode")
                .onSuccess(
                        "promoted self to leader because all members acknowledged it in"
                                + " failsafe mode")
                .then(new Effect.Start(LockedRules.promotion(s)));
    }

    private static Move goOnByConsent(Situation s) {
        return Move.say(
                        s,
                        "continue to run as a leader because failsafe mode is enabled and"
                                + " all members are accessible")
                .lookAgainAfter(LEADING);
    }

    private static Move goOnUnderLease(Situation s) {
        return Move.say(
                        s,
                        "DCS is not accessible; accepting writes for at most "
                                + (s.lease().stopAt() - s.now()) / 1_000_000_000L
                                + " more seconds"
                                + objection(s))
                .lookAgainAfter(LEADING);
    }

    private static Move startForReads(Situation s) {
        return Move.say(s, "starting as readonly while DCS is not accessible")
                .then(
                        new Effect.Start(
                                new PostgresAction.StartStandby(
                                        formerUpstream(s),
                                        s.startTimeout(),
                                        "starting as readonly")));
    }

    private static Move awaitStore(Situation s) {
        return Move.say(s, "DCS is not accessible")
                .because(Reasons.mine(s).silentStore())
                .lookAgainAfter(AGAIN);
    }

    /** Nobody who does not answer, or has more, is passed over. */
    private static Optional<Move> returnByAll(Situation s) {
        Check verdict = Failsafe.nobodyLedSince(s);
        Move asking =
                Move.say(
                                s,
                                "DCS is not accessible; requesting failsafe acknowledgements"
                                        + " from all members to become the leader again")
                        .lookAgainAfter(LEADING);
        if (verdict instanceof Check.Ask ask) {
            return Optional.of(
                    ask.members().isEmpty()
                            ? asking
                            : asking.then(new Effect.Probe(ask.members())));
        }
        return verdict instanceof Check.Yes
                ? Optional.of(asking.then(new Effect.AskMembers(true)))
                : Optional.empty();
    }

    /** Why failsafe mode does not keep the writes. */
    private static String objection(Situation s) {
        String objection = s.lease().consent().objection();
        return objection.isEmpty() ? "" : ", because " + objection;
    }

    /** A server that this process has run before, stopped by a fence or by itself. */
    private static boolean mayRead(Situation s) {
        return s.view().isEmpty()
                && !s.paused()
                && !s.local().postmasterAlive()
                && s.local().dataDirectory() == LocalState.DataDirectory.PRESENT
                && s.local().systemId().isPresent()
                && s.memory().actions().ledOrFollowed()
                && s.memory().bootstrap().initializing() == BootstrapMemory.Initializing.NO
                && s.memory().rewind().divergence() != RewindMemory.Divergence.YES
                && s.memory().rewind().divergence() != RewindMemory.Divergence.REWIND_FAILED
                && s.due();
    }

    /** A former primary has nobody to follow until the store says who leads. */
    private static Optional<Upstream> formerUpstream(Situation s) {
        return s.local().standbyConfigured() ? s.local().upstream() : Optional.empty();
    }
}
