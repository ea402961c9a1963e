package io.matriarch.engine.decide.loop;

import static io.matriarch.engine.decide.rules.Move.say;
import static io.matriarch.engine.decide.rules.Rule.maybe;
import static io.matriarch.engine.decide.rules.Rule.rule;

import io.matriarch.engine.decide.rules.Check;
import io.matriarch.engine.decide.rules.Effect;
import io.matriarch.engine.decide.rules.Failsafe;
import io.matriarch.engine.decide.rules.Move;
import io.matriarch.engine.decide.rules.Reasons;
import io.matriarch.engine.decide.rules.Rule;
import io.matriarch.engine.decide.rules.StandbyCluster;
import io.matriarch.engine.decide.state.BootstrapMemory.Initializing;
import io.matriarch.engine.decide.state.RewindMemory.Divergence;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.Upstream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The DCS is unreachable. A primary goes on until the {@link Safety} rules stop it. */
final class WithoutDcs {

    /** Short, so that writes resume soon after the DCS is back. */
    private static final Duration RETRY = Duration.ofMillis(250);

    // spotless:off
    static final List<Rule> RULES = List.of(
        StandbyCluster.STOP_PRIMARY_WITHOUT_DCS,
        maybe(345, "In failsafe mode, the former leader is read-only and the DCS is still unreachable: request acknowledgements to become the leader again",
            Failsafe::mayReturn, WithoutDcs::requestAcknowledgements).unlessInMaintenance(),
        rule(347, "In failsafe mode, all members have acknowledged the former leader: promote it again",
            Failsafe::leadsAgain, WithoutDcs::promoteAgain).unlessInMaintenance(),
        rule(349, "In failsafe mode, the primary crashed while all members acknowledge it: restart it as the primary",
            s -> Failsafe.holds(s) && StoppedLeader.mayRestartPrimary(s) && s.due(),
            StoppedLeader::restartPrimary).unlessInMaintenance(),
        rule(350, "In failsafe mode, the DCS is unreachable and all members acknowledge the leader: keep accepting writes",
            s -> Failsafe.holds(s) && s.primary(),
            s -> say(s, "continue to run as a leader because failsafe mode is enabled and all members are accessible").lookAgainSoon()).unlessInMaintenance(),
        rule(351, "The DCS is unreachable but the lease is still valid: keep accepting writes",
            s -> s.primary() && s.leading(), WithoutDcs::continueUnderLease).unlessInMaintenance(),
        rule(352, "The DCS is unreachable and PostgreSQL is stopped: start it read-only",
            WithoutDcs::mayStartReadOnly, WithoutDcs::startReadOnly).unlessInMaintenance(),
        rule(353, "The DCS is unreachable: wait",
            s -> say(s, "DCS is not accessible").because(Reasons.mine(s).silentStore()).lookAgainAfter(RETRY)));
    // spotless:on

    private WithoutDcs() {}

    private static Optional<Move> requestAcknowledgements(Situation s) {
        Check noLaterLeader = Failsafe.nobodyLedSince(s);
        if (noLaterLeader instanceof Check.No) {
            return Optional.empty();
        }
        Move move =
                say(
                                s,
                                "DCS is not accessible; requesting failsafe acknowledgements from all members to become the leader again")
                        .lookAgainSoon();
        return Optional.of(
                noLaterLeader instanceof Check.Yes
                        ? move.then(new Effect.AskMembers(true))
                        : move.probing(noLaterLeader));
    }

    private static Move promoteAgain(Situation s) {
        return say(
                        s,
                        "promoting PostgreSQL because all members acknowledged this member in failsafe mode")
                .onSuccess(
                        "promoted self to leader because all members acknowledged it in failsafe mode")
                .start(Promoting.promotion(s));
    }

    private static Move continueUnderLease(Situation s) {
        long seconds = Duration.ofNanos(s.lease().stopAt() - s.now()).toSeconds();
        String message =
                "DCS is not accessible; accepting writes for less than " + (seconds + 1) + " s";
        String objection = s.lease().acknowledgements().objection();
        return say(s, objection.isEmpty() ? message : message + ", because " + objection)
                .lookAgainSoon();
    }

    /** Only a server that has run in the cluster before. */
    private static boolean mayStartReadOnly(Situation s) {
        Divergence divergence = s.memory().rewind().divergence();
        return !s.local().postmasterAlive()
                && s.local().dataDirectory() == LocalState.DataDirectory.PRESENT
                && s.local().systemId().isPresent()
                && (s.memory().actions().ledOrFollowed() || isBackWithoutDcs(s))
                && s.memory().bootstrap().initializing() == Initializing.NO
                && divergence != Divergence.YES
                && divergence != Divergence.REWIND_FAILED
                && s.due();
    }

    /** The daemon has waited for the DCS since its start, and its saved term lists this data. */
    private static boolean isBackWithoutDcs(Situation s) {
        return s.lastView().isEmpty()
                && s.silentSince().isPresent()
                && !s.isWithin(s.silentSince(), s.settings().retryTimeout())
                && s.term()
                        .flatMap(term -> term.idOf(s.me().name()))
                        .equals(Optional.of(s.memory().terms().memberId()));
    }

    /**
     * A former primary has no upstream until the DCS names the leader. Nor has a member that has
     * never read the DCS: if its name is a duplicate, it would confirm commits for another member.
     */
    private static Move startReadOnly(Situation s) {
        Optional<Upstream> upstream =
                s.local()
                        .upstream()
                        .filter(any -> s.local().standbyConfigured() && s.lastView().isPresent());
        return say(s, "starting as readonly while DCS is not accessible")
                .start(
                        new PostgresAction.StartStandby(
                                upstream, s.startTimeout(), "starting as readonly"));
    }
}
