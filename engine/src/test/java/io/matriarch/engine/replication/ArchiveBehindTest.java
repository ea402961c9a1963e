package io.matriarch.engine.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.ArchiveProgress;
import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.WalPosition;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whether the slot of a standby outlasts a daemon that stops in maintenance mode. */
class ArchiveBehindTest {
    private static final WalSegments WAL = new WalSegments(Branch.FIRST, 1 << 24);

    @ParameterizedTest
    @CsvSource({
        // The leader's timeline, the published segment, the seconds that it has waited
        "1, 100,    0, false",
        "1,  84,   60, false",
        "1,  83,    0, true",
        "1,  99,   61, true",
        "0,  50, 3600, false",
        "1,    , 3600, false"
    })
    void onlyAnOverdueProgressOfThePresentPrimaryCounts(
            int leader, Long published, int seconds, boolean behind) {
        Optional<ArchiveProgress> progress =
                Optional.ofNullable(published)
                        .map(number -> new WalPosition(WAL.branch(), WAL.start(number)))
                        .map(position -> new ArchiveProgress("1", position, Optional.empty()));
        ArchiveFacts facts =
                new ArchiveFacts(
                        "1",
                        WAL,
                        100,
                        new ArchiveFacts.Standby(leader),
                        progress,
                        0,
                        1000,
                        new ArchiveFacts.Segments(Set.of(), Set.of(), Set.of(), Set.of()));

        assertThat(
                        ArchivePlanner.isBehind(
                                facts, ArchivePlanner.plan(facts), Duration.ofSeconds(seconds)))
                .isEqualTo(behind);
    }
}
