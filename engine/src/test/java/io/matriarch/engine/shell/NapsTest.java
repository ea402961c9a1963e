package io.matriarch.engine.shell;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Settings;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** How often a synchronous primary is observed. */
class NapsTest {
    private static final Settings SETTINGS =
            DynamicConfig.settings(Map.of("synchronous_mode", true)).settings();

    private final HeldLane lane = new HeldLane();
    private final Naps naps = new Naps(lane, () -> SETTINGS, this::poll, this::cycle);
    private long position = 100;
    private int cycles;

    @Test
    void anIdlePrimaryIsObservedLessOftenUntilItWrites() {
        poll();
        assertThat(cyclesIn(30)).isEqualTo(120);
        assertThat(cyclesIn(10)).isEqualTo(10);

        position++;
        assertThat(cyclesIn(1)).isOne();
        assertThat(cyclesIn(10)).isEqualTo(40);
    }

    private void poll() {
        naps.looked();
        cycle();
    }

    private void cycle() {
        cycles++;
        naps.sleep(SETTINGS.loopWait(), Optional.of(new Lsn(position)));
    }

    private int cyclesIn(int seconds) {
        cycles = 0;
        for (int step = 0; step < 20 * seconds; step++) {
            lane.passed(Duration.ofMillis(50));
        }
        return cycles;
    }
}
