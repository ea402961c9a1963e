package io.matriarch.engine.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.codec.Fields;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.Lsn;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The restored data has left timeline 1 at 0/20, and ends at 0/50 on timeline 2. */
class RestoredEndTest {
    private static RestoredEnd restored(boolean laterCommitsGivenUp) {
        return new RestoredEnd(
                "7", 2, history("1@0/20"), Lsn.parse("0/50"), false, laterCommitsGivenUp);
    }

    private static List<HistoryLine> history(String text) {
        return Stream.of(text.split(" "))
                .filter(line -> !line.isEmpty())
                .map(line -> line.split("@"))
                .map(
                        it ->
                                new HistoryLine(
                                        Integer.parseInt(it[0]),
                                        Lsn.parse(it[1]),
                                        "",
                                        Optional.empty(),
                                        Optional.empty()))
                .toList();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the same timeline, 2, 1@0/20, 0/50,",
        "a failover after the end, 3, 1@0/20 2@0/60, 0/50,",
        "a failover before the end, 3, 1@0/20 2@0/40, 0/40, 0/40",
        "a former primary that was not rewound, 1, '', 0/20, 0/20",
        "another timeline with the same number, 2, 1@0/30, 0/20, 0/20",
        "a sibling, 3, 1@0/10, 0/10, 0/10",
        "no common timeline, 9, '', 0/0, 0/0"
    })
    void givesUpOnlyCommitsThatFollowTheRestoredData(
            String member, int timeline, String lines, String from, String fromIfGivenUp) {
        assertThat(restored(false).firstMissing(timeline, history(lines)))
                .contains(Lsn.parse(from));
        assertThat(restored(true).firstMissing(timeline, history(lines)))
                .isEqualTo(Optional.ofNullable(fromIfGivenUp).map(Lsn::parse));
    }

    @Test
    void survivesTheRequest() {
        String body = Json.compact(restored(true).toJson());

        assertThat(RestoredEnd.of(new Fields(Json.object(body)))).isEqualTo(restored(true));
    }
}
