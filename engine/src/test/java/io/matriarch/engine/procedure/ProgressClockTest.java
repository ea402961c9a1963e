package io.matriarch.engine.procedure;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.rules.Situations;
import io.matriarch.engine.model.ClusterView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ProgressClockTest {
    private long now;
    private final ProgressClock clock = new ProgressClock(() -> now);

    @Test
    void anElectionDuringALongStallIsNotALongTimeWithoutALeader() {
        observeAt(100, Situations.member().ledBy("a").now().cluster());
        observeAt(102, Situations.member().now().cluster());

        assertThat(clock.stalledFor()).hasSeconds(102);
        assertThat(clock.leaderlessFor()).hasSeconds(2);
    }

    private void observeAt(int seconds, ClusterView view) {
        now = Duration.ofSeconds(seconds).toNanos();
        clock.observe(List.of(), Map.of(), view);
    }
}
