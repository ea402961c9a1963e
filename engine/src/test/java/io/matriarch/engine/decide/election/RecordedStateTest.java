package io.matriarch.engine.decide.election;

import static io.matriarch.engine.model.SampleTerms.branch;
import static io.matriarch.engine.model.SampleTerms.sync;
import static io.matriarch.engine.model.SampleTerms.term;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.Floor;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.SampleTerms;
import io.matriarch.engine.model.SyncState;
import io.matriarch.engine.model.Term;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class RecordedStateTest {
    @Test
    void aFloorOnALaterTimelineRecordsThatPromotion() {
        Branch second = SampleTerms.branch(2, 1, 1000);
        Floor floor =
                new Floor(
                        SampleTerms.SYSTEM_ID,
                        2,
                        SampleTerms.wal(second, 1100),
                        Lsn.ZERO,
                        Map.of(),
                        Optional.empty());
        RecordedState recorded =
                new RecordedState(
                        Optional.of(SampleTerms.term(2, "b")),
                        Optional.empty(),
                        SyncState.NONE,
                        Set.of(),
                        Optional.of(floor),
                        true);

        assertThat(recorded.branch()).contains(second);
        assertThat(recorded.highestTimeline()).isEqualTo(2);
    }

    private static final Branch SECOND = branch(2, 1, 100);
    private static final Branch THIRD = branch(3, 1, 100, 2, 200);
    private static final Branch OTHER_SECOND = branch(2, 1, 90);
    private static final SyncState IN_TERM = sync("b", 0, "c");
    private static final SyncState IN_DCS = sync("a", 0, "b");
    private static final Term TERM = term(5, "b", THIRD, IN_TERM);

    private static RecordedState recorded(Term term, Branch history, SyncState key) {
        return new RecordedState(
                Optional.ofNullable(term),
                Optional.ofNullable(history),
                key,
                Set.of(),
                Optional.empty(),
                true);
    }

    static Stream<Arguments> states() {
        Term older = term(4, "b", SECOND, IN_TERM);
        return Stream.of(
                arguments(
                        "no term", recorded(null, SECOND, IN_DCS), SECOND, List.of(IN_DCS), false),
                arguments(
                        "both agree",
                        recorded(TERM, THIRD, IN_TERM),
                        THIRD,
                        List.of(IN_TERM),
                        false),
                arguments(
                        "only the sets differ",
                        recorded(TERM, THIRD, IN_DCS),
                        THIRD,
                        List.of(IN_DCS, IN_TERM),
                        false),
                arguments(
                        "the DCS was restored",
                        recorded(TERM, SECOND, IN_DCS),
                        THIRD,
                        List.of(IN_TERM),
                        true),
                arguments(
                        "the DCS was emptied",
                        recorded(TERM, null, SyncState.NONE),
                        THIRD,
                        List.of(IN_TERM),
                        true),
                arguments(
                        "the DCS has no history",
                        recorded(TERM, null, IN_DCS),
                        THIRD,
                        List.of(IN_DCS, IN_TERM),
                        true),
                arguments(
                        "the term is older",
                        recorded(older, THIRD, IN_DCS),
                        THIRD,
                        List.of(IN_DCS),
                        false),
                arguments(
                        "the DCS has another timeline 2",
                        recorded(older, OTHER_SECOND, IN_DCS),
                        OTHER_SECOND,
                        List.of(IN_DCS),
                        false));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("states")
    void aSourceIsIgnoredOnlyIfItsHistoryIsOlder(
            String description,
            RecordedState state,
            Branch branch,
            List<SyncState> sets,
            boolean dcsBehind) {
        assertThat(state.branch()).contains(branch);
        assertThat(state.highestTimeline()).isEqualTo(branch.timeline());
        assertThat(state.syncSets()).isEqualTo(sets);
        assertThat(state.isDcsBehind()).isEqualTo(dcsBehind);
    }

    @Test
    void theFailsafeKeyOfARestoredDcsIsIgnored() {
        Optional<Term> term = Optional.of(TERM);

        assertThat(
                        new RecordedState(
                                        term,
                                        Optional.of(THIRD),
                                        IN_TERM,
                                        Set.of("b"),
                                        Optional.empty(),
                                        true)
                                .isInFailsafeSet("a"))
                .isFalse();
        assertThat(
                        new RecordedState(
                                        term,
                                        Optional.of(SECOND),
                                        IN_TERM,
                                        Set.of("b"),
                                        Optional.empty(),
                                        true)
                                .isInFailsafeSet("a"))
                .isTrue();
    }
}
