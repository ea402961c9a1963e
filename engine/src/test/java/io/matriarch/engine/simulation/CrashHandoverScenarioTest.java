package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The crash handover in each mode, and with a fault at each of its steps. */
@Tag("slow")
class CrashHandoverScenarioTest {
    private static final String SYNCHRONOUS = "synchronous_mode=true";

    @BeforeAll
    static void silenceTheEngine() {
        Quiet.engine();
    }

    /** The leader is a. */
    static Scenario scenario(String config, String optionsOfC, String... steps) {
        String text =
                """
                config %s
                member a
                member b start=2s
                member c start=2s %s
                %s
                after 30s: end-faults
                """;
        return ScenarioParser.parse(
                "scenario", text.formatted(config, optionsOfC, String.join("\n", steps)));
    }

    private static void assertPasses(Scenario scenario) {
        Simulation.Result result = Simulation.of(scenario, 400, Cluster.Wrapping.NONE).run();

        assertThat(scenario.mismatch(result))
                .as(() -> scenario.text() + String.join("\n", result.trace()))
                .isEmpty();
    }

    static Stream<Arguments> crashes() {
        return Stream.of(
                        "",
                        SYNCHRONOUS,
                        "synchronous_mode=quorum",
                        SYNCHRONOUS + " synchronous_mode_strict=true")
                .flatMap(
                        mode ->
                                Stream.of("crash-backend", "crash-postgres")
                                        .map(crash -> Arguments.of(mode, crash)));
    }

    /**
     * The recovery takes 68 s. In the model, a promotion takes up to 1.75 s, and a status query
     * that began before the crash up to 2.9 s.
     */
    @ParameterizedTest
    @MethodSource("crashes")
    void writesResumeAtOnce(String mode, String crash) {
        assertPasses(
                scenario(
                        "crash_handover=true " + mode,
                        "nofailover",
                        "at 50s: write-history 10000",
                        "after 1s: " + crash + " a",
                        "after 0s: expect-downtime-below 6s",
                        "when a is ending-recovery: expect-primary b 3s",
                        "when b is primary: expect-commit 5s"));
    }

    @ParameterizedTest
    @CsvSource({
        "crash_handover=true, '', 100",
        "crash_handover=false, '', 1500",
        "crash_handover=true, patroni, 1500"
    })
    void theLeaderRecoversInPlace(String config, String optionsOfC, int megabytes) {
        assertPasses(
                scenario(
                        config,
                        optionsOfC,
                        "at 50s: write-history " + megabytes,
                        "after 0s: expect-leader a",
                        "after 1s: crash-backend a",
                        "after 0s: expect-primary a 11s"));
    }

    @Test
    void aStartTimeoutOfZeroLosesNoCommit() {
        assertPasses(
                scenario(
                        "crash_handover=true primary_start_timeout=0",
                        "",
                        "at 50s: stall-replication b for 6s",
                        "after 0s: stall-replication c for 6s",
                        "after 0s: expect-leader a",
                        "after 5s: crash-postgres a",
                        "after 0s: expect-primary a 11s"));
    }

    static Stream<Arguments> faultsAtEachStep() {
        List<String> faults =
                List.of(
                        "kill-daemon a for 2s",
                        "kill-daemon a for 50s",
                        "kill-daemon b for 5s",
                        "partition a b for 20s",
                        "cut-dcs-link a for 40s",
                        "stop-dcs for 12s");
        return Stream.of(HandoverStep.values())
                .flatMap(step -> faults.stream().map(fault -> Arguments.of(step, fault)));
    }

    @ParameterizedTest
    @MethodSource("faultsAtEachStep")
    void aFaultAtAnyStepKeepsAllPromises(HandoverStep step, String fault) {
        boolean ofSuccessor = step == HandoverStep.FETCHING_WAL || step == HandoverStep.HOLDING_WAL;
        for (String mode : List.of("", SYNCHRONOUS)) {
            assertPasses(
                    scenario(
                            "crash_handover=true " + mode,
                            "nofailover",
                            "at 50s: write-history 1500",
                            "after 1s: crash-backend a",
                            "when %s is %s: %s"
                                    .formatted(
                                            ofSuccessor ? "b" : "a",
                                            ClusterSetup.word(step),
                                            fault),
                            "after 30s: expect-commit 60s"));
        }
    }
}
