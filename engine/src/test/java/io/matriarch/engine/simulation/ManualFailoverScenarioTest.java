package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The checks excuse any loss in a manual failover, so this test requires that none is excused. */
@Tag("slow")
class ManualFailoverScenarioTest {
    @Test
    void theCandidateFetchesTheCommitsThatOnlyAnotherStandbyHas() {
        Quiet.engine();
        Scenario scenario =
                ScenarioParser.parse(
                        "scenario",
                        """
                        config ttl=20 loop_wait=2 retry_timeout=5 synchronous_mode=true
                        member a
                        member b start=2s
                        member c start=20s

                        at 50s: stall-replication c for 11s
                        at 60s: power-off a for 60s
                        at 62s: failover-to c
                        at 62s: expect-primary c 40s
                        at 150s: end-faults
                        """);

        Simulation.Result result = Simulation.of(scenario, 400, Cluster.Wrapping.NONE).run();

        assertThat(scenario.mismatch(result)).isEmpty();
        assertThat(result.ending()).as(() -> String.join("\n", result.trace())).isEmpty();
    }
}
