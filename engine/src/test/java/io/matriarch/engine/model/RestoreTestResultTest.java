package io.matriarch.engine.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** All times in the table are hours. */
class RestoreTestResultTest {
    private static final Instant NOW = Instant.parse("2026-03-01T00:00:00Z");

    private static Instant ago(int hours) {
        return NOW.minus(Duration.ofHours(hours));
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            textBlock =
                    """
            interval, lastTest, failures, newestBackup, due
            168,      167,      0,        1,            false
            168,      168,      0,        200,          true
            168,      -1,       0,        1,            false
            168,      -999,     0,        1,            true
            168,      0,        1,        50,           true
            168,      2,        3,        50,           false
            168,      3,        3,        50,           true
            168,      2,        3,        1,            true
            168,      23,       99,       50,           false
            168,      24,       99,       50,           true
            6,        6,        99,       50,           true
            """)
    void aTestIsDueAfterTheIntervalOrSoonerAfterAFailure(
            int interval, int lastTest, int failures, int newestBackup, boolean due) {
        RestoreTestResult result =
                RestoreTestResult.in(Map.of()).after(ago(lastTest), Optional.empty());
        for (int i = 0; i < failures; i++) {
            result = result.after(ago(lastTest), Optional.of("damaged"));
        }
        RestoreTestResult stored =
                RestoreTestResult.in(Map.of(RestoreTestResult.KEY, result.toJson()));
        assertThat(stored.isDue(Duration.ofHours(interval), NOW, Optional.of(ago(newestBackup))))
                .isEqualTo(due);
    }

    @Test
    void theFirstTestIsDueAndSoIsOneThatFailedUnderAnEarlierRelease() {
        for (Map<String, ?> stored :
                List.of(
                        Map.<String, Object>of(),
                        Map.of("last_success", NOW.toEpochMilli(), "error", "damaged"))) {
            assertThat(
                            RestoreTestResult.in(Map.of(RestoreTestResult.KEY, stored))
                                    .isDue(Duration.ofDays(7), NOW, Optional.of(ago(1))))
                    .isTrue();
        }
    }
}
