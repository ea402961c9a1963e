package io.matriarch.engine.decide.loop;

import static io.matriarch.engine.decide.rules.Move.say;

import io.matriarch.engine.decide.rules.Effect;
import io.matriarch.engine.decide.rules.Maintenance;
import io.matriarch.engine.decide.rules.Move;
import io.matriarch.engine.decide.state.PoolerPause;
import io.matriarch.engine.decide.state.PoolerPause.Phase;
import io.matriarch.engine.decide.state.PoolerPause.Purpose;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.spi.Version;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/**
 * Pauses the connection poolers before a requested stop of a healthy primary, and resumes them
 * afterwards. Fencing, a manual failover and the stop of a hung server never wait for them.
 */
final class PlannedStop {

    private PlannedStop() {}

    /**
     * Returns the move that stops PostgreSQL once the poolers are paused, or the step before it.
     */
    static Move afterPausingPoolers(Situation s, Purpose purpose, Move stop) {
        Optional<PoolerPause> current = s.memory().requests().pause();
        if (!isHealthyPrimary(s) || !s.hasPoolers() && current.isEmpty()) {
            return stop;
        }
        if (current.isEmpty()) {
            return pause(s, purpose);
        }
        PoolerPause pause = current.get();
        if (pause.isPausing()) {
            return waiting(s, pause.purpose());
        }
        return pause.phase() == Phase.FAILED
                ? refuse(s, pause)
                : stop.withRequests(it -> it.withPause(Optional.of(pause.stopping())));
    }

    /** Runs before the rules of each cycle, so that no rule can leave the poolers paused. */
    static Step resumePoolers(Situation s) {
        Optional<PoolerPause> pause = s.memory().requests().pause();
        if (pause.isEmpty()) {
            return Step.of(s.memory());
        }
        boolean stopping = pause.get().phase() == Phase.STOPPING;
        // Until it has stopped, a pooler could take the old primary for the new one.
        boolean needed =
                stopping
                        ? s.action().isPresent() && s.cleanShutdown().isEmpty()
                        : isHealthyPrimary(s) && isRequested(s, pause.get());
        return needed
                ? Step.of(s.memory())
                : Step.of(
                        s.memory().withRequests(it -> it.withPause(Optional.empty())),
                        new Effect.ResumePoolers(stopping));
    }

    /** The time to compare a schedule with. A request does not become stale during the pause. */
    static Instant requestTime(Situation s) {
        return s.memory().requests().pause().map(PoolerPause::beganAt).orElse(s.wall());
    }

    private static boolean isHealthyPrimary(Situation s) {
        return s.primary() && !s.fencing() && !s.health().isHung();
    }

    /** A shutdown replaces a restart, and both go before a switchover. */
    private static boolean isRequested(Situation s, PoolerPause pause) {
        return switch (pause.purpose()) {
            case SWITCHOVER ->
                    s.leading()
                            && s.view()
                                    .flatMap(ClusterView::failoverVersion)
                                    .equals(pause.request())
                            && !Switchover.isOnHold(s)
                            && s.memory().requests().isFree();
            case RESTART -> s.memory().requests().hasRestart();
            case SHUTDOWN -> !Maintenance.leavesPostgresToOperator(s);
        };
    }

    /** A daemon shuts down even if a pooler cannot be paused. */
    private static Move pause(Situation s, Purpose purpose) {
        Optional<Version> request = s.view().flatMap(ClusterView::failoverVersion);
        PoolerPause pause = new PoolerPause(purpose, request, s.wall(), Phase.PAUSING, "");
        return waiting(s, purpose)
                .then(new Effect.PausePoolers(purpose != Purpose.SHUTDOWN))
                .withRequests(it -> it.withPause(Optional.of(pause)));
    }

    private static Move waiting(Situation s, Purpose purpose) {
        return say(s, name(purpose) + ": pausing the poolers").lookAgainSoon();
    }

    /** A switchover stays refused until the DCS shows that its request is gone. */
    private static Move refuse(Situation s, PoolerPause pause) {
        String message = name(pause.purpose()) + " is not possible: " + pause.failure();
        return pause.purpose() == Purpose.SWITCHOVER
                ? say(s, message).clearingFailoverKey(s).lookAgainSoon()
                : RequestRules.refuse(s, message)
                        .withRequests(it -> it.withPause(Optional.empty()))
                        .lookAgainSoon();
    }

    private static String name(Purpose purpose) {
        return purpose.name().toLowerCase(Locale.ROOT);
    }
}
