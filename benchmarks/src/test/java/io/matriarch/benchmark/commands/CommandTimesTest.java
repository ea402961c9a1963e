package io.matriarch.benchmark.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.benchmark.commands.CommandTimes.Tool;
import org.junit.jupiter.api.Test;

class CommandTimesTest {
    @Test
    void listIsComparedWithPatroniAndApplyWithTheBaseline() {
        CommandTimes times = new CommandTimes();
        for (double millis : new double[] {900, 200, 300}) {
            times.add("list", Tool.MATRIARCHCTL, millis);
        }
        times.add("list", Tool.BASELINE, 100);
        times.add("list", Tool.PATRONICTL, 600);
        times.add("apply", Tool.MATRIARCHCTL, 1200);
        assertThat(times.meetsTargets()).isTrue();

        times.add("apply", Tool.BASELINE, 2000);

        assertThat(times.meetsTargets()).isFalse();
        assertThat(times.text())
                .contains(
                        "| list | 300 (200 to 900) | 100 (100 to 100) | 600 (600 to 600) |",
                        "| apply | 1200 (1200 to 1200) | 2000 (2000 to 2000) | |",
                        "- met: list: 0.50 times the median of patronictl",
                        "- NOT MET: apply: 0.60 times the median of baseline");
    }
}
