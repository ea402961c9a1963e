package io.matriarch.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PingTimeoutTest {
    private static final long MILLISECOND = 1_000_000;

    private final PingTimeout limit = new PingTimeout();

    @ParameterizedTest(name = "a ping of {0} ms, {1} s ago: {2} ms")
    @CsvSource({"1, 0, 1000", "1500, 0, 3000", "1500, 59, 3000", "1500, 60, 1000", "9000, 0, 5000"})
    void aSlowMemberGetsMoreTime(long ping, long secondsAgo, long expected) {
        limit.responded(-ping * MILLISECOND, 0);
        limit.responded(0, MILLISECOND);

        assertThat(limit.of(true, secondsAgo * 1000 * MILLISECOND))
                .isEqualTo(Duration.ofMillis(expected));
    }

    @Test
    void eachHandshakeThatIsGivenUpDoublesTheNextOnesTime() {
        for (int seconds : new int[] {2, 4, 8, 8}) {
            assertThat(limit.of(false, 0)).isEqualTo(Duration.ofSeconds(seconds));
            limit.exceeded(false);
        }
        limit.responded(0, MILLISECOND);

        assertThat(limit.of(false, MILLISECOND)).isEqualTo(Duration.ofSeconds(2));
    }
}
