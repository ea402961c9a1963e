package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.Rule.maybe;
import static io.matriarch.engine.decide.rules.Rule.rule;

import io.matriarch.engine.decide.rules.Rule.Move;
import io.matriarch.engine.decide.state.LeaderMemory.Handover;
import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.decide.state.Order;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** 30x: the daemon was asked to end. */
final class ShutdownRules {
    private ShutdownRules() {}

    private static final Duration UNOPENED = Duration.ofSeconds(10);

    private static final Duration SOON = Duration.ofMillis(50);

    /** The last of the WAL is on its way to those who streamed. */
    private static final Duration ARRIVING = Duration.ofMillis(500);

    /** So old may the read be that shows nobody else, and so long is a new one waited for. */
    private static final Duration LATELY = Duration.ofSeconds(2);

    // spotless:off
    static final List<Rule> TABLE = List.of(
        rule(301, "The daemon is shutting down in maintenance mode: exit and leave PostgreSQL running",
            s -> s.ordered(Order.Shutdown.class) && s.paused(), ShutdownRules::exitInPause),
        maybe(302, "The daemon of a synchronous standby is shutting down: first ask the primary to stop waiting for it",
            s -> s.ordered(Order.Shutdown.class), SynchronousRules::leave),
        rule(303, "The daemon is shutting down: stop PostgreSQL",
            s -> s.ordered(Order.Shutdown.class) && s.local().postmasterAlive(),
            ShutdownRules::stopServer),
        rule(305, "The leader's daemon is shutting down and PostgreSQL has stopped: release the lease unless that risks data loss",
            s -> s.ordered(Order.Shutdown.class) && s.leading() && !released(s),
            ShutdownRules::handOver),
        rule(307, "The shutdown is complete: exit",
            s -> s.ordered(Order.Shutdown.class),
            s -> Move.say(s, "the daemon is shutting down").then(new Effect.Exit(0, ""))));
    // spotless:on

    private static Move exitInPause(Situation s) {
        return Move.say(
                        s,
                        "Leader key is not deleted and Postgresql is not stopped due"
                                + " paused state")
                .then(new Effect.Exit(0, ""));
    }

    private static Move stopServer(Situation s) {
        return Move.say(s, "stopping PostgreSQL because the daemon is shutting down")
                .then(
                        new Effect.Start(
                                new PostgresAction.Stop(
                                        StopMode.FAST, s.leading(), patience(s), "shutdown")))
                .remembering(
                        s.memory()
                                .withLeader(
                                        it ->
                                                it.withHandover(
                                                        Optional.of(Handover.begun(s.now())))));
    }

    /**
     * A server that has not opened holds nothing that is worth a long wait, and may hang: at a log
     * that nobody reads, or in a script.
     */
    private static Optional<Duration> patience(Situation s) {
        return s.local().state().isStarting() ? Optional.of(UNOPENED) : Optional.empty();
    }

    /**
     * Where nobody has all rows the lease is left to run out: this daemon may be back before, and
     * take it up again without a loss.
     */
    private static Move handOver(Situation s) {
        Check verdict = mayGo(s);
        boolean arriving = s.now() - s.local().stateSince() < ARRIVING.toNanos();
        if (verdict instanceof Check.Ask || verdict instanceof Check.No && arriving) {
            Move waiting =
                    Move.say(s, "waiting until another member has received all WAL")
                            .lookAgainAfter(SOON);
            return verdict instanceof Check.Ask ask && !ask.members().isEmpty()
                    ? waiting.then(new Effect.Probe(ask.members()))
                    : waiting;
        }
        Memory done = s.memory().withLeader(it -> it.withHandover(Optional.of(handover(s).done())));
        if (verdict instanceof Check.No no) {
            return Move.say(
                            s,
                            "leaving the leader key to expire because no other member is"
                                    + " known to have all WAL ("
                                    + no.words()
                                    + "); start this member again to avoid data loss")
                    .remembering(done)
                    .lookAgainAfter(Duration.ZERO);
        }
        return Move.say(s, "releasing the leader key because the daemon is shutting down")
                .then(new Effect.Release(Handovers.position(s)))
                .remembering(done);
    }

    private static Check mayGo(Situation s) {
        // All that a standby leader has is at the other site, too.
        boolean nothingOfItsOwn = s.followsOtherSite() && s.local().standbyConfigured();
        if (nothingOfItsOwn || !s.othersMayLead() && wasReadLately(s)) {
            return new Check.Yes();
        }
        if (s.view().isPresent() && s.othersMayLead()) {
            return Handovers.everythingIsElsewhere(s);
        }
        return s.view().isPresent() && s.now() - s.local().stateSince() < LATELY.toNanos()
                ? new Check.Ask(Set.of())
                : Check.No.because("DCS is not accessible");
    }

    /** Else somebody may have joined. */
    private static boolean wasReadLately(Situation s) {
        return s.lastView()
                .filter(view -> s.now() - view.snapshot().sentAt() < LATELY.toNanos())
                .isPresent();
    }

    private static Handover handover(Situation s) {
        return s.memory().leader().handover().orElseGet(() -> Handover.begun(s.now()));
    }

    private static boolean released(Situation s) {
        return s.memory().leader().handover().filter(Handover::released).isPresent();
    }
}
