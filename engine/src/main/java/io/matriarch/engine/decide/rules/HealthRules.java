package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.Rule.maybe;
import static io.matriarch.engine.decide.rules.Rule.rule;

import io.matriarch.engine.decide.rules.Rule.Move;
import io.matriarch.engine.decide.state.LeaderMemory.Handover;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.port.StopMode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * 14x: the leader's PostgreSQL runs but hangs. These rules come before those for running actions,
 * because an action on a hung server does not end.
 */
final class HealthRules {
    /**
     * A member starts one automatic failover in this many timeouts. If the cause follows the
     * primary, the failovers therefore end when the lease returns to the first member.
     */
    private static final int TIMEOUTS_BETWEEN_FAILOVERS = 20;

    private static final Duration ASKING = Duration.ofMillis(500);

    // spotless:off
    static final List<Rule> TABLE = List.of(
        rule(141, "The leader's hung PostgreSQL has been killed: release the lease",
            HealthRules::isKilled, HealthRules::release),
        maybe(143, "The leader's PostgreSQL hangs and the operator has requested a failover: kill PostgreSQL if the candidate can take over",
            s -> hangs(s) && isFailoverRequested(s), HealthRules::failOverAsRequested),
        rule(145, "The leader's PostgreSQL hangs and automatic failover for that is on: kill PostgreSQL if another member can take over",
            HealthRules::isFailoverDue, HealthRules::failOver));
    // spotless:on

    private HealthRules() {}

    /** Slow probes keep a standby out of an election while another member can lead. */
    static boolean abstains(Situation s) {
        return s.health().slow() && s.settings().primaryHealth().failsOver();
    }

    /** A start has its own limit, {@code primary_start_timeout}. */
    private static boolean hangs(Situation s) {
        return s.health().isHung()
                && s.leading()
                && s.view().isPresent()
                && s.local().postmasterAlive()
                && !s.local().state().isStarting();
    }

    private static boolean isFailoverRequested(Situation s) {
        return SwitchoverRule.acceptsLoss(s)
                && s.cluster().failover().flatMap(FailoverRequest::candidate).isPresent();
    }

    private static Optional<Move> failOverAsRequested(Situation s) {
        Check verdict = new Candidates(s).asRequested(Optional.empty());
        if (verdict instanceof Check.Ask ask) {
            return Optional.of(asking(s, ask));
        }
        return verdict instanceof Check.Yes ? Optional.of(kill(s)) : Optional.empty();
    }

    /** After a check without a failover, the other rules get their turn until the next one. */
    private static boolean isFailoverDue(Situation s) {
        return hangs(s)
                && s.settings().primaryHealth().failsOver()
                && !s.paused()
                && !s.isWithin(s.memory().health().declinedAt(), s.settings().loopWait());
    }

    private static Move failOver(Situation s) {
        Duration interval =
                s.settings().primaryHealth().timeout().multipliedBy(TIMEOUTS_BETWEEN_FAILOVERS);
        if (s.isWithin(s.memory().health().killedAt(), interval)) {
            return decline(
                    s,
                    "this member already failed over for that reason in the last %d s; to fail over now, run: matriarchctl failover %s --candidate NAME"
                            .formatted(interval.toSeconds(), s.me().scope()));
        }
        Check verdict = new Candidates(s).anybody(Optional.empty());
        if (verdict instanceof Check.Ask ask) {
            return asking(s, ask);
        }
        return verdict instanceof Check.No no
                ? decline(s, "no other member can take over (" + no.words() + ")")
                : kill(s);
    }

    private static Move asking(Situation s, Check.Ask ask) {
        Move move =
                Move.say(s, "PostgreSQL hangs; checking whether another member can take over")
                        .lookAgainAfter(ASKING);
        return ask.members().isEmpty() ? move : move.then(new Effect.Probe(ask.members()));
    }

    private static Move decline(Situation s, String why) {
        return Move.say(s, "not failing over from the hung PostgreSQL because " + why)
                .remembering(s.memory().withHealth(s.memory().health().declined(s.now())))
                .then(new Effect.DecideAgain());
    }

    /**
     * A hung server handles no gentler signal. A process that waits for a disk survives even
     * SIGKILL, although it never runs again; then the lease expires instead of being released.
     */
    private static Move kill(Situation s) {
        return Move.say(s, "killing PostgreSQL to fail over, because " + s.health().symptoms())
                .onSuccess("killed the hung PostgreSQL")
                .then(new Effect.StopRenewing())
                .then(new Effect.Fence(StopMode.KILL, Duration.ZERO))
                .remembering(
                        s.memory()
                                .withHealth(s.memory().health().killed(s.now()))
                                .withLeader(
                                        it ->
                                                it.withHandover(
                                                        Optional.of(Handover.hung(s.now())))));
    }

    private static boolean isKilled(Situation s) {
        return s.leading()
                && s.view().isPresent()
                && !s.local().postmasterAlive()
                && !s.mayTakeWrites()
                && s.memory()
                        .leader()
                        .handover()
                        .filter(h -> h.failed() && !h.released())
                        .isPresent();
    }

    private static Move release(Situation s) {
        Optional<Handover> done = s.memory().leader().handover().map(Handover::done);
        return SynchronousRules.beforeRelease(s)
                .orElseGet(
                        () ->
                                Move.say(
                                                s,
                                                "releasing the leader key after killing the hung PostgreSQL")
                                        .then(new Effect.Release(Optional.empty()))
                                        .remembering(
                                                s.memory()
                                                        .withLeader(it -> it.withHandover(done))));
    }
}
