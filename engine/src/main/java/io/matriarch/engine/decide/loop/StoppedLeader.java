package io.matriarch.engine.decide.loop;

import static io.matriarch.engine.decide.rules.Move.say;
import static io.matriarch.engine.decide.rules.Rule.maybe;
import static io.matriarch.engine.decide.rules.Rule.rule;

import io.matriarch.engine.decide.rules.Candidates;
import io.matriarch.engine.decide.rules.Check;
import io.matriarch.engine.decide.rules.Failsafe;
import io.matriarch.engine.decide.rules.Maintenance;
import io.matriarch.engine.decide.rules.Move;
import io.matriarch.engine.decide.rules.Rule;
import io.matriarch.engine.decide.rules.StandbyCluster;
import io.matriarch.engine.decide.rules.Upstreams;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.PostgresAction;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The leader's PostgreSQL is stopped. The member starts it, or releases the lease. */
final class StoppedLeader {

    private static final Duration POLL = Duration.ofMillis(100);

    // spotless:off
    static final List<Rule> RULES = List.of(
        Maintenance.RELEASE_WHILE_STOPPED,
        StandbyCluster.START,
        maybe(605, "The primary crashed, primary_start_timeout is 0 and crash_handover is off: release the lease if another member can take over",
            StoppedLeader::failsOverAtOnce, StoppedLeader::failOver),
        rule(607, "The primary crashed and still holds the lease: restart it as the primary",
            StoppedLeader::mayRestartPrimary, StoppedLeader::restartPrimary),
        rule(609, "The leader's PostgreSQL failed to start: release the lease",
            s -> s.memory().actions().startFailed(),
            s -> say(s, "releasing the leader key because PostgreSQL failed to start").release()
                .onSuccess("removed leader key after trying and failing to start postgres")),
        rule(610, "The promotion failed and PostgreSQL has stopped: release the lease",
            s -> s.failedPromotion().isPresent(),
            s -> say(s, "releasing the leader key because the promotion failed").release()),
        rule(621, "This member holds the lease and PostgreSQL is stopped: start it read-only, to be promoted",
            s -> Upstreams.startStandby(s, Optional.empty(), "starting as readonly because i had the session lock")));
    // spotless:on

    private StoppedLeader() {}

    /** With {@code crash_handover}, the lease is released only together with all WAL. */
    private static boolean failsOverAtOnce(Situation s) {
        return hasPrimaryCrashed(s)
                && !s.settings().crashHandover()
                && s.settings().primaryStartTimeout().isZero()
                && Failsafe.bindsOthers(s).isZero();
    }

    static boolean mayRestartPrimary(Situation s) {
        return hasPrimaryCrashed(s) && !s.memory().actions().startFailed();
    }

    static Move restartPrimary(Situation s) {
        return say(s, "starting primary after failure")
                .start(new PostgresAction.StartPrimary(s.startTimeout()));
    }

    private static boolean hasPrimaryCrashed(Situation s) {
        Role role = s.local().role();
        return !s.local().postmasterAlive()
                && s.leadingStill()
                && StandbyCluster.allowsWrites(s)
                && !s.local().standbyConfigured()
                && s.handover().isEmpty()
                && (role == Role.PRIMARY || role == Role.PROMOTED);
    }

    private static Optional<Move> failOver(Situation s) {
        Check successor = new Candidates(s).anybody(Optional.empty());
        if (successor instanceof Check.No) {
            return Optional.empty();
        }
        return Optional.of(
                successor instanceof Check.Yes
                        ? HandingOver.releaseAfterFailure(
                                s,
                                say(s, "Primary crashed. Failing over.")
                                        .onSuccess("stopped PostgreSQL to fail over after a crash"))
                        : say(
                                        s,
                                        "the primary has crashed; checking whether another member can take over")
                                .probing(successor)
                                .lookAgainAfter(POLL));
    }
}
