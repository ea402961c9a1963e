package io.matriarch.backend;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ResponseTimeTest {
    @Test
    void theTimeoutFollowsTheLastResponseForAMinute() {
        AtomicLong now = new AtomicLong();
        ResponseTime time = new ResponseTime(now::get);
        assertThat(time.timeoutNanos()).isZero();
        time.record(3000);
        assertThat(time.timeoutNanos()).isEqualTo(6000);
        time.record(5);
        assertThat(time.timeoutNanos()).isEqualTo(10);
        now.addAndGet(Duration.ofMinutes(1).toNanos());
        assertThat(time.timeoutNanos()).isZero();
    }

    @Test
    void fastReadsDoNotShortenTheTimeoutOfWrites() {
        ResponseTimes times = new ResponseTimes();
        times.record(true, 3000);
        times.record(false, 5);
        assertThat(times.timeoutNanos(true)).isEqualTo(6000);
        assertThat(times.timeoutNanos(false)).isEqualTo(10);
    }
}
