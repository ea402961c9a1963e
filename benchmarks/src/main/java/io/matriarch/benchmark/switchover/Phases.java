package io.matriarch.benchmark.switchover;

import io.matriarch.lab.LabException;
import java.time.Duration;
import java.time.LocalDateTime;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The phases of a switchover in milliseconds. They come from PostgreSQL's log, so they mean the
 * same for every product.
 *
 * @param shutdown from the shutdown request until the old primary has exited
 * @param handover from then until the standby receives the promotion request
 * @param promotion from then until the new primary is open
 */
record Phases(long shutdown, long handover, long promotion) {
    /**
     * @param log what all members have logged during the switchover
     */
    static Phases of(String log) throws LabException {
        LocalDateTime requested = time(log, "received fast shutdown request");
        LocalDateTime stopped = time(log, "database system is shut down");
        LocalDateTime promoting = time(log, "received promote request");
        LocalDateTime open = time(log, "database system is ready to accept connections");
        return new Phases(
                Duration.between(requested, stopped).toMillis(),
                Duration.between(stopped, promoting).toMillis(),
                Duration.between(promoting, open).toMillis());
    }

    /** The earliest time: the former primary may be stopped again while it becomes a standby. */
    private static LocalDateTime time(String log, String message) throws LabException {
        Matcher lines =
                Pattern.compile("(?m)^(\\S+) (\\S+) \\S+ \\[\\d+] LOG: +" + message).matcher(log);
        return lines.results()
                .map(line -> LocalDateTime.parse(line.group(1) + "T" + line.group(2)))
                .min(LocalDateTime::compareTo)
                .orElseThrow(() -> new LabException("no server has logged \"" + message + "\""));
    }
}
