package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The seeds that follow those of {@link SimulationTest}. */
@Tag("slow")
class ManySeedsTest {
    private static final long SEEDS = 25;

    @Test
    void noSeedViolatesAnInvariant() {
        SeedRunner runner = new SeedRunner(Cluster.Wrapping.NONE, 60, System.out);

        assertThat(runner.run(SimulationTest.SEEDS + 1, SEEDS)).isEmpty();
    }
}
