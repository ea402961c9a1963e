package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.port.PostgresAction;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reduces the failures of an engine with a planted bug: a standby is started as a primary. */
@Tag("slow")
class ScenarioReducerTest {
    private static final Cluster.Wrapping BUG =
            Meddling.replacing(
                    action ->
                            action instanceof PostgresAction.StartStandby start
                                    ? new PostgresAction.StartPrimary(start.timeout())
                                    : action);

    @Test
    void onlyTheFaultsThatTheFailureNeedsRemain() {
        Quiet.engine();
        Scenario scenario =
                ScenarioParser.parse(
                        "test",
                        """
                        member a
                        member b start=2s
                        at 15s: back-up-dcs old
                        at 16s: slow-checkpoint a for 5s
                        at 20s: restore-dcs-keys old
                        at 50s: fail-pre-promote b for 1s
                        at 60s: crash-postgres b
                        at 60s: slow-stop a for 1s
                        at 90s: end-faults
                        """);

        Scenario reduced = ScenarioReducer.reduce(scenario, check(scenario), BUG);

        assertThat(reduced.steps())
                .map(Step::toString)
                .containsExactly("at 60s: crash-postgres b", "at 90s: end-faults");
    }

    @Test
    void aFailingSeedPrintsAScenarioThatViolatesTheSameCheck() {
        PrintStream ignored =
                new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        List<String> reports = new SeedRunner(BUG, 5, ignored).run(2, 1);

        assertThat(reports).singleElement().asString().contains("./test simulation --scenario");
        String printed = reports.get(0).split("----- (end of )?scenario\n")[1];
        Scenario reduced = ScenarioParser.parse("printed", printed);
        assertThat(reports.get(0)).startsWith("seed 2: " + check(reduced) + " at ");
        assertThat(reduced.steps())
                .hasSizeLessThan(Simulation.ofSeed(2, 1, BUG).run().scenario().steps().size());
    }

    private static String check(Scenario scenario) {
        return Simulation.of(scenario, 1, BUG).run().violation().orElseThrow().invariant();
    }
}
