package io.matriarch.engine.decide.loop;

import static io.matriarch.engine.decide.rules.Move.say;
import static io.matriarch.engine.decide.rules.Rule.rule;

import io.matriarch.engine.decide.rules.Check;
import io.matriarch.engine.decide.rules.Effect;
import io.matriarch.engine.decide.rules.Handovers;
import io.matriarch.engine.decide.rules.Maintenance;
import io.matriarch.engine.decide.rules.Move;
import io.matriarch.engine.decide.rules.Rule;
import io.matriarch.engine.decide.rules.StandbyCluster;
import io.matriarch.engine.decide.state.LeaderMemory.Handover;
import io.matriarch.engine.decide.state.Order;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.port.PostgresAction;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The leader gives up its lease on request: for a {@link Switchover}, or because its daemon shuts
 * down.
 *
 * <ol>
 *   <li>It pauses the poolers, if there are any. Meanwhile the rules of {@link Leading} go on.
 *   <li>It stops PostgreSQL cleanly (rule 805 or 303), and keeps the lease (207).
 *   <li>It releases the lease as soon as a successor has all WAL (205, 600 or 305): a member that
 *       would win the election reports the position of the shutdown checkpoint. A manual failover
 *       does not wait for that.
 *   <li>If none has, a switchover starts the primary again, and a shutdown lets the lease expire.
 * </ol>
 *
 * <p>A restart of the primary shares only the first step.
 */
final class HandingOver {

    private static final Duration POLL = Duration.ofMillis(50);

    /** How long the last WAL may take to reach the candidate of a switchover. */
    private static final Duration SWITCHOVER_WAIT = Duration.ofSeconds(2);

    /** The same for any successor, at a shutdown. */
    private static final Duration SHUTDOWN_WAIT = Duration.ofMillis(500);

    /** After an older read of the DCS, another member may have joined. */
    private static final Duration RECENT_READ = Duration.ofSeconds(2);

    // spotless:off
    static final List<Rule> RULES = List.of(
        rule(205, "PostgreSQL has shut down cleanly and is still archiving: release the lease as soon as a candidate has all WAL",
            s -> s.cleanShutdown().isPresent() && s.view().isPresent(),
            HandingOver::releaseWhileArchiving),
        Busy.AWAIT_AS_LEADER, // 207
        ShuttingDown.LEAVE_SYNCHRONOUS_SET, // 302
        ShuttingDown.STOP_POSTGRES, // 303
        rule(305, "The leader's daemon is shutting down and PostgreSQL has stopped: release the lease unless that risks data loss",
            s -> s.ordered(Order.Shutdown.class), HandingOver::releaseOrLetExpire),
        rule(600, "The primary was stopped for a switchover or failover: release the lease, or start again if a switchover would lose WAL",
            s -> !s.local().postmasterAlive(), HandingOver::releaseOrStartAgain),
        Leading.BEGIN_TERM, // 702
        Leading.UPDATE_SYNCHRONOUS_SET, // 804
        Leading.SWITCH_OVER, // 805
        Leading.CHECK_ISOLATION, // 817
        rule(818, "The poolers are being paused for a restart or a shutdown: keep leading and wait",
            s -> say(s, "waiting for the poolers to pause").lookAgainSoon()));
    // spotless:on

    private HandingOver() {}

    static boolean isStopping(Situation s) {
        return s.leading() && s.stopping() && awaitsRelease(s);
    }

    static boolean hasStopped(Situation s) {
        return s.leadingStill() && StandbyCluster.allowsWrites(s) && awaitsRelease(s);
    }

    static boolean precedesShutdown(Situation s) {
        return s.leading()
                && !Maintenance.leavesPostgresToOperator(s)
                && s.handover().filter(Handover::released).isEmpty();
    }

    private static boolean awaitsRelease(Situation s) {
        return s.handover().filter(handover -> !handover.released()).isPresent();
    }

    private static Move releaseWhileArchiving(Situation s) {
        Lsn position = s.cleanShutdown().orElseThrow().previous();
        Check successor = Handovers.successorHas(s, position);
        Move move = Busy.awaitAsLeader(s).lookAgainAfter(POLL);
        return successor instanceof Check.Yes
                ? move.then(new Effect.Release(Optional.of(position)))
                        .withHandover(s.handover().orElseThrow().at(position).done())
                : move.probing(successor);
    }

    private static Move releaseOrStartAgain(Situation s) {
        Check successor = Handovers.mayReleaseLease(s);
        if (successor instanceof Check.Yes) {
            return release(
                    s, "releasing the leader key after stopping PostgreSQL for a switchover");
        }
        if (successor instanceof Check.Ask || s.postgresChangedWithin(SWITCHOVER_WAIT)) {
            return say(s, "waiting until a candidate has received all WAL")
                    .probing(successor)
                    .lookAgainAfter(POLL);
        }
        Move again =
                say(
                                s,
                                "no candidate is known to have all WAL; cancelling the switchover and starting as the primary again")
                        .start(new PostgresAction.StartPrimary(s.startTimeout()))
                        .withoutHandover();
        return s.cluster().failover().isPresent() ? again.clearingFailoverKey(s) : again;
    }

    /** A daemon that is back before its lease expires goes on without data loss. */
    private static Move releaseOrLetExpire(Situation s) {
        Check successor = successorAtShutdown(s);
        if (successor instanceof Check.Yes) {
            return release(s, "releasing the leader key because the daemon is shutting down");
        }
        if (successor instanceof Check.No no && !s.postgresChangedWithin(SHUTDOWN_WAIT)) {
            String message =
                    "leaving the leader key to expire because no other member is known to have all WAL (%s); start this member again to avoid data loss"
                            .formatted(no.words());
            return say(s, message).withHandover(done(s)).lookAgainAfter(Duration.ZERO);
        }
        return say(s, "waiting until another member has received all WAL")
                .probing(successor)
                .lookAgainAfter(POLL);
    }

    private static Check successorAtShutdown(Situation s) {
        boolean hasOwnWal = StandbyCluster.allowsWrites(s) || !s.local().standbyConfigured();
        boolean readRecently =
                s.lastView()
                        .filter(view -> s.now() - view.snapshot().sentAt() < RECENT_READ.toNanos())
                        .isPresent();
        if (!hasOwnWal || !s.othersMayLead() && readRecently) {
            return new Check.Yes();
        }
        if (s.view().isPresent() && s.othersMayLead()) {
            return Handovers.mayReleaseLease(s);
        }
        return s.view().isPresent() && s.postgresChangedWithin(RECENT_READ)
                ? new Check.Ask(Set.of())
                : Check.No.because("DCS is not accessible");
    }

    private static Move release(Situation s, String message) {
        return say(s, message)
                .then(new Effect.Release(Handovers.position(s)))
                .withHandover(done(s));
    }

    private static Handover done(Situation s) {
        return s.handover().orElseGet(() -> Handover.begun(s.now())).done();
    }
}
