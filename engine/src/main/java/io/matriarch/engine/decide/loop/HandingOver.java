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
import io.matriarch.engine.decide.state.Handover;
import io.matriarch.engine.decide.state.Handover.Progress;
import io.matriarch.engine.decide.state.Order;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The leader gives up its lease on request: for a {@link Switchover}, or because its daemon shuts
 * down. It goes through the {@link Phase}s in their order. Only this class changes the remembered
 * {@link Handover}, also that of a leader whose PostgreSQL has failed.
 */
final class HandingOver {

    private static final Duration POLL = Duration.ofMillis(50);

    /** How long the last WAL may take to reach the candidate of a switchover. */
    private static final Duration SWITCHOVER_WAIT = Duration.ofSeconds(2);

    /** The same for any successor, at a shutdown. */
    private static final Duration SHUTDOWN_WAIT = Duration.ofMillis(500);

    /** After an older read of the DCS, another member may have joined. */
    private static final Duration RECENT_READ = Duration.ofSeconds(2);

    /** The phases of the state {@code HANDING_OVER}, each with its rules. */
    enum Phase {
        // spotless:off
        /** The poolers are paused while the member keeps leading. A restart shares this phase. */
        PREPARING(
            ShuttingDown.LEAVE_SYNCHRONOUS_SET, // 302
            ShuttingDown.STOP_POSTGRES, // 303
            Leading.BEGIN_TERM, // 702
            Leading.UPDATE_SYNCHRONOUS_SET, // 804
            Leading.SWITCH_OVER, // 805
            Leading.CHECK_ISOLATION, // 817
            rule(818, "The poolers are being paused for a restart or a shutdown: keep leading and wait",
                s -> say(s, "waiting for the poolers to pause").lookAgainSoon())),

        /** PostgreSQL shuts down cleanly. */
        STOPPING(
            rule(205, "PostgreSQL has shut down cleanly and is still archiving: release the lease as soon as a candidate has all WAL",
                s -> s.cleanShutdown().isPresent() && s.view().isPresent(),
                HandingOver::releaseWhileArchiving),
            Busy.AWAIT_AS_LEADER), // 207

        /**
         * The lease is released when a member that would win the election has all WAL. If none has,
         * a switchover starts the primary again, and a shutdown lets the lease expire.
         */
        AWAITING_SUCCESSOR(
            rule(305, "The leader's daemon is shutting down and PostgreSQL has stopped: release the lease unless that risks data loss",
                s -> s.ordered(Order.Shutdown.class), HandingOver::releaseOrLetExpire),
            rule(600, "The primary was stopped for a switchover or failover: release the lease, or start again if a switchover would lose WAL",
                HandingOver::releaseOrStartAgain));
        // spotless:on

        private final List<Rule> rules;

        Phase(Rule... rules) {
            this.rules = List.of(rules);
        }

        List<Rule> rules() {
            return rules;
        }
    }

    static final List<Rule> RULES =
            Stream.of(Phase.values()).flatMap(phase -> phase.rules().stream()).toList();

    private HandingOver() {}

    /** Empty unless the member is handing over. */
    static Optional<Phase> phase(Situation s) {
        Phase phase = Phase.STOPPING;
        if (s.action().isEmpty()) {
            phase = s.local().postmasterAlive() ? Phase.PREPARING : Phase.AWAITING_SUCCESSOR;
        }
        return s.leading() && isIn(phase, s) ? Optional.of(phase) : Optional.empty();
    }

    private static boolean isIn(Phase phase, Situation s) {
        boolean stopRequested = s.handover().filter(it -> !it.isReleased()).isPresent();
        if (phase == Phase.STOPPING) {
            return stopRequested && s.stopping();
        }
        if (s.ordered(Order.Shutdown.class)) {
            return (stopRequested || s.handover().isEmpty())
                    && !Maintenance.leavesPostgresToOperator(s);
        }
        if (s.view().isEmpty() || !s.hasClusterData()) {
            return false;
        }
        return phase == Phase.PREPARING
                ? s.primary() && s.memory().requests().pause().isPresent()
                : stopRequested && s.leadingStill() && StandbyCluster.allowsWrites(s);
    }

    /** The handover to remember after this cycle. It is over once PostgreSQL runs again. */
    static Optional<Handover> remembered(Situation s) {
        return s.handover().filter(any -> !s.running() || s.action().isPresent() || s.fencing());
    }

    /** Adds the clean stop that begins a handover. */
    static Move stop(Situation s, Move move, PostgresAction.Stop stop) {
        return remember(move.start(stop), new Handover(Progress.STOP_REQUESTED, s.now()));
    }

    /**
     * A hung server handles no gentler signal. A process that waits for a disk survives even
     * SIGKILL, although it never runs again; then the lease expires instead of being released.
     */
    static Move kill(Situation s, Move move) {
        return remember(
                move.then(new Effect.StopRenewing())
                        .then(new Effect.Fence(StopMode.KILL, Duration.ZERO)),
                new Handover(Progress.KILLED, s.now()));
    }

    /** Adds the release of the lease after PostgreSQL has crashed or has been killed. */
    static Move releaseAfterFailure(Situation s, Move move) {
        return remember(move.release(), released(s, Progress.FAILED_OVER));
    }

    /** Ends the handover without its release. */
    static Move cancel(Move move) {
        return move.withLeader(it -> it.withHandover(Optional.empty()));
    }

    private static Move releaseWhileArchiving(Situation s) {
        Lsn position = s.cleanShutdown().orElseThrow().previous();
        Check successor = Handovers.successorHas(s, position);
        Move move = Busy.awaitAsLeader(s).lookAgainAfter(POLL);
        return successor instanceof Check.Yes
                ? remember(
                        move.then(Handovers.release(s, Optional.of(position))),
                        released(s, Progress.HANDED_OVER).at(position))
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
                        .start(new PostgresAction.StartPrimary(s.startTimeout()));
        return cancel(s.cluster().failover().isPresent() ? again.clearingFailoverKey(s) : again);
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
            return remember(say(s, message), released(s, Progress.HANDED_OVER))
                    .lookAgainAfter(Duration.ZERO);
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
        return remember(
                say(s, message).then(Handovers.release(s, Handovers.position(s))),
                released(s, Progress.HANDED_OVER));
    }

    private static Handover released(Situation s, Progress otherwise) {
        return s.handover().map(Handover::released).orElse(new Handover(otherwise, s.now()));
    }

    private static Move remember(Move move, Handover handover) {
        return move.withLeader(it -> it.withHandover(Optional.of(handover)));
    }
}
