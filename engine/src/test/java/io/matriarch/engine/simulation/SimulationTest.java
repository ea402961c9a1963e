package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Many seeds. {@code -Dsimulation.seeds=N} and {@code -Dsimulation.first=S} choose which, {@code
 * -Dsimulation.seconds=T} those that can begin within this time.
 */
class SimulationTest {
    /** Some seconds' worth: other modules wait for them, and {@code ./test} then runs many. */
    private static final long FEW = 30;

    @Test
    void noSeedViolatesAnInvariant() {
        long first = Long.getLong("simulation.first", 1);
        long seconds = Long.getLong("simulation.seconds", 0);
        long seeds = Long.getLong("simulation.seeds", seconds > 0 ? Integer.MAX_VALUE : FEW);
        long nanos = seconds > 0 ? Duration.ofSeconds(seconds).toNanos() : Long.MAX_VALUE;
        List<Simulation.Result> found = SimulationRun.run(seeds, first, nanos, 60, System.out);

        assertThat(found.stream().map(r -> "seed " + r.seed() + ": " + r.violation().orElseThrow()))
                .isEmpty();
    }
}
