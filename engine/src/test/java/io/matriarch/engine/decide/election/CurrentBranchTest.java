package io.matriarch.engine.decide.election;

import static io.matriarch.engine.decide.election.Contenders.patroni;
import static io.matriarch.engine.decide.election.Contenders.standby;
import static io.matriarch.engine.decide.election.Contenders.stopped;
import static io.matriarch.engine.model.SampleTerms.branch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.SyncState;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class CurrentBranchTest {
    private static final Branch SECOND = branch(2, 1, 100);
    private static final Branch THIRD = branch(3, 1, 100, 2, 200);

    static Stream<Arguments> branches() {
        return Stream.of(
                arguments("no member has the recorded timeline", standby("b", 90), SECOND),
                arguments("a promotion was not recorded", standby("b", THIRD, 210), THIRD),
                arguments(
                        "a promotion left out WAL that a has",
                        standby("b", branch(3, 1, 100, 2, 120), 300),
                        SECOND),
                arguments(
                        "another timeline has the recorded number",
                        standby("b", branch(2, 1, 160), 300),
                        SECOND),
                arguments("a later timeline has no history", patroni("b", 3, 300, 300), SECOND));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("branches")
    void aNewerTimelineCountsOnlyIfItLosesNothing(
            String description, Contender other, Branch expected) {
        RecordedState recorded =
                new RecordedState(
                        Optional.empty(),
                        Optional.of(SECOND),
                        SyncState.NONE,
                        Set.of(),
                        Optional.empty(),
                        true);

        assertThat(CurrentBranch.of(recorded, List.of(standby("a", SECOND, 150), other)).branch())
                .isEqualTo(expected);
    }

    static Stream<Arguments> standings() {
        return Stream.of(
                arguments("on the branch", standby("b", SECOND, 150), true, 150),
                arguments("past the switchpoint", standby("b", 150), true, 100),
                arguments("abandoned", standby("b", branch(2, 1, 90), 150), false, 0),
                arguments("stopped", stopped("b"), false, 0),
                arguments(
                        "Patroni has only received WAL past the switchpoint",
                        patroni("b", 1, 150, 90),
                        true,
                        150),
                arguments(
                        "Patroni has replayed past the switchpoint",
                        patroni("b", 1, 150, 150),
                        true,
                        100),
                arguments("Patroni reports no timeline", patroni("b", 0, 150, 150), true, 150));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("standings")
    void positionsAreMeasuredOnTheCurrentBranch(
            String description, Contender member, boolean onBranch, int share) {
        Standing standing = new CurrentBranch(SECOND).standingOf(member);

        assertThat(standing.onBranch()).isEqualTo(onBranch);
        assertThat(standing.share()).isEqualTo(new Lsn(share));
    }
}
