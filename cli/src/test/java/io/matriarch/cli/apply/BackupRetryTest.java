package io.matriarch.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupRetryTest {
    private static final Instant NOW = Instant.parse("2027-03-01T00:00:00Z");

    @ParameterizedTest(name = "after {0} earlier failures, an attempt of {1} minutes waits {2}")
    @CsvSource({
        "0, 0, 0",
        "1, 0, 15",
        "2, 0, 60",
        "3, 0, 240",
        "99, 0, 240",
        "0, 120, 360",
        "0, 900, 1440"
    })
    void aFailingBackupWaitsLonger(int earlier, int attempt, int wait) {
        String text = BackupRetry.afterFailure(earlier, 7, Duration.ofMinutes(attempt), NOW).text();
        BackupRetry retry = BackupRetry.parse(text).orElseThrow();
        Instant end = NOW.plus(Duration.ofMinutes(wait));

        assertThat(retry).isEqualTo(new BackupRetry(earlier + 1, 7, end));
        assertThat(retry.waits(end.minusSeconds(1))).isTrue();
        assertThat(retry.waits(end)).isFalse();
    }

    @Test
    void neitherAWrongClockNorADamagedFileStopsTheBackups() {
        assertThat(new BackupRetry(1, 1, NOW.plus(Duration.ofDays(2))).waits(NOW)).isFalse();
        assertThat(BackupRetry.parse("3 1")).isEmpty();
    }
}
