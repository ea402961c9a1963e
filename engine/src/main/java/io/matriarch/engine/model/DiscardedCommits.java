package io.matriarch.engine.model;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The commits that a member had past the fork from the leader's timeline, as it found them before a
 * rewind or a reinitialization.
 *
 * @param at when they were counted
 * @param timeline the member's last timeline
 * @param first the time of the earliest commit
 * @param tables what the transactions changed, most often changed first
 * @param named whether the tables were looked up; until then they are given by their file numbers
 * @param incomplete why there may be more commits than {@code count}
 * @param directory holds this record, and the kept WAL in {@code pg_wal}
 * @param notKept why some or all WAL files are missing there
 */
public record DiscardedCommits(
        Instant at,
        int timeline,
        Lsn fork,
        long count,
        Optional<Instant> first,
        Optional<Instant> last,
        List<String> tables,
        boolean named,
        Optional<String> incomplete,
        String directory,
        int keptFiles,
        Optional<String> notKept) {
    /** How long the directory is kept. */
    public static final Duration RETENTION = Duration.ofDays(7);

    /** The operator creates this file in the directory to end the warning. */
    public static final String REVIEWED = "reviewed";

    private static final int TABLES_SHOWN = 10;

    public DiscardedCommits {
        tables = List.copyOf(tables);
    }

    public DiscardedCommits withNames(List<String> names) {
        return new DiscardedCommits(
                at,
                timeline,
                fork,
                count,
                first,
                last,
                names,
                true,
                incomplete,
                directory,
                keptFiles,
                notKept);
    }

    /** A phrase such as "at least 3 committed transactions". */
    public String amount() {
        String number =
                count == 0
                        ? "an unknown number of"
                        : (incomplete.isPresent() ? "at least " : "") + count;
        return number + (count == 1 ? " committed transaction" : " committed transactions");
    }

    /** The times and the tables, as one line each. */
    public List<String> details() {
        List<String> lines = new ArrayList<>();
        if (first.isPresent() && last.isPresent()) {
            lines.add("committed from " + text(first.get()) + " to " + text(last.get()));
        }
        incomplete.ifPresent(reason -> lines.add("the count is incomplete: " + reason));
        if (!tables.isEmpty()) {
            String shown = String.join(", ", tables.stream().limit(TABLES_SHOWN).toList());
            // A table name can contain escape sequences for a terminal.
            lines.add(
                    "tables: "
                            + shown.replaceAll("\\p{Cc}", " ")
                            + (tables.size() > TABLES_SHOWN ? " and more" : ""));
        }
        return lines;
    }

    /** Where the WAL is, or why it is missing. */
    public String walLocation() {
        String wal = "the WAL of timeline " + timeline + " from " + fork;
        return keptFiles == 0
                ? "could not keep " + wal + notKept.map(reason -> ": " + reason).orElse("")
                : "%s is kept in %s/pg_wal for %s days%s"
                        .formatted(
                                wal,
                                directory,
                                RETENTION.toDays(),
                                notKept.map(reason -> ", but only in part: " + reason).orElse(""));
    }

    /** All facts, as one line each. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add("found " + amount() + " that the leader does not have");
        lines.addAll(details());
        lines.add(walLocation());
        return lines;
    }

    private static String text(Instant time) {
        return DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSS 'UTC'", Locale.ROOT)
                .format(time.atOffset(ZoneOffset.UTC));
    }
}
