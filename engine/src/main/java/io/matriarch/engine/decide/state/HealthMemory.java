package io.matriarch.engine.decide.state;

import java.util.OptionalLong;

/**
 * What a member remembers about failing over from its own hung PostgreSQL. Both times are monotonic
 * nanoseconds.
 *
 * @param declinedAt when it last decided against a failover
 * @param killedAt when it last killed PostgreSQL for a failover
 */
public record HealthMemory(OptionalLong declinedAt, OptionalLong killedAt) {
    /** The state of a daemon that has just started. */
    public static final HealthMemory START =
            new HealthMemory(OptionalLong.empty(), OptionalLong.empty());

    public HealthMemory declined(long now) {
        return new HealthMemory(OptionalLong.of(now), killedAt);
    }

    public HealthMemory killed(long now) {
        return new HealthMemory(OptionalLong.empty(), OptionalLong.of(now));
    }
}
