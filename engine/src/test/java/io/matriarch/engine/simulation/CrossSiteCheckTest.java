package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.StandbyNames;
import java.util.List;
import org.junit.jupiter.api.Test;

class CrossSiteCheckTest {
    @Test
    void findsALeaderThatWaitsForAnExcludedSite() {
        Quiet.engine();
        Scenario scenario =
                ScenarioParser.parse(
                        "planted",
                        """
                        config synchronous_mode=true synchronous_cross_site=remote_only
                        member a site=east
                        member b start=2s site=east
                        member c start=2s site=west
                        at 60s: end-faults
                        """);
        Cluster.Wrapping bug = Meddling.awaiting(StandbyNames.all(List.of("b", "c")));

        assertThat(Simulation.of(scenario, 1, bug).run().violation().map(Violation::invariant))
                .contains("P12");
    }
}
