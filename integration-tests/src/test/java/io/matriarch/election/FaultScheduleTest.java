package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.FaultSchedule.Fault;
import io.matriarch.election.FaultSchedule.Kind;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class FaultScheduleTest {
    private static final Duration EIGHT_MINUTES = Duration.ofMinutes(8);

    @Test
    void theSeedDeterminesTheSchedule() {
        List<Fault> faults = FaultSchedule.random(1, EIGHT_MINUTES).faults();

        assertThat(FaultSchedule.random(1, EIGHT_MINUTES).faults()).isEqualTo(faults);
        assertThat(FaultSchedule.random(2, EIGHT_MINUTES).faults()).isNotEqualTo(faults);
    }

    @Test
    void faultsOfEveryKindBeginWhileAnotherFaultLasts() {
        List<Fault> faults = FaultSchedule.random(1, Duration.ofHours(1)).faults();

        assertThat(faults)
                .filteredOn(
                        fault ->
                                faults.stream()
                                        .anyMatch(
                                                other ->
                                                        other.start() < fault.start()
                                                                && fault.start() < other.end()))
                .map(Fault::kind)
                .contains(Kind.values());
    }

    @Test
    void threeMinutesContainEveryKindOfFault() {
        for (long seed = 0; seed < 1000; seed++) {
            assertThat(FaultSchedule.random(seed, Duration.ofMinutes(3)).faults())
                    .as("seed %d", seed)
                    .map(Fault::kind)
                    .contains(Kind.values());
        }
    }
}
