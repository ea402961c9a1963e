package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.Rule.maybe;
import static io.matriarch.engine.decide.rules.Rule.rule;

import io.matriarch.engine.decide.rules.Rule.Move;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.port.StopMode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * 65x: PostgreSQL runs, but the status query gets no result. The server may be starting, or may
 * refuse only the daemon. {@link HealthRules} has the rules for one that hangs.
 */
final class UnresponsiveRules {
    private static final Duration RETRY = Duration.ofSeconds(1);

    // spotless:off
    static final List<Rule> TABLE = List.of(
        maybe(651, "The leader's start has exceeded primary_start_timeout: stop PostgreSQL if another member can take over",
            s -> isStartingLeader(s) && !s.paused() && startLeft(s) <= 0,
            s -> Optional.of(giveUpStarting(s))),
        maybe(652, "A switchover or failover was requested while the primary answers no queries: check it and carry it out",
            UnresponsiveRules::hasRequestWithoutStatus, s -> new SwitchoverRule(s).move()),
        rule(653, "The leader's PostgreSQL is starting: wait",
            UnresponsiveRules::isStartingLeader, UnresponsiveRules::awaitStart),
        rule(654, "The leader's PostgreSQL does not respond: keep the lease and try again",
            s -> silent(s) && s.leading(), UnresponsiveRules::askServerAgain),
        rule(655, "PostgreSQL does not respond yet: wait",
            UnresponsiveRules::silent, UnresponsiveRules::awaitStandby));
    // spotless:on

    private UnresponsiveRules() {}

    private static boolean silent(Situation s) {
        return s.local().postmasterAlive() && s.local().status().isEmpty();
    }

    private static boolean isStartingLeader(Situation s) {
        return silent(s) && s.leading() && s.local().state().isStarting();
    }

    private static boolean hasRequestWithoutStatus(Situation s) {
        return silent(s)
                && s.leading()
                && !isStartingLeader(s)
                && s.cluster().failover().isPresent();
    }

    private static long startLeft(Situation s) {
        return s.startTimeout().toSeconds() - (s.now() - s.local().stateSince()) / 1_000_000_000L;
    }

    private static Move giveUpStarting(Situation s) {
        Check verdict = new Candidates(s).anybody(Optional.empty());
        if (verdict instanceof Check.Yes) {
            return Move.say(s, "Demoting self because primary startup is taking too long")
                    .onSuccess("stopped PostgreSQL because of startup timeout")
                    .then(new Effect.Fence(StopMode.IMMEDIATE, SafetyRules.IMMEDIATE_BUDGET))
                    .remembering(s.memory().withActions(it -> it.withStartFailed(true)));
        }
        Move waiting =
                Move.say(
                                s,
                                "primary start has timed out, but continuing to wait because failover is"
                                        + " not possible")
                        .lookAgainAfter(RETRY);
        return verdict instanceof Check.Ask ask && !ask.members().isEmpty()
                ? waiting.then(new Effect.Probe(ask.members()))
                : waiting;
    }

    private static Move awaitStart(Situation s) {
        return Move.say(
                        s,
                        "PostgreSQL is still starting up, "
                                + startLeft(s)
                                + " seconds until timeout")
                .lookAgainAfter(RETRY);
    }

    private static Move askServerAgain(Situation s) {
        return Move.say(s, "Error communicating with PostgreSQL. Will try again later")
                .lookAgainAfter(RETRY);
    }

    private static Move awaitStandby(Situation s) {
        return Move.say(s, "Still starting up as a standby.").lookAgainAfter(RETRY);
    }
}
