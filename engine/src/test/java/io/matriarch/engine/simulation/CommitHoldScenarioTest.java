package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Without strict mode, a new primary holds its commits for a healthy standby, and only for one. */
class CommitHoldScenarioTest {
    private static final String TWO =
            """
            config synchronous_mode=true
            member a
            member b start=2s
            """;

    /** Commits wait for b, which is therefore the successor. */
    private static final String THREE = TWO + "member c start=25s nofailover\n";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "switchover a b",
                "power-off a",
                "restart a",
                "crash-postgres a",
                "crash-backend a"
            })
    void aNewPrimaryWaitsForAHealthyStandby(String event) {
        assertPasses(THREE + "at 120s: " + event);
    }

    @Test
    void theCheckFindsAPromotionThatWaitsForNoStandby() {
        Simulation.Result result =
                run(THREE + "at 120s: power-off a", Meddling.promotingWithoutStandbys());

        assertThat(result.violation().map(Violation::invariant)).contains("P15");
    }

    @ParameterizedTest
    @ValueSource(strings = {"power-off a", "lose-machine a", "isolate a", "stop-daemon a"})
    void withoutAnotherStandbyCommitsDoNotWait(String event) {
        assertPasses(TWO + "at 120s: " + event + "\nwhen b is primary: expect-commit 0.5s");
    }

    @Test
    void aStandbyThatIsLostWithThePrimaryHoldsNoCommit() {
        assertPasses(
                THREE
                        + "at 120s: power-off c\nafter 0s: stop-daemon a\nwhen b is primary: expect-commit 0.5s");
    }

    @Test
    void theHoldEndsIfTheStandbyDoesNotConnect() {
        assertPasses(
                THREE
                        + "at 119s: remove-wal c\nafter 1s: power-off a\nwhen b is primary: expect-commit 5.5s");
    }

    @Test
    void aDcsOutageDoesNotProlongTheHold() {
        assertPasses(
                THREE
                        + "at 120s: power-off a\nwhen b is primary: cut-dcs-link b for 8s\nafter 0s: expect-commit 3s");
    }

    private static void assertPasses(String steps) {
        Simulation.Result result = run(steps, Cluster.Wrapping.NONE);

        assertThat(result.violation()).as(() -> String.join("\n", result.trace())).isEmpty();
    }

    private static Simulation.Result run(String steps, Cluster.Wrapping bug) {
        Quiet.engine();
        return Simulation.of(
                        ScenarioParser.parse("hold", steps + "\nafter 60s: end-faults\n"), 80, bug)
                .run();
    }
}
