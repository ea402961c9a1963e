package io.matriarch.engine.shell;

import io.matriarch.engine.decide.rules.Decider;
import io.matriarch.engine.decide.rules.Decision;
import io.matriarch.engine.decide.rules.PlannedStop;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.port.PoolerPort;
import java.time.Instant;
import java.util.Optional;

/**
 * Holds back a planned stop of the primary until the connection poolers are paused, and has them
 * resumed afterwards. All other decisions pass unchanged, also while a pause is under way. Used
 * only on the HA loop's thread.
 */
final class PoolerGate {
    private enum Phase {
        PAUSING,
        PAUSED,
        FAILED,
        STOPPING
    }

    /** The pause for one request. */
    private static final class Attempt {
        final PlannedStop stop;
        final Instant beganAt;
        PoolerPort.Pause pause;
        Phase phase = Phase.PAUSING;
        String failure = "";

        Attempt(PlannedStop stop, Instant beganAt) {
            this.stop = stop;
            this.beganAt = beganAt;
        }
    }

    private final Runnable decideSoon;
    private PoolerPort poolers = (required, done) -> Optional.empty();
    private Optional<Attempt> current = Optional.empty();

    PoolerGate(Runnable decideSoon) {
        this.decideSoon = decideSoon;
    }

    void use(PoolerPort port) {
        poolers = port;
    }

    /** The decision of the rules, unless it is a planned stop that has to wait or is refused. */
    Decision decide(Situation s) {
        current.filter(attempt -> attempt.phase == Phase.STOPPING && PlannedStop.hasStopped(s))
                .ifPresent(attempt -> end(attempt.pause::resumeAtPrimary));
        if (current.filter(attempt -> attempt.phase == Phase.STOPPING).isPresent()) {
            return Decider.decide(s);
        }
        current.filter(attempt -> !attempt.stop.isPending(s))
                .ifPresent(attempt -> end(attempt.pause::cancel));
        // A scheduled request must not become stale while it waits for the poolers.
        Decision decision =
                Decider.decide(current.map(it -> PlannedStop.backdated(s, it.beganAt)).orElse(s));
        return PlannedStop.of(s, decision).map(stop -> gate(s, decision, stop)).orElse(decision);
    }

    private Decision gate(Situation s, Decision decision, PlannedStop stop) {
        current.filter(attempt -> !attempt.stop.equals(stop))
                .ifPresent(attempt -> end(attempt.pause::cancel));
        current = current.or(() -> begin(stop, s.wall()));
        if (current.isEmpty()) {
            return decision;
        }
        Attempt attempt = current.get();
        if (attempt.phase == Phase.PAUSING) {
            return otherWork(s).orElseGet(() -> stop.postponed(s, decision));
        }
        if (attempt.phase == Phase.FAILED) {
            // A switchover stays refused until the DCS shows that its request is gone.
            if (stop.kind() != PlannedStop.Kind.SWITCHOVER) {
                current = Optional.empty();
            }
            return stop.refused(s, decision, attempt.failure);
        }
        attempt.phase = Phase.STOPPING;
        return decision;
    }

    /** A waiting restart or shutdown must not delay a manual failover or any other rule. */
    private static Optional<Decision> otherWork(Situation s) {
        Situation unordered = PlannedStop.withoutOrder(s);
        return Optional.of(Decider.decide(unordered))
                .filter(other -> !other.effects().isEmpty())
                .filter(other -> PlannedStop.of(unordered, other).isEmpty());
    }

    private Optional<Attempt> begin(PlannedStop stop, Instant now) {
        Attempt attempt = new Attempt(stop, now);
        Optional<PoolerPort.Pause> pause =
                poolers.pause(
                        stop.requiresPause(),
                        failure -> {
                            attempt.phase = failure.isPresent() ? Phase.FAILED : Phase.PAUSED;
                            attempt.failure = failure.orElse("");
                            decideSoon.run();
                        });
        pause.ifPresent(begun -> attempt.pause = begun);
        return pause.map(begun -> attempt);
    }

    private void end(Runnable resume) {
        current = Optional.empty();
        resume.run();
    }
}
