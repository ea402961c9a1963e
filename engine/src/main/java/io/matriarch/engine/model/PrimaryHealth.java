package io.matriarch.engine.model;

import java.time.Duration;

/**
 * The dynamic setting {@code primary_health}.
 *
 * @param timeout a probe fails when it has had no response for this long
 */
public record PrimaryHealth(Mode mode, Duration timeout) {
    /** What the members do about a PostgreSQL that hangs. */
    public enum Mode {
        /** Report it, and fail over from a hung primary. */
        FAILOVER,
        /** Only report it. */
        OBSERVE,
        /** Run no probes. */
        OFF
    }

    /** A hung primary is replaced automatically. */
    public boolean failsOver() {
        return mode == Mode.FAILOVER;
    }
}
