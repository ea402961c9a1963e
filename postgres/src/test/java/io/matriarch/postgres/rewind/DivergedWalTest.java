package io.matriarch.postgres.rewind;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.Lsn;
import io.matriarch.postgres.wal.WalDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DivergedWalTest {
    /** Each history is written as "timeline switchpoint timeline ...". */
    @ParameterizedTest
    @CsvSource({
        "1, 1,",
        "1 10 2, 1 10 2,",
        "1, 1 10 2 20 3, 10",
        "1 10 2, 1, 10",
        "1 10 2, 1 10 2 20 3, 20",
        "1 10 2, 1 15 2, 10",
        "1 10 2 20 3, 1 5 4, 5"
    })
    void findsTheFork(String local, String leader, Long fork) throws IOException {
        assertThat(DivergedWal.fork(timeline(local), timeline(leader)))
                .isEqualTo(Optional.ofNullable(fork).map(Lsn::new));
    }

    private static WalDirectory.Timeline timeline(String text) {
        int[] numbers = Arrays.stream(text.split(" ")).mapToInt(Integer::parseInt).toArray();
        List<HistoryLine> lines = new ArrayList<>();
        for (int i = 0; i + 1 < numbers.length; i += 2) {
            lines.add(
                    new HistoryLine(
                            numbers[i],
                            new Lsn(numbers[i + 1]),
                            "",
                            Optional.empty(),
                            Optional.empty()));
        }
        return new WalDirectory.Timeline(numbers[numbers.length - 1], lines);
    }
}
