package io.matriarch.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Clock;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TargetTimeTest {
    private static final Clock BERLIN =
            Clock.fixed(Instant.parse("2026-12-01T11:00:00Z"), ZoneId.of("Europe/Berlin"));

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
    2026-01-31 10:00:00+01 | 2026-01-31T10:00+01:00
    2026-01-31T10:00:00.123456789Z | 2026-01-31T10:00:00.123456Z
    2026-01-31 10:00:00,5 utc | 2026-01-31T10:00:00.5Z
    2026/07/01  9:05 | 2026-07-01T09:05+02:00
    2026-01-31 10:00 +0530 | 2026-01-31T10:00+05:30
    2026-10-25 02:30:00 CEST | 2026-10-25T02:30+02:00
    2026-10-25 02:30:00 CET | 2026-10-25T02:30+01:00
    5:00 America/New_York | 2026-12-01T05:00-05:00
    Yesterday 23:30 | 2026-11-30T23:30+01:00
    15 minutes ago | 2026-12-01T11:45+01:00
    2h ago | 2026-12-01T10:00+01:00
    """)
    void readsATime(String text, String expected) {
        assertThat(TargetTime.parse(text, BERLIN))
                .hasToString(OffsetDateTime.parse(expected).toString());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
    2026-10-25 02:30 | changed at that time
    2026-03-29 02:30 | changed at that time
    2026-01-31 10:00 CST | not the local time zone
    2026-01-31 10:00 UTC+1 | opposite signs
    01/02/2026 10:00 | begin with the year
    2026-01-31 | time of day
    2026-02-30 10:00 | Invalid date
    13:00 | in the future
    """)
    void refusesATime(String text, String reason) {
        assertThatThrownBy(() -> TargetTime.parse(text, BERLIN)).hasMessageContaining(reason);
    }
}
