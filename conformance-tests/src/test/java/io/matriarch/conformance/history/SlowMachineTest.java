package io.matriarch.conformance.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlowMachineTest {
    private static final long MILLI = 1_000_000;

    /** The stalls begin 100 ms apart, in a test of 2 s. */
    @ParameterizedTest
    @CsvSource({
        "0, 0, ^$",
        "20, 40, ^$",
        "20, 60, '60% of the time .* up to 60 ms at once'",
        "1, 300, '15% of the time .* up to 300 ms at once'"
    })
    void isNamedAfterManyShortStallsOrALongOne(int count, long millis, String note) {
        List<Stall> stalls =
                LongStream.range(0, count)
                        .mapToObj(n -> new Stall(100 * n * MILLI, (100 * n + millis) * MILLI))
                        .toList();

        assertThat(SlowMachine.note(stalls, 0, 2000 * MILLI)).containsPattern(note);
        assertThat(SlowMachine.note(stalls, 2000 * MILLI, 4000 * MILLI))
                .as("a later test")
                .isEmpty();
    }
}
