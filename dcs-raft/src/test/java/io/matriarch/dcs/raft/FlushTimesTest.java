package io.matriarch.dcs.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FlushTimesTest {
    private static final int STEP_MILLIS = 100;

    private final Queue<Runnable> timer = new ArrayDeque<>();
    private long millis;
    private long flushed;
    private final FlushTimes times =
            new FlushTimes(() -> Duration.ofMillis(millis).toNanos(), timer::add);

    /**
     * Consecutive writes of these lengths, judged after the last one. A write with {@code ?} has
     * not returned, and one with {@code !} blocks before its flush starts. A {@code -} marks idle
     * time.
     */
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "one slow flush, 200 200 200 200 800 200 200 200 200 200 200 200, 100, 700",
        "every flush is slow, 500 500 500 500 500 500, 400, 400",
        "every flush takes 1 s, 1000 1000 1000, 900, 900",
        "slow for only two seconds, 500 500 500 500, 0, 400",
        "slow flushes with idle periods, 500 1500- 500 1500- 500 1500-, 400, 400",
        "a running stall, 200 1800?, 1800, 1800",
        "a pause of 1 s, 1000 1000?, 0, 1000",
        "a stall that has returned, 200 1700 100, 0, 1600",
        "one flush in three periods, 200 200 200 1700 100 100 100 100 100 100 100, 0, 1600",
        "a hang before the flush, 200 2800!?, 2000, 2000",
        "such a hang has ended, 200 2900!, 100, 2000",
        "recovered, 1000 200 200 200 200 200 200 200 200 200 200 200 200 200 200 200, 100, 100"
    })
    void measuresToATenthOfASecond(String name, String writes, int sustained, int worst) {
        times.endPeriod(() -> flushed, flushed);
        for (String write : writes.split(" ")) {
            write(write);
        }

        assertThat(times.sustained(Duration.ofMillis(1500))).hasMillis(sustained);
        assertThat(times.worst()).hasMillis(worst);
    }

    @ParameterizedTest(name = "{0} ms into a write")
    @CsvSource({"0, 1000", "400, 1000", "700, 800", "1400, 100", "1500, 500", "2000, 1000"})
    void endsAPeriodWhenTheRunningWriteStalls(int running, int period) {
        times.endPeriod(() -> flushed, flushed);
        times.started(flushed + 1);
        millis += running;

        assertThat(
                        times.nextPeriod(
                                Duration.ofSeconds(1),
                                Duration.ofMillis(1500),
                                Duration.ofSeconds(2)))
                .hasMillis(period);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "two slow flushes, 100 100 1000 1000 100, 0",
        "most flushes are slow, 1000 100 1000 100 1000, 900",
        "recovered, 1000 1000 1000 1000 100 100 100, 0",
        "the disk hangs, 100 100 4000?, 4000"
    })
    void theTypicalFlushOutlastsAnIdlePeriod(String name, String writes, int typical) {
        times.endPeriod(() -> flushed, flushed);
        for (String write : writes.split(" ")) {
            write(write);
        }
        for (int period = 0; period < 10; period++) {
            times.endPeriod(() -> flushed, flushed);
        }

        assertThat(times.typical()).hasMillis(typical);
    }

    @Test
    void anEmptyLogHasNoRunningFlush() {
        millis = 60_000;
        times.endPeriod(() -> -1, -1);

        assertThat(times.worst()).isZero();
        assertThat(times.typical()).isZero();
    }

    private void write(String write) {
        long appended = write.contains("-") ? flushed : flushed + 1;
        if (!write.contains("!") && appended > flushed) {
            times.started(appended);
        }
        int length = Integer.parseInt(write.replaceAll("[!?-]", ""));
        for (int left = length - STEP_MILLIS; left >= 0; left -= STEP_MILLIS) {
            millis += STEP_MILLIS;
            flushed = left == 0 && !write.contains("?") ? appended : flushed;
            Optional.ofNullable(timer.poll()).ifPresent(Runnable::run);
            if (millis % 1000 == 0) {
                times.endPeriod(() -> flushed, appended);
            }
        }
    }
}
