package io.matriarch.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.server.Programs;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class PulseTest {
    private static void standStill(Duration time) {
        long me = ProcessHandle.current().pid();
        String millis = "%d.%03d".formatted(time.toSeconds(), time.toMillisPart());
        Programs.run(
                List.of(
                        "sh",
                        "-c",
                        "kill -STOP " + me + "; sleep " + millis + "; kill -CONT " + me));
    }

    @Test
    void timeInWhichThisProcessStoodStillDoesNotCount() {
        Duration still = Duration.ofMillis(600);
        try (Pulse pulse = Pulse.start(() -> 0)) {
            long start = System.nanoTime();
            standStill(still);
            Duration passed = Duration.ofNanos(System.nanoTime() - start);
            assertThat(passed).isGreaterThanOrEqualTo(still);
            assertThat(pulse.ranSince(start)).isLessThan(passed.minus(still.dividedBy(2)));
        }
    }

    @Test
    void aStandstillBeforeAnInstantIsNotTakenFromWhatFollowed() {
        Duration time = Duration.ofMillis(20);
        try (Pulse pulse = Pulse.start(() -> 0)) {
            Duration most = ranAfterAStandstill(pulse, time);
            // A busy machine stands still now and then; what is taken wrongly is taken each time.
            for (int i = 0; i < 5 && most.compareTo(time) < 0; i++) {
                Duration next = ranAfterAStandstill(pulse, time);
                most = next.compareTo(most) > 0 ? next : most;
            }
            assertThat(most).isGreaterThanOrEqualTo(time);
        }
    }

    /** The server under test is another process. */
    @Test
    void timeInWhichProcessesMostlyWaitForAProcessorDoesNotCount() {
        long begun = System.nanoTime();
        try (Pulse pulse = Pulse.start(() -> (System.nanoTime() - begun) * 4 / 5)) {
            long start = System.nanoTime();
            RealTime.pass(Duration.ofSeconds(1));
            Duration passed = Duration.ofNanos(System.nanoTime() - start);
            assertThat(pulse.ranSince(start)).isLessThan(passed.multipliedBy(7).dividedBy(10));
        }
    }

    private static Duration ranAfterAStandstill(Pulse pulse, Duration time) {
        standStill(Duration.ofMillis(300));
        // Until the standstill is noted, too.
        RealTime.pass(Duration.ofMillis(50));
        long start = System.nanoTime();
        RealTime.pass(time);
        return pulse.ranSince(start);
    }
}
