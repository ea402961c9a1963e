package io.matriarch.engine.model;

import static io.matriarch.engine.model.SampleTerms.branch;
import static io.matriarch.engine.model.SampleTerms.wal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class BranchTest {
    /** Timeline 3 belongs to a promotion that the cluster has abandoned. */
    private static final Branch CURRENT = branch(4, 1, 100, 2, 200);

    static Stream<Arguments> shares() {
        return Stream.of(
                arguments("the same timeline", wal(CURRENT, 250), 250),
                arguments("an ancestor, before its switchpoint", wal(Branch.FIRST, 90), 90),
                arguments("an ancestor, past its switchpoint", wal(Branch.FIRST, 300), 100),
                arguments("the parent, past its switchpoint", wal(branch(2, 1, 100), 300), 200),
                arguments("the parent's number, another history", wal(branch(2, 1, 90), 150), null),
                arguments("the same number, another history", wal(branch(4, 1, 100), 250), null),
                arguments("a skipped timeline", wal(branch(3, 1, 100, 2, 150), 300), null),
                arguments("a child", wal(branch(5, 1, 100, 2, 200, 4, 300), 400), null),
                arguments("only the number is known", wal(branch(2), 150), 150));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("shares")
    void onlyWalInTheHistoryCounts(String description, WalPosition position, Integer share) {
        assertThat(CURRENT.shareOf(position)).isEqualTo(Optional.ofNullable(share).map(Lsn::new));
        assertThat(CURRENT.includes(position.branch())).isEqualTo(share != null);
    }

    @Test
    void aLongHistoryIsCutAndOlderTimelinesCountAsAncestors() {
        Branch cut =
                Branch.ofHistoryKey(
                        IntStream.rangeClosed(1, 20).mapToObj(t -> line(t, t * 100)).toList());

        assertThat(cut.timeline()).isEqualTo(21);
        assertThat(cut.switchpoints()).hasSize(16);
        assertThat(cut.shareOf(wal(branch(2, 1, 100), 150))).contains(new Lsn(150));
        assertThat(cut.tip()).isEqualTo(branch(21, 20, 2000));
    }

    @Test
    void aTimelineWithoutWalIsLeftOut() {
        assertThat(Branch.of(3, List.of(line(1, 100), line(2, 100)))).isEqualTo(branch(3, 1, 100));
    }

    @Test
    void anEmptyHistoryKeyMeansTheFirstTimeline() {
        assertThat(Branch.ofHistoryKey(List.of())).isEqualTo(Branch.FIRST);
    }

    private static HistoryLine line(int timeline, long end) {
        return new HistoryLine(timeline, new Lsn(end), "", Optional.empty(), Optional.empty());
    }
}
