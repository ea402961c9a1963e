package io.matriarch.engine.decide;

import static io.matriarch.engine.decide.Rule.rule;

import io.matriarch.engine.decide.Rule.Move;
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
        rule(101, "the last proof of the lease is about to run out",
            SafetyRules::proofRunsOut, SafetyRules::fenceInTime),
        rule(102, "PostgreSQL is being fenced",
            Situation::fencing, SafetyRules::awaitFence),
        rule(103, "the store says that the lease is not ours",
            s -> !s.paused() && s.mayTakeWrites() && refused(s),
            s -> Move.say(s, refusedMessage(s)).then(immediate())),
        rule(104, "the lease was lost, but maintenance mode leaves PostgreSQL alone",
            s -> s.paused() && s.primary() && refused(s) && s.view().isEmpty(),
            SafetyRules::goOnInPause),
        rule(105, "another member leads",
            s -> !s.paused() && s.mayTakeWrites() && anotherLeads(s), SafetyRules::yieldToLeader),
        rule(106, "the store names another leader: is the lease still ours?",
            s -> !(s.paused() && s.mayTakeWrites()) && s.leading() && anotherNamed(s),
            SafetyRules::proveLease),
        rule(107, "a primary without any lease, or a server on its way to be one, could not prove one in time",
            SafetyRules::isUnprovenTooLong, SafetyRules::fenceUnproven),
        rule(108, "nobody will ever see what is written: neither the store nor a standby answers",
            s -> isCutOff(s) && !Failsafe.mayAsk(s), SafetyRules::fenceCutOff),
        rule(109, "neither the store nor a standby answers: do all members agree that it goes on?",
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
        return Move.say(s, "demoted self because DCS is not accessible and I was a leader")
                .then(fence(s, StopMode.FAST));
    }

    private static Move awaitFence(Situation s) {
        return Move.say(s, "stopping PostgreSQL because the leader lease can not be proven");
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
        return Move.say(s, "proving the lease because the store names another leader")
                .lookAgainAfter(DOUBTED)
                .then(new Effect.Renew());
    }

    private static boolean isUnprovenTooLong(Situation s) {
        return !s.paused()
                && (s.primary() || s.opening())
                && s.memory().unprovenFor(s.settings().retryTimeout(), s.now());
    }

    private static Move fenceUnproven(Situation s) {
        return Move.say(s, "demoted self because DCS is not accessible and I was a leader")
                .then(new Effect.Fence(StopMode.FAST, s.lease().stopBudget()));
    }

    private static Move fenceCutOff(Situation s) {
        return Move.say(
                        s,
                        "demoted self because DCS is not accessible and I was a leader,"
                                + " and no standby receives what is written")
                .then(new Effect.Fence(StopMode.FAST, s.lease().stopBudget()));
    }

    private static Move askMembers(Situation s) {
        return Move.say(s, "asking all members whether I may lead without DCS")
                .lookAgainAfter(DOUBTED)
                .then(new Effect.AskMembers(false));
    }

    private static boolean isCutOff(Situation s) {
        return !s.paused() && s.mayTakeWrites() && s.lease().held() && CutOff.isOver(s);
    }

    private static boolean refused(Situation s) {
        return s.lease().state() == LeaseBelief.State.REFUSED;
    }

    private static String refusedMessage(Situation s) {
        return s.action()
                .filter(a -> !(a.action() instanceof PostgresAction.Stop))
                .map(a -> "lost leader lock during " + a.action().title())
                .orElse("demoted self because failed to update leader lock in DCS");
    }

    private static boolean anotherLeads(Situation s) {
        return !s.leading() && anotherNamed(s);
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
