package io.matriarch.postgres.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.ClusterStatus;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.OwnTimelines;
import io.matriarch.engine.model.Placement;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.SyncState;
import io.matriarch.engine.model.Tags;
import io.matriarch.engine.model.Term;
import io.matriarch.postgres.wal.HistoryFile;
import io.matriarch.spi.Snapshot;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In the tables, {@code 1@A 3@B} is a history in which timeline 1 ends at 0/A and 3 at 0/B. */
class OwnTimelinesTest {
    private static final String SYSTEM = "7000000000000000001";
    private static final String OTHER_SYSTEM = "7000000000000000002";

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # case                         | local | recorded    | archived | lines | accepted
                    nothing is recorded            | 1 | 1 | ''          | 2 | 1@A     | false
                    the recorded promotion         | 1 | 2 | 1@A         | 2 | 1@A     | true
                    its number with another start  | 1 | 2 | 1@A         | 2 | 1@B     | false
                    a child of the recorded one    | 1 | 2 | 1@A         | 3 | 1@A 2@B | false
                    a skipped number               | 1 | 3 | 1@A 2@A     | 2 | 1@A     | false
                    past a skipped number          | 1 | 3 | 1@A 2@A     | 3 | 1@A     | true
                    an ancestor                    | 1 | 4 | 1@A 3@B     | 3 | 1@A     | true
                    a placeholder                  | 1 | 2 | 1@A         | 2 | ''      | false
                    the end of a truncated history | 1 | 9 | 8@B         | 9 | 1@A 8@B | true
                    a start that was truncated     | 1 | 9 | 8@B         | 8 | 1@A     | false
                    a number without any history   | 1 | 2 | ''          | 2 | 1@A     | false
                    the adopted local timeline     | 5 | 1 | ''          | 5 | 4@A     | true
                    """)
    void acceptsOnlyRecordedTimelines(
            String name,
            int local,
            int recorded,
            String history,
            int archived,
            String lines,
            boolean accepted) {
        OwnTimelines own = new OwnTimelines(local, Lsn.ZERO, Branch.of(recorded, lines(history)));

        assertThat(own.accepts(archived, lines(lines))).isEqualTo(accepted);
    }

    @Test
    void listsTheTimelinesFromTheRecordedOneDownToTheLocalOne() {
        Branch recorded = Branch.of(6, lines("1@A 2@B 3@C 5@D"));

        assertThat(new OwnTimelines(3, Lsn.ZERO, recorded).newestFirst()).containsExactly(6, 5, 3);
        assertThat(new OwnTimelines(1, Lsn.ZERO, Branch.FIRST).newestFirst()).isEmpty();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # case                       | saved term | leader's term | /history | leader's timeline | result
                    nothing                      |   |   |         | 0 | 1
                    only the saved term          | 2 |   |         | 0 | 2
                    a newer published term       | 2 | 3 | 1@A     | 3 | 3
                    a restored DCS               | 4 | 2 | 1@A     | 2 | 4
                    a promotion after the term   | 2 |   | 1@A 2@B | 0 | 3
                    Patroni has skipped a number |   |   | 1@A     | 3 | 3
                    a number that no term has    |   | 2 | 1@A     | 3 | 2
                    """)
    void takesTheLastRecordedPromotion(
            String name, Integer saved, Integer published, String history, int leader, int result) {
        ClusterView view =
                view(
                        SYSTEM,
                        leader(leader, Optional.ofNullable(published).map(it -> term(SYSTEM, it))),
                        Optional.ofNullable(history).map(OwnTimelinesTest::lines));
        Optional<Term> term = Optional.ofNullable(saved).map(it -> term(SYSTEM, it));

        assertThat(
                        OwnTimelines.of(1, Lsn.ZERO, SYSTEM, Optional.of(view), term)
                                .recorded()
                                .timeline())
                .isEqualTo(result);
    }

    @Test
    void aMemberWithACheckpointAfterTheSwitchpointGetsNoLaterHistory() {
        Branch recorded = Branch.of(3, lines("1@A 2@C"));

        assertThat(new OwnTimelines(2, Lsn.parse("0/B"), recorded).newestFirst())
                .containsExactly(3, 2);
        assertThat(new OwnTimelines(2, Lsn.parse("0/C"), recorded).newestFirst())
                .containsExactly(2);
    }

    @Test
    void ignoresTheRecordsOfAnotherSystem() {
        Optional<Term> term = Optional.of(term(OTHER_SYSTEM, 2));
        ClusterView view = view(OTHER_SYSTEM, leader(2, term), Optional.of(lines("1@A")));

        assertThat(OwnTimelines.of(1, Lsn.ZERO, SYSTEM, Optional.of(view), term).recorded())
                .isEqualTo(Branch.FIRST);
    }

    private static List<HistoryLine> lines(String history) {
        return HistoryFile.parse(history.replace("@", "\t0/").replace(' ', '\n'));
    }

    private static Term term(String systemId, int timeline) {
        return new Term(
                systemId,
                timeline,
                0,
                "leader",
                new Term.Timelines(
                        Branch.of(timeline, lines("1@A")),
                        timeline,
                        Optional.empty(),
                        Optional.empty()),
                SyncState.NONE,
                new TreeSet<>(),
                new TreeMap<>(),
                Optional.empty(),
                Duration.ZERO,
                Optional.empty(),
                Set.of());
    }

    /** A leader without a term runs Patroni, and has no ID. */
    private static Member leader(int timeline, Optional<Term> term) {
        return new Member(
                "leader",
                Optional.empty(),
                Optional.empty(),
                "running",
                Optional.of(Role.PRIMARY),
                Optional.empty(),
                Tags.NONE,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                timeline,
                true,
                Map.of(),
                Optional.empty(),
                false,
                Optional.empty(),
                term.map(any -> "id"),
                term,
                Placement.NONE,
                Optional.empty());
    }

    private static ClusterView view(
            String systemId, Member leader, Optional<List<HistoryLine>> history) {
        return new ClusterView(
                Optional.of(systemId),
                Optional.empty(),
                Optional.empty(),
                Optional.of(leader.name()),
                new TreeMap<>(Map.of(leader.name(), leader)),
                Optional.empty(),
                Optional.empty(),
                SyncState.NONE,
                Optional.empty(),
                history,
                new ClusterStatus(Lsn.ZERO, Map.of(), List.of()),
                Map.of(),
                Snapshot.empty(0));
    }
}
