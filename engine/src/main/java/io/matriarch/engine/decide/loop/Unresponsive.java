package io.matriarch.engine.decide.loop;

import static io.matriarch.engine.decide.rules.Move.say;
import static io.matriarch.engine.decide.rules.Rule.maybe;
import static io.matriarch.engine.decide.rules.Rule.rule;

import io.matriarch.engine.decide.rules.Candidates;
import io.matriarch.engine.decide.rules.Check;
import io.matriarch.engine.decide.rules.Move;
import io.matriarch.engine.decide.rules.Rule;
import io.matriarch.engine.decide.state.Situation;
import java.util.List;
import java.util.Optional;

/**
 * PostgreSQL runs, but the status query gets no result. The server may be starting, or may refuse
 * only the daemon. {@link FailedLeader} has the rules for one that hangs.
 */
final class Unresponsive {

    // spotless:off
    static final List<Rule> RULES = List.of(
        rule(651, "The leader's start has exceeded primary_start_timeout: stop PostgreSQL if another member can take over",
            s -> isStartingLeader(s) && secondsLeft(s) <= 0, Unresponsive::giveUpStarting).unlessInMaintenance(),
        maybe(652, "A switchover or failover was requested while the primary answers no queries: check it and carry it out",
            s -> s.leading() && !isStartingLeader(s), Switchover::next),
        rule(653, "The leader's PostgreSQL is starting: wait",
            Unresponsive::isStartingLeader,
            s -> say(s, "PostgreSQL is still starting up, " + secondsLeft(s) + " seconds until timeout").lookAgainSoon()),
        rule(654, "The leader's PostgreSQL does not respond: keep the lease and try again",
            Situation::leading,
            s -> say(s, "Error communicating with PostgreSQL. Will try again later").lookAgainSoon()),
        rule(655, "PostgreSQL does not respond yet: wait",
            s -> say(s, "Still starting up as a standby.").lookAgainSoon()));
    // spotless:on

    private Unresponsive() {}

    private static boolean isStartingLeader(Situation s) {
        return s.leading() && s.local().state().isStarting();
    }

    private static long secondsLeft(Situation s) {
        return s.startTimeout().toSeconds() - (s.now() - s.local().stateSince()) / 1_000_000_000L;
    }

    private static Move giveUpStarting(Situation s) {
        Check successor = new Candidates(s).anybody(Optional.empty());
        if (successor instanceof Check.Yes) {
            return say(s, "Demoting self because primary startup is taking too long")
                    .onSuccess("stopped PostgreSQL because of startup timeout")
                    .fenceNow()
                    .withActions(it -> it.withStartFailed(true));
        }
        return say(
                        s,
                        "primary start has timed out, but continuing to wait because failover is not possible")
                .probing(successor)
                .lookAgainSoon();
    }
}
