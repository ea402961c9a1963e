package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The first few seeds. {@code -Dsimulation.seeds=N -Dsimulation.first=S} chooses others. */
class SimulationTest {
    static final long SEEDS = 5;

    @Test
    void noSeedViolatesAnInvariant() {
        long first = Long.getLong("simulation.first", 1);
        long seeds = Long.getLong("simulation.seeds", SEEDS);

        assertThat(new SeedRunner(Cluster.Wrapping.NONE, 60, System.out).run(first, seeds))
                .isEmpty();
    }
}
