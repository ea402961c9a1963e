package io.matriarch.engine.restore;

import io.matriarch.engine.codec.Fields;
import io.matriarch.engine.codec.IsoTime;
import io.matriarch.engine.model.Lsn;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Where recovery stops.
 *
 * @param value a time in ISO 8601 with its offset, a name, an LSN or a transaction ID
 * @param exclusive recovery stops just before the target
 * @param backup the operator's choice of a backup
 * @param timeline the operator's choice of a timeline
 */
public record RestoreTarget(
        Kind kind,
        String value,
        boolean exclusive,
        Optional<String> backup,
        Optional<Integer> timeline) {
    private static final int MAX_NAME_BYTES = 63;

    /** All but END are named as in PostgreSQL's {@code recovery_target_*}. */
    public enum Kind {
        TIME,
        NAME,
        LSN,
        XID,
        END;

        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * @throws IllegalArgumentException with a message for the operator
     */
    public RestoreTarget {
        switch (kind) {
            case TIME ->
                    require(
                            IsoTime.parse(value).isPresent(),
                            "the time must have a date and a zone");
            case NAME ->
                    require(
                            value.matches("\\P{Cntrl}+")
                                    && value.getBytes(StandardCharsets.UTF_8).length
                                            <= MAX_NAME_BYTES,
                            "the name of a restore point must have 1 to 63 bytes, and no control characters");
            case LSN ->
                    require(
                            value.matches("\\p{XDigit}{1,8}/\\p{XDigit}{1,8}"),
                            "an LSN must look like 0/3000060");
            // PostgreSQL would read a leading zero as octal.
            case XID ->
                    require(
                            value.matches("[1-9][0-9]{0,17}"),
                            "a transaction ID must be a positive number without leading zeros");
            case END -> require(value.isEmpty(), "the end of the archive takes no value");
        }
        require(
                !exclusive || kind != Kind.NAME && kind != Kind.END,
                "--exclusive needs a time, an LSN or a transaction ID");
        require(
                backup.stream().allMatch(name -> name.matches("\\w[\\w.:+-]{0,127}")),
                "the name of a backup may contain only letters, digits and _.:+-");
        require(
                timeline.stream().allMatch(number -> number > 0),
                "a timeline must be a positive number");
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }

    public static RestoreTarget of(Kind kind, String value) {
        return new RestoreTarget(kind, value, false, Optional.empty(), Optional.empty());
    }

    /** The target just before the WAL record at this position. */
    public RestoreTarget before(Lsn position) {
        return new RestoreTarget(Kind.LSN, position.toString(), true, backup, timeline);
    }

    public Optional<OffsetDateTime> time() {
        return kind == Kind.TIME ? IsoTime.parse(value) : Optional.empty();
    }

    public Optional<Lsn> lsn() {
        return kind == Kind.LSN ? Optional.of(Lsn.parse(value)) : Optional.empty();
    }

    /** The time in the zone of the target, or else in UTC. */
    public String show(Instant time) {
        return IsoTime.text(
                time.atOffset(time().map(OffsetDateTime::getOffset).orElse(ZoneOffset.UTC)), ' ');
    }

    public String describe() {
        return (exclusive ? "just before " : "")
                + switch (kind) {
                    case TIME -> show(time().orElseThrow().toInstant());
                    case NAME -> "restore point \"" + value + "\"";
                    case LSN -> "LSN " + value;
                    case XID -> "the commit of transaction " + value;
                    case END -> "the end of the archive";
                };
    }

    public Map<String, Object> toJson() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("kind", kind.name());
        json.put("value", value);
        json.put("exclusive", exclusive);
        backup.ifPresent(name -> json.put("backup", name));
        timeline.ifPresent(number -> json.put("timeline", number));
        return json;
    }

    /**
     * @throws IllegalArgumentException if this is no target
     */
    public static RestoreTarget of(Fields json) {
        return new RestoreTarget(
                Kind.valueOf(json.required("kind")),
                json.text("value").orElse(""),
                json.truthy("exclusive"),
                json.text("backup"),
                json.number("timeline").map(Long::intValue));
    }
}
