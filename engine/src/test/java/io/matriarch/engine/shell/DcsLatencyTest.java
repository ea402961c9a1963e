package io.matriarch.engine.shell;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.decide.lease.DcsTimeout;
import io.matriarch.engine.model.Settings;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A short lease of 12 s gives a {@code retry_timeout} of 2 s. */
class DcsLatencyTest {
    private static final Settings SHORT =
            DynamicConfig.settings(Map.of("short_ttl", 12)).settings();

    private final DcsLatency latency = new DcsLatency();
    private long now;

    private DcsTimeout afterCall(long millis, boolean responded) {
        long startedAt = now;
        now += Duration.ofMillis(millis).toNanos();
        latency.callEnded(startedAt, now, responded);
        return latency.timeout(SHORT, now);
    }

    private static DcsTimeout timeout(int seconds, boolean slow) {
        return new DcsTimeout(Duration.ofSeconds(2), Duration.ofSeconds(seconds), slow);
    }

    @Test
    void fastResponsesAndFastFailuresKeepRetryTimeout() {
        assertThat(afterCall(20, true)).isEqualTo(timeout(2, false));
        assertThat(afterCall(20, false)).isEqualTo(timeout(2, false));
    }

    @Test
    void timeoutsLengthenTheTimeoutOnlyOnce() {
        assertThat(afterCall(2_000, false)).isEqualTo(timeout(6, false));
        assertThat(afterCall(6_000, false)).isEqualTo(timeout(6, false));
    }

    @Test
    void theSlowestResponseOfThirtySecondsCounts() {
        assertThat(afterCall(3_000, true)).isEqualTo(timeout(10, true));
        now += Duration.ofSeconds(20).toNanos();
        assertThat(afterCall(1_500, true)).isEqualTo(timeout(10, true));
        now += Duration.ofSeconds(20).toNanos();
        assertThat(afterCall(20, true)).isEqualTo(timeout(6, true));
        now += Duration.ofSeconds(20).toNanos();
        assertThat(afterCall(20, true)).isEqualTo(timeout(2, false));
    }

    @Test
    void theDefaultRetryTimeoutNeverGrows() {
        afterCall(9_000, true);

        assertThat(latency.timeout(DynamicConfig.settings(Map.of()).settings(), now).current())
                .isEqualTo(Duration.ofSeconds(10));
    }
}
