package io.matriarch.engine.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The output and the exit status of {@code ./test simulation}. */
class SimulationRunTest {
    private static final String PASSES = "member a\nmember b start=2s\nat 20s: end-faults\n";

    /** No daemon starts in time, which violates P1 with any engine. */
    private static final String FAILS = "member a start=100s\nat 120s: end-faults\n";

    private final ByteArrayOutputStream output = new ByteArrayOutputStream();

    @TempDir private Path directory;

    @Test
    void theLastLineCountsSeedsAndViolations() {
        assertThat(run("--seeds", "1", "--first", "2", "--trace", "5")).isZero();
        assertThat(output()).endsWith("seeds 1, violations 0\n");
    }

    @Test
    void aScenarioMustViolateNoCheck() throws IOException {
        assertThat(replay(PASSES)).isZero();
        assertThat(replay(FAILS)).isOne();
        assertThat(output()).contains("the scenario violates P1");
    }

    @Test
    void aScenarioNeedsTheOperatorExactlyIfItSaysSo() throws IOException {
        String needsHelp =
                "member a\nmember b start=2s nofailover\nat 20s: lose-machine a\nat 21s: end-faults\n";
        assertThat(replay("ends-with NOFAILOVER\n" + needsHelp)).isZero();
        assertThat(replay("ends-with NOFAILOVER\n" + PASSES)).isOne();
        assertThat(replay(needsHelp)).isOne();
        assertThat(output()).contains("expects [NOFAILOVER]", "expects []");
    }

    @Test
    void aMalformedOrMissingFileIsBadInput() throws IOException {
        assertThat(replay("member a\nat noon: pause\n")).isEqualTo(2);
        assertThat(run("--scenario", directory.resolve("missing").toString())).isEqualTo(2);
        assertThat(output()).contains("test.scenario:2: expected seconds", "no such file");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "--seeds",
                "--seeds 0",
                "--seeds many",
                "--seeds 1 --seeds 2",
                "--seeds 1 --trace 0",
                "--seeds 1 --fast yes",
                "--seeds 1 --scenario file",
                "--scenario file --first 1"
            })
    void badArgumentsPrintTheUsage(String arguments) {
        assertThat(run(ScenarioText.words(arguments).toArray(String[]::new))).isEqualTo(2);
        assertThat(output()).contains("usage: ./test simulation");
    }

    private int replay(String text) throws IOException {
        Path file = Files.writeString(directory.resolve("test.scenario"), text);
        return run("--scenario", file.toString());
    }

    private int run(String... args) {
        PrintStream out = new PrintStream(output, true, UTF_8);
        return SimulationRun.execute(out, out, args);
    }

    private String output() {
        return output.toString(UTF_8);
    }
}
