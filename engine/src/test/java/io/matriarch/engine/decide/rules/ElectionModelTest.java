package io.matriarch.engine.decide.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.engine.decide.rules.ElectionModel.Bounds;
import io.matriarch.engine.decide.rules.ElectionModel.Bug;
import io.matriarch.engine.decide.rules.ElectionModel.Event;
import io.matriarch.engine.model.Settings.SynchronousMode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the election exhaustively. {@code -Delection.extra=1} allows one more election. */
@Tag("slow")
class ElectionModelTest {
    private static final int EXTRA = Integer.getInteger("election.extra", 0);
    private static final String BOUNDS =
            "{0}, strict {1}: {2} elections, {3} commits, {4} set changes, {5} restores, {6}";

    @ParameterizedTest(name = BOUNDS)
    @CsvSource({
        "ON, false, 0, 1, 2, 1, NONE",
        "QUORUM, false, 1, 1, 0, 1, NONE",
        "OFF, false, 1, 1, 0, 1, NONE",
        "ON, true, 0, 1, 1, 0, REINIT",
        "QUORUM, true, 0, 2, 1, 0, SNAPSHOT",
        "ON, false, 0, 3, 0, 0, SNAPSHOT"
    })
    void everyReachableStateIsSafeAndLive(
            SynchronousMode mode,
            boolean strict,
            int elections,
            int commits,
            int setChanges,
            int restores,
            Event event) {
        Bounds bounds =
                new Bounds(
                        mode,
                        strict,
                        elections + EXTRA,
                        commits,
                        setChanges,
                        restores,
                        event,
                        Bug.NONE);

        int states = new ElectionModel(bounds).explore();

        System.out.println(states + " states within " + bounds);
        assertThat(states).isGreaterThan(500);
    }

    /** Each row has about 80,000 states. */
    @ParameterizedTest(name = BOUNDS)
    @CsvSource({
        "QUORUM, false, 0, 2, 2, 1, NONE",
        "ON, true, 1, 1, 0, 1, NONE",
        "QUORUM, true, 1, 0, 1, 0, NONE",
        "QUORUM, false, 0, 2, 1, 0, REINIT",
        "ON, true, 1, 0, 0, 0, REINIT",
        "QUORUM, true, 1, 1, 0, 0, SWITCHOVER"
    })
    @Tag("long")
    void soIsEveryStateWithinWiderBounds(
            SynchronousMode mode,
            boolean strict,
            int elections,
            int commits,
            int setChanges,
            int restores,
            Event event) {
        everyReachableStateIsSafeAndLive(
                mode, strict, elections, commits, setChanges, restores, event);
    }

    /** A change of the synchronous set, two elections and a restore: over a million states. */
    @Test
    @Tag("long")
    void soIsEveryStateWithAllKindsOfFaults() {
        everyReachableStateIsSafeAndLive(SynchronousMode.ON, false, 1, 1, 1, 1, Event.NONE);
    }

    @Test
    @Tag("long")
    void soIsEveryStateWithASnapshotAndTwoElections() {
        everyReachableStateIsSafeAndLive(SynchronousMode.ON, true, 1, 1, 0, 0, Event.SNAPSHOT);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "UNDERSTATED_WAL, QUORUM, 0, 0, NONE, an acknowledged commit is lost",
        "UNDERSTATED_WAL, OFF, 0, 0, NONE, the winner lacks WAL that a responding member has",
        "TERMS_NOT_KEPT, ON, 0, 1, NONE, an acknowledged commit is lost",
        "NO_HISTORY, OFF, 2, 0, NONE, a member on an abandoned branch wins",
        "NO_FLOOR, ON, 0, 0, SNAPSHOT, an acknowledged commit is lost",
        "NO_IDS, ON, 0, 0, REINIT, an acknowledged commit is lost",
        "FINAL_POSITION_STAYS, ON, 1, 0, SWITCHOVER, an acknowledged commit is lost"
    })
    void findsAPlantedBug(
            Bug bug,
            SynchronousMode mode,
            int elections,
            int restores,
            Event event,
            String violation) {
        ElectionModel model =
                new ElectionModel(new Bounds(mode, false, elections, 1, 0, restores, event, bug));

        assertThatThrownBy(model::explore)
                .isInstanceOf(ElectionModel.Violation.class)
                .hasMessageStartingWith(violation);
    }
}
