package io.matriarch.postgres.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.postgres.wal.HistoryFile;
import io.matriarch.postgres.wal.WalDirectory;
import java.util.SortedSet;
import org.junit.jupiter.api.Test;

/**
 * The search in an archive that cannot be listed. Segments have one byte, and number 0 is missing.
 */
class ArchiveEndTest {
    private final SortedSet<Long> probes =
            ArchiveEnd.probes(
                    1,
                    1,
                    new WalDirectory.Timeline(3, HistoryFile.parse("1\t0/0\n2\t1/0\n")),
                    false);

    @Test
    void findsASingleSegmentAfterAGapOf64() {
        for (long gap = 1; gap <= 64; gap++) {
            assertThat(probes).contains(gap);
        }
    }

    @Test
    void findsWalThatIsAnEighthAsLongAsTheGapBeforeIt() {
        for (long gap = 65; gap < 50_000; gap++) {
            assertThat(probes.tailSet(gap).first()).isLessThanOrEqualTo(gap + gap / 8);
        }
        assertThat(probes).hasSizeLessThan(130);
    }

    @Test
    void requestsTheStartOfEachLaterTimeline() {
        assertThat(probes).contains(1L << 32).doesNotContain(0L);
    }
}
