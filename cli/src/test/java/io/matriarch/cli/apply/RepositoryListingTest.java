package io.matriarch.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A backup is written as its type and the day and time in March 2027 at which it has ended, such as
 * {@code F20T02:10}. A final {@code x} marks a deleted one, and {@code o} one from before an
 * upgrade.
 */
class RepositoryListingTest {
    private static final ZoneId ZONE = ZoneId.of("Europe/Berlin");

    static ZonedDateTime time(String text) {
        return LocalDateTime.parse("2027-03-" + text).atZone(ZONE);
    }

    private static List<String> labels(String backups) {
        return Stream.of(backups.split(" ")).filter(it -> !it.isEmpty()).toList();
    }

    /** The fields of pgBackRest 2.45 that are read. */
    static String info(String systemId, String backups) {
        StringBuilder list = new StringBuilder();
        String full = "";
        for (String label : labels(backups)) {
            boolean isFull = label.startsWith("F");
            full = isFull ? label : full;
            list.append(list.isEmpty() ? "" : ",")
                    .append(
                            """
                            {"label":"%s","type":"%s","reference":%s,"timestamp":{"stop":%d},"database":{"id":%d,"repo-key":1}}"""
                                    .formatted(
                                            label,
                                            isFull ? "full" : "diff",
                                            isFull ? "null" : "[\"" + full + "\"]",
                                            time(label.substring(1, 9)).toEpochSecond(),
                                            label.endsWith("o") ? 1 : 2));
        }
        String databases =
                """
                {"id":1,"repo-key":1,"system-id":1},{"id":2,"repo-key":1,"system-id":%s}"""
                        .formatted(systemId);
        return """
                [{"backup":[%s],"db":[%s],"repo":[{"key":1,"status":{"code":0,"message":"ok"}}]}]"""
                .formatted(list, systemId.isEmpty() ? "" : databases);
    }

    static String directories(String backups) {
        return labels(backups).stream()
                .filter(it -> !it.endsWith("x"))
                .collect(Collectors.joining("\n"));
    }

    private static RepositoryListing listing(String backups) {
        return RepositoryListing.parse(info("7726434851509842356", backups), directories(backups));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    no backup                  | ''                    | 20T12:00 | full
                    one since the hour         | F20T02:10             | 20T12:00 | none
                    just before the hour       | F19T02:10             | 20T01:59 | none
                    at the hour                | F19T02:10             | 20T02:00 | diff
                    one that ran into the hour | F20T02:01             | 20T02:05 | none
                    the sixth day              | F14T02:10 D19T02:10   | 20T02:00 | diff
                    the seventh day            | F13T02:10 D19T02:10   | 20T02:00 | full
                    a slow full backup         | F13T23:00 D19T02:10   | 20T02:00 | full
                    after an outage            | F16T02:10             | 20T15:00 | diff
                    one catch-up is enough     | F16T02:10 D20T15:01   | 20T15:05 | none
                    after a long outage        | F01T02:10             | 20T15:00 | full
                    a deleted diff             | F19T02:10 D20T02:10x  | 20T12:00 | diff
                    a deleted old backup       | F12T02:10x F20T02:10  | 20T12:00 | diff
                    a deleted full backup      | F19T02:10x D20T02:10  | 20T12:00 | full
                    after a major upgrade      | F20T02:10o            | 20T12:00 | full
                    from a wrong clock         | F19T02:10 D25T02:10   | 20T12:00 | diff
                    a day without 02:00        | F27T02:10             | 28T03:00 | diff
                    only once on that day      | F27T02:10 D28T03:05   | 28T12:00 | none
                    not early on the next day  | F27T02:10 D28T03:05   | 29T01:00 | none
                    """)
    void decidesWhichBackupIsDue(String name, String backups, String now, String due) {
        assertThat(listing(backups).due(time(now), 2, Map.of()).orElse("none")).isEqualTo(due);
    }

    @Test
    void aPromotedRestoreMakesOneFullBackupDue() {
        Map<String, String> outdated = Map.of("F20T02:10", "full");
        assertThat(listing("F20T02:10").due(time("20T12:00"), 2, outdated)).contains("full");
        assertThat(listing("F20T02:10 F20T12:01").due(time("20T12:02"), 2, outdated)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ''                                      | ''
                    F01T02:00 D02T02:00 F19T02:00           | ''
                    F01T02:00 D02T02:00 F08T02:00 F15T02:00 | F01T02:00 D02T02:00
                    F01T02:00o F08T02:00 D09T02:00          | F01T02:00o
                    """)
    void keepsTheBackupThatCoversTheRetention(String backups, String expiring) {
        Instant now = time("20T12:00").toInstant();
        assertThat(listing(backups).expiring(now, 7)).isEqualTo(labels(expiring));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    [FormatError] unable to load info file 'a':\\nline 1: \5\25x | [FormatError] unable to load info file 'a': check the encryption key
                    unable to load 'a':\\nFileOpenError: [13] Permission denied\\nHINT: x | unable to load 'a': [13] Permission denied
                    [CryptoError] unable to verify certificate                  | [CryptoError] unable to verify certificate
                    failed with 404:\\nhost: h\\n<Message>No bucket</Message>   | failed with 404: No bucket
                    """)
    void givesTheCauseOfAnUnreadableRepository(String message, String error) {
        String info = "[{\"repo\":[{\"status\":{\"code\":99,\"message\":\"" + message + "\"}}]}]";
        assertThat(RepositoryListing.parse(info, "").error()).contains(error);
    }

    /** Each letter is a backup, the oldest first: g is good, and d is damaged. */
    @ParameterizedTest
    @CsvSource({"'', false", "gg, false", "gd, true", "gdd, true", "gdg, false", "dd, false"})
    void nothingExpiresWhileAGoodBackupHasOnlyDamagedSuccessors(String kinds, boolean suspended) {
        List<RepositoryListing.Backup> backups =
                kinds.chars()
                        .mapToObj(
                                kind ->
                                        new RepositoryListing.Backup(
                                                "B",
                                                true,
                                                Instant.EPOCH,
                                                false,
                                                true,
                                                kind == 'd',
                                                1))
                        .toList();
        RepositoryListing listing =
                new RepositoryListing(Optional.empty(), Optional.of("1"), backups, false);

        assertThat(List.of(listing.backupOptions("full")).contains("--no-expire-auto"))
                .isEqualTo(suspended);
    }
}
