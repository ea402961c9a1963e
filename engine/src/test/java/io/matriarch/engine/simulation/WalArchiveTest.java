package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Members use the simulated archive, and the checks notice if they follow a foreign timeline. */
class WalArchiveTest {
    private static final Path SCENARIOS = Path.of("src/test/resources/scenarios");

    private static final Cluster.Wrapping PLAIN_RESTORE_COMMAND =
            new Cluster.Wrapping() {
                @Override
                public PostgresPort postgres(Node node, PostgresPort port) {
                    node.server().tempo().plainRestoreCommand = true;
                    return port;
                }
            };

    @BeforeAll
    static void silenceTheEngine() {
        Quiet.engine();
    }

    /** If the floor is past the fork, the election refuses the standbys and no member leads. */
    @ParameterizedTest
    @CsvSource({
        "restore-test-forks-after-the-floor, S3",
        "restore-test-archives-its-timeline-before-a-power-loss, P10"
    })
    void aPlainRestoreCommandViolatesACheck(String name, String check) throws IOException {
        Scenario scenario = Scenario.read(SCENARIOS.resolve(name + ".scenario"));

        Simulation.Result result = Simulation.of(scenario, 1, PLAIN_RESTORE_COMMAND).run();

        assertThat(result.violation().map(Violation::invariant)).contains(check);
    }

    @Test
    void aStandbyThatCannotStreamFollowsItsOwnClusterPastAForeignTimeline() {
        String text =
                """
                wal-archive on
                member a
                member b start=2s
                member c start=2s nofailover
                at 40s: promote-restored-copy
                at 50s: partition b c for 70s
                at 50s: partition a c for 70s
                at 55s: switchover a b
                at 120s: end-faults
                """;
        Scenario scenario = ScenarioParser.parse("test", text);

        Simulation.Result result =
                Simulation.of(scenario, Integer.MAX_VALUE, Cluster.Wrapping.NONE).run();

        assertThat(result.violation()).isEmpty();
        assertThat(result.trace())
                .anyMatch(line -> line.endsWith("c  follows timeline 3 in the archive"))
                .noneMatch(line -> line.contains("follows timeline 2"));
    }
}
