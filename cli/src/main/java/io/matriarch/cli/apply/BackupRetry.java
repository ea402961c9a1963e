package io.matriarch.cli.apply;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * When the backup timer may try again. Each attempt forces a checkpoint and reads the database from
 * its beginning, so a backup that keeps failing must wait. Pure.
 *
 * @param failures in a row
 * @param timeline of the failed attempts; a new primary may try at once
 */
record BackupRetry(int failures, long timeline, Instant notBefore) {
    private static final List<Duration> DELAYS =
            List.of(
                    Duration.ZERO,
                    Duration.ofMinutes(15),
                    Duration.ofHours(1),
                    Duration.ofHours(4));

    /** Failing backups then load the primary for at most a quarter of the time. */
    private static final int PAUSE_PER_ATTEMPT = 3;

    private static final Duration LONGEST = Duration.ofDays(1);

    /** Empty if the text is not from {@link #text}. */
    static Optional<BackupRetry> parse(String text) {
        return Optional.of(text.strip())
                .filter(it -> it.matches("\\d{1,9} \\d{1,10} \\d{1,12}"))
                .map(it -> it.split(" "))
                .map(
                        it ->
                                new BackupRetry(
                                        Integer.parseInt(it[0]),
                                        Long.parseLong(it[1]),
                                        Instant.ofEpochSecond(Long.parseLong(it[2]))));
    }

    /**
     * @param earlier the failures before this one
     */
    static BackupRetry afterFailure(int earlier, long timeline, Duration attempt, Instant now) {
        Duration delay =
                Collections.max(
                        List.of(
                                DELAYS.get(Math.min(earlier, DELAYS.size() - 1)),
                                attempt.multipliedBy(PAUSE_PER_ATTEMPT)));
        return new BackupRetry(
                earlier + 1, timeline, now.plus(Collections.min(List.of(delay, LONGEST))));
    }

    /** A clock that was set back must not stop the backups. */
    boolean waits(Instant now) {
        return now.isBefore(notBefore) && !now.plus(LONGEST).isBefore(notBefore);
    }

    String text() {
        return failures + " " + timeline + " " + notBefore.getEpochSecond() + "\n";
    }
}
