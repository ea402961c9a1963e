package io.matriarch.engine.decide.state;

import io.matriarch.spi.Version;
import java.time.Instant;
import java.util.Optional;

/**
 * The pause of the connection poolers for one planned stop of the primary.
 *
 * @param request the version of the {@code /failover} key, for a switchover
 * @param beganAt wall-clock time, to compare with the time of a scheduled request
 * @param failure the reason in the phase {@code FAILED}
 */
public record PoolerPause(
        Purpose purpose, Optional<Version> request, Instant beganAt, Phase phase, String failure) {

    /** What the operator has requested. */
    public enum Purpose {
        SWITCHOVER,
        RESTART,
        SHUTDOWN
    }

    /** How far the pause has come. */
    public enum Phase {
        PAUSING,
        PAUSED,
        FAILED,
        STOPPING
    }

    public boolean isPausing() {
        return phase == Phase.PAUSING;
    }

    /** The poolers have been paused, unless there is a failure. */
    public PoolerPause finished(Optional<String> error) {
        Phase next = error.isPresent() ? Phase.FAILED : Phase.PAUSED;
        return new PoolerPause(purpose, request, beganAt, next, error.orElse(""));
    }

    /** PostgreSQL has been told to stop. */
    public PoolerPause stopping() {
        return new PoolerPause(purpose, request, beganAt, Phase.STOPPING, failure);
    }
}
