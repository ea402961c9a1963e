package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Replays every scenario file. */
@Tag("slow")
class ScenarioFilesTest {
    private static final int TRACE_LINES = 60;

    @BeforeAll
    static void silenceTheEngine() {
        Quiet.engine();
    }

    static List<Path> files() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("src/test/resources/scenarios"))) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("files")
    void endsAsItsFileSays(Path file) throws IOException {
        assertOutcome(file, Cluster.Wrapping.NONE);
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("files")
    void hasTheSameFaultsAndOutcomeWithOneMoreDcsReadPerCycle(Path file) throws IOException {
        ExtraDcsRead change = new ExtraDcsRead();

        assertOutcome(file, change);
        assertThat(change.reads()).isPositive();
    }

    private static void assertOutcome(Path file, Cluster.Wrapping wrapping) throws IOException {
        Scenario scenario = Scenario.read(file);
        Simulation.Result result = Simulation.of(scenario, TRACE_LINES, wrapping).run();

        assertThat(scenario.mismatch(result))
                .as(() -> file + "\n" + String.join("\n", result.trace()))
                .isEmpty();
        assertThat(faults(result.scenario()))
                .as("the faults of " + file)
                .isEqualTo(faults(scenario));
    }

    private static List<Step> faults(Scenario scenario) {
        return scenario.steps().stream().filter(step -> !step.isEnd()).toList();
    }
}
