package io.matriarch.engine.decide.problems;

import static io.matriarch.engine.decide.rules.Situations.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.rules.Situations;
import io.matriarch.engine.model.Problem;
import io.matriarch.engine.model.SampleTerms;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** When the stop of the last leader's PostgreSQL explains a cluster without a primary. */
class PlannedStopOfLeaderTest {
    private static final Problem NO_PRIMARY =
            new Problem(
                    "no_primary",
                    Problem.Severity.CRITICAL,
                    Optional.empty(),
                    Situations.WALL,
                    "there is no primary",
                    "",
                    "wait",
                    Optional.empty());

    private static Situations lastLeader(String state) {
        return member().knowing(SampleTerms.term(3, "b")).inState("b", state);
    }

    private static boolean isPlanned(Situations situation) {
        return PlannedChanges.NONE.next(situation.now()).explains(NO_PRIMARY, Duration.ZERO);
    }

    @Test
    void aStopIsPlannedAfterAHandoverAndInMaintenanceMode() {
        assertThat(isPlanned(lastLeader("stopped").released(3))).isTrue();
        assertThat(isPlanned(lastLeader("stopped").paused())).isTrue();
    }

    @Test
    void fencingAndACrashAreNotPlanned() {
        assertThat(isPlanned(lastLeader("stopped"))).isFalse();
        assertThat(isPlanned(lastLeader("crashed").paused())).isFalse();
    }
}
