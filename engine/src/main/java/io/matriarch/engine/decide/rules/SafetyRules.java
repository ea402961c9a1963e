package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.Rule.rule;

import io.matriarch.engine.decide.rules.Rule.Move;
import io.matriarch.engine.decide.state.LeaseBelief;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import java.time.Duration;
import java.util.List;

/** 1xx: whoever cannot prove its lease takes no writes. Nothing may be placed before these. */
final class SafetyRules {
    private SafetyRules() {}

    /**
     * Immediate shutdown waits 5 s before it kills stuck children; a fence does not wait that long.
     */
    static final Duration IMMEDIATE_BUDGET = Duration.ofSeconds(3);

    /** A view that was read before the proof is soon read anew. */
    private static final Duration DOUBTED = Duration.ofMillis(500);

    // spotless:off
    static final List<Rule> TABLE = List.of(
        rule(101, "The leader lease is about to expire and has not been renewed: stop PostgreSQL",
            SafetyRules::proofRunsOut, SafetyRules::fenceInTime),
        rule(102, "PostgreSQL is being fenced: wait until it has stopped",
            Situation::fencing, SafetyRules::awaitFence),
        rule(103, "The DCS rejected the lease renewal: stop PostgreSQL immediately",
            s -> !s.paused() && s.mayTakeWrites() && refused(s),
            s -> leaseLost(s).then(immediate())),
        rule(104, "The lease was lost in maintenance mode: leave the primary running",
            s -> s.paused() && s.primary() && refused(s) && s.view().isEmpty(),
            SafetyRules::goOnInPause),
        rule(105, "Another member holds the lease: stop the local primary immediately",
            s -> !s.paused() && s.mayTakeWrites() && anotherLeads(s), SafetyRules::yieldToLeader),
        rule(106, "The leader key names another member, in a read that may be older than the lease: check the lease by renewing it",
            s -> !(s.paused() && s.mayTakeWrites()) && s.leading() && anotherNamed(s),
            SafetyRules::proveLease),
        rule(107, "A primary has run without a lease for longer than retry_timeout: stop it",
            SafetyRules::isUnprovenTooLong, SafetyRules::fenceUnproven),
        rule(108, "The primary reaches neither the DCS nor any standby: stop it early to limit data loss",
            s -> isCutOff(s) && !Failsafe.mayAsk(s), SafetyRules::fenceCutOff),
        rule(109, "In failsafe mode, the primary reaches neither the DCS nor any standby: request acknowledgements from all members",
            SafetyRules::isCutOff, SafetyRules::askMembers));
    // spotless:on

    private static boolean proofRunsOut(Situation s) {
        return !s.paused()
                && !s.fencing()
                && s.mayTakeWrites()
                && s.lease().lease().isPresent()
                && s.now() - s.lease().stopAt() >= 0;
    }

    private static Move fenceInTime(Situation s) {
        return demoting(s, "DCS is not accessible and I was a leader")
                .then(fence(s, StopMode.FAST));
    }

    private static Move awaitFence(Situation s) {
        return Move.say(s, "waiting for PostgreSQL to stop (fencing in progress)");
    }

    private static Move goOnInPause(Situation s) {
        return Move.say(
                s, "continue to run as primary after failing to update leader lock in" + " DCS");
    }

    private static Move yieldToLeader(Situation s) {
        return Move.say(s, "demoting self because I do not have the lock and I was a leader")
                .then(immediate());
    }

    private static Move proveLease(Situation s) {
        return Move.say(
                        s,
                        "renewing the leader lease to check it, because the leader key"
                                + " names another member")
                .lookAgainAfter(DOUBTED)
                .then(new Effect.Renew());
    }

    private static boolean isUnprovenTooLong(Situation s) {
        return !s.paused()
                && (s.primary() || s.opening() || s.health().isHung())
                && s.memory().leader().unprovenFor(s.settings().retryTimeout(), s.now());
    }

    private static Move fenceUnproven(Situation s) {
        return demoting(s, "DCS is not accessible and I was a leader")
                .then(new Effect.Fence(StopMode.FAST, s.lease().stopBudget()));
    }

    private static Move fenceCutOff(Situation s) {
        return demoting(
                        s,
                        "DCS is not accessible and I was a leader, and no standby is"
                                + " receiving WAL")
                .then(new Effect.Fence(StopMode.FAST, s.lease().stopBudget()));
    }

    private static Move askMembers(Situation s) {
        return Move.say(
                        s,
                        "DCS is not accessible; requesting failsafe acknowledgements"
                                + " from all members")
                .lookAgainAfter(DOUBTED)
                .then(new Effect.AskMembers(false));
    }

    private static boolean isCutOff(Situation s) {
        return !s.paused() && s.mayTakeWrites() && s.lease().held() && CutOff.isOver(s);
    }

    private static boolean refused(Situation s) {
        return s.lease().state() == LeaseBelief.State.REFUSED;
    }

    /** Patroni's two texts: one when the demotion begins, one when writes have stopped. */
    private static Move demoting(Situation s, String reason) {
        return Move.say(s, "demoting self because " + reason)
                .onSuccess("demoted self because " + reason);
    }

    private static Move leaseLost(Situation s) {
        return s.action()
                .filter(a -> !(a.action() instanceof PostgresAction.Stop))
                .map(a -> Move.say(s, "lost leader lock during " + a.action().title()))
                .orElseGet(() -> demoting(s, "failed to update leader lock in DCS"));
    }

    private static boolean anotherLeads(Situation s) {
        return anotherNamed(s) && (!s.leading() || s.isViewNewerThanLease());
    }

    private static boolean anotherNamed(Situation s) {
        return s.view()
                .flatMap(v -> v.leader())
                .filter(name -> !name.equals(s.me().name()))
                .isPresent();
    }

    private static Effect fence(Situation s, StopMode mode) {
        long left = s.lease().writesEndAt() - s.now();
        return left <= Duration.ofMillis(500).toNanos()
                ? new Effect.Fence(StopMode.KILL, Duration.ZERO)
                : new Effect.Fence(mode, Duration.ofNanos(left));
    }

    private static Effect immediate() {
        return new Effect.Fence(StopMode.IMMEDIATE, IMMEDIATE_BUDGET);
    }
}
