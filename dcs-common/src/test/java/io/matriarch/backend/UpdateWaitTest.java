package io.matriarch.backend;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.spi.Deadline;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class UpdateWaitTest {
    private static long waitMillis(long timeoutMillis, long leftMillis) {
        Deadline deadline = Deadline.after(() -> 0, Duration.ofMillis(leftMillis));
        long nanos = UpdateWait.nanos(Duration.ofMillis(timeoutMillis).toNanos(), deadline);
        return Duration.ofNanos(nanos).toMillis();
    }

    @Test
    void theWaitFollowsTheResponseTimeUpToAQuarterOfTheTimeLeft() {
        assertThat(waitMillis(0, 10_000)).isEqualTo(250);
        assertThat(waitMillis(2_000, 10_000)).isEqualTo(2_000);
        assertThat(waitMillis(4_000, 10_000)).isEqualTo(2_500);
        assertThat(waitMillis(0, 400)).isEqualTo(100);
    }
}
