package io.matriarch.engine.shell;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.decide.lease.LeaseContext.LoopProgress;
import io.matriarch.engine.model.Settings;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** With these settings, the HA loop has stalled after 5 s without a cycle. */
class StallDetectorTest {
    private static final Settings SETTINGS =
            DynamicConfig.settings(Map.of("loop_wait", 2, "retry_timeout", 3)).settings();

    private final HeldLane lane = new HeldLane();
    private boolean awaitsDcs;
    private final StallDetector detector = new StallDetector(lane, SETTINGS, () -> awaitsDcs);

    private LoopProgress afterRunningFor(int seconds) {
        for (int i = 0; i < seconds; i++) {
            lane.passed(Duration.ofSeconds(1));
        }
        return detector.progress();
    }

    @Test
    void aLoopWithoutCyclesHasStalledUntilItsNextCycle() {
        assertThat(afterRunningFor(4)).isEqualTo(LoopProgress.RUNNING);
        assertThat(afterRunningFor(1)).isEqualTo(LoopProgress.STALLED);

        detector.restart(SETTINGS);
        assertThat(afterRunningFor(4)).isEqualTo(LoopProgress.RUNNING);
    }

    @Test
    void aPauseOfTheProcessIsAStallOnlyIfNoCycleFollows() {
        lane.passed(Duration.ofMinutes(1));

        assertThat(afterRunningFor(2)).isEqualTo(LoopProgress.DELAYED);
        assertThat(afterRunningFor(1)).isEqualTo(LoopProgress.STALLED);
    }

    @Test
    void waitingForTheDcsIsNoStall() {
        awaitsDcs = true;
        assertThat(afterRunningFor(20)).isEqualTo(LoopProgress.DELAYED);

        awaitsDcs = false;
        assertThat(afterRunningFor(4)).isEqualTo(LoopProgress.STALLED);
    }
}
