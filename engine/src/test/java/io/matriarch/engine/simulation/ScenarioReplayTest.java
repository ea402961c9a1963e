package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A scenario reproduces its seed, and keeps its meaning when the engine changes. */
@Tag("slow")
class ScenarioReplayTest {
    private static final int ALL_LINES = Integer.MAX_VALUE;
    private static final String THREE_MEMBERS =
            "member a\nmember b start=2s\nmember c start=2s nofailover\n";

    @BeforeAll
    static void silenceTheEngine() {
        Quiet.engine();
    }

    /** These seeds have failsafe mode, a standby cluster and Patroni members. */
    @ParameterizedTest
    @ValueSource(longs = {3, 7, 14})
    void thePrintedScenarioOfASeedGivesTheSameRun(long seed) {
        Simulation.Result original = Simulation.run(seed, ALL_LINES);
        Scenario parsed = ScenarioParser.parse("printed", original.scenario().text());
        Simulation.Result replay = Simulation.of(parsed, ALL_LINES, Cluster.Wrapping.NONE).run();

        assertThat(parsed).isEqualTo(original.scenario());
        assertThat(parsed.steps()).hasSizeGreaterThan(3);
        assertThat(replay.trace()).isEqualTo(original.trace());
        assertThat(replay.events()).isEqualTo(original.events());
    }

    @Test
    void oneMoreDcsReadPerCycleChangesTheRunButNoFault() {
        Simulation.Result original = Simulation.run(2, ALL_LINES);
        Simulation.Result changed =
                Simulation.of(original.scenario(), ALL_LINES, new ExtraDcsRead()).run();

        assertThat(changed.trace()).isNotEqualTo(original.trace());
        assertThat(faults(changed)).hasSizeGreaterThan(5).isEqualTo(faults(original));
    }

    @Test
    void drawingFromOneNoiseStreamDoesNotChangeAnother() {
        World quiet = new World(1, 1);
        World busy = new World(1, 1);
        long other = busy.noise("b", "start").millis(0, 1_000);
        busy.noise("a", "query").millis(0, 1_000);

        assertThat(busy.noise("a", "start").millis(0, 1_000))
                .isEqualTo(quiet.noise("a", "start").millis(0, 1_000))
                .isNotEqualTo(other);
    }

    @Test
    void stepsBeginAndEndAtTheirTimes() {
        Simulation.Result result =
                play(
                        """
                        at 20s: power-off primary for 5s
                        after 1.5s: kill-daemon a
                        after 10s: end-faults
                        """);

        assertThat(result.violation()).isEmpty();
        assertThat(faults(result))
                .map(String::strip)
                .startsWith(
                        "20.000  ##  step: power-off a for 5s",
                        "21.500  ##  step: kill-daemon a",
                        "25.000  ##  end of: power-off a for 5s");
    }

    @Test
    void aStepWaitsUntilItsMemberIsInTheState() {
        List<String> trace =
                play("at 20s: lose-machine a\nwhen b is primary: pause\nafter 1s: end-faults")
                        .trace();
        String promotion =
                trace.stream()
                        .filter(line -> line.contains("b  promoted to"))
                        .findFirst()
                        .orElseThrow();

        assertThat(trace)
                .contains(promotion.substring(0, promotion.indexOf('b')) + "##  step: pause");
    }

    @ParameterizedTest
    @ValueSource(strings = {"when c is primary: pause", "at 0s: power-off primary"})
    void aStepThatCannotBeExecutedFailsTheRun(String step) {
        assertThat(play(step + "\nafter 1s: end-faults").violation().map(Violation::invariant))
                .contains(ScenarioPlayer.NOT_PLAYABLE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "expect-primary b 5s",
                "expect-commit 5s",
                "expect-downtime-below 5s",
                "expect-leader a"
            })
    void anExpectationThatIsNotMetFailsTheRun(String step) {
        String steps = "at 20s: power-off a\nafter 0s: " + step + "\nafter 60s: end-faults";

        assertThat(play(steps).violation().map(Violation::invariant)).contains("P10");
    }

    @Test
    void aClusterThatNeverGetsItsFirstPrimaryFailsTheRun() {
        assertThat(
                        play("at 0s: stop-dcs\nat 300s: end-faults")
                                .violation()
                                .map(Violation::invariant))
                .contains("P5");
    }

    private static Simulation.Result play(String steps) {
        Scenario scenario = ScenarioParser.parse("test", THREE_MEMBERS + steps);
        return Simulation.of(scenario, ALL_LINES, Cluster.Wrapping.NONE).run();
    }

    /** The beginning and the end of each fault, with its time and target. */
    private static List<String> faults(Simulation.Result result) {
        return result.trace().stream()
                .filter(line -> line.contains("##  step: ") || line.contains("##  end of: "))
                .toList();
    }
}
