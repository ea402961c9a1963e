package io.matriarch.postgres.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Lsn;
import io.matriarch.postgres.wal.HistoryFile;
import io.matriarch.postgres.wal.WalDirectory;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Cluster 77 runs PostgreSQL 15 on timeline 4, which a restore has forked from timeline 2. */
class BackupTest {
    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            textBlock =
                    """
            major, systemId, timeline, end,  objection
            15,    77,       4,        0/90, ''
            15,    77,       1,        0/10, ''
            15,    ,         2,        0/50, ''
            15,    77,       2,        0/51, not in the history of timeline 4
            15,    77,       3,        0/60, not in the history of timeline 4
            15,    78,       4,        0/90, from another cluster
            14,    ,         1,        0/10, from PostgreSQL 14
            """)
    void countsOnlyIfItLeadsToThePresentData(
            int major, String systemId, int timeline, String end, String objection)
            throws IOException {
        WalDirectory.Timeline branch =
                new WalDirectory.Timeline(
                        4, HistoryFile.parse("1\t0/20\tfailover\n2\t0/50\trestore\n"));
        Backup backup =
                new Backup(
                        "B",
                        Instant.EPOCH,
                        major,
                        Optional.ofNullable(systemId),
                        timeline,
                        Lsn.parse(end),
                        0,
                        Map.of(),
                        Optional.empty());

        Optional<String> found = backup.objection(15, "77", branch);

        assertThat(found.isEmpty()).isEqualTo(objection.isEmpty());
        assertThat(found.orElse("")).contains(objection);
    }
}
