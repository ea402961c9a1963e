package io.matriarch.engine.decide.lease;

import java.time.Duration;

/**
 * How long a call to the DCS may take.
 *
 * @param configured {@code retry_timeout}
 * @param current at least as long; longer after slow or timed-out calls
 * @param slow a recent response took more than half of {@code retry_timeout}
 */
public record DcsTimeout(Duration configured, Duration current, boolean slow) {}
