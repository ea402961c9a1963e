package io.matriarch.cli.restore;

import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.codec.IsoTime;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a point in the past as people type it, or copy it from a log. An ambiguous time is refused.
 */
public final class TargetTime {
    private static final Pattern AGO =
            Pattern.compile(
                    "(?i)(\\d{1,6}) ?(?:(s)(?:ec(?:ond)?s?)?|(m)(?:in(?:ute)?s?)?|(h)(?:ours?)?|d(?:ays?)?) ago");
    private static final Pattern ABSOLUTE =
            Pattern.compile(
                    "(?i)(?:(?<day>\\d{4}[-/]\\d\\d[-/]\\d\\d|today|yesterday)[T ])?(?<time>\\d?\\d:\\d\\d(?::\\d\\d(?:[.,]\\d{1,9})?)?) ?(?<zone>\\S*)");

    private TargetTime() {}

    /** A time without a zone is in the zone of the clock. */
    public static OffsetDateTime parse(String text, Clock clock) {
        OffsetDateTime time;
        try {
            time = read(normalized(text), clock).truncatedTo(ChronoUnit.MICROS);
        } catch (DateTimeException e) {
            throw new CtlError(
                    "Cannot read the time \"%s\": %s. Examples: \"2026-01-31 10:00:00+01\", \"10:00 Europe/Berlin\", \"15 minutes ago\""
                            .formatted(text, e.getMessage()),
                    e);
        }
        if (time.toInstant().isAfter(clock.instant())) {
            throw new CtlError(
                    "The target %s is in the future; check its date and zone, or use --to-end"
                            .formatted(IsoTime.text(time, ' ')));
        }
        return time;
    }

    public static boolean isRelative(String text) {
        return AGO.matcher(normalized(text)).matches();
    }

    private static String normalized(String text) {
        return text.replaceAll("\\h+", " ").strip();
    }

    private static OffsetDateTime read(String text, Clock clock) {
        Matcher ago = AGO.matcher(text);
        if (ago.matches()) {
            ChronoUnit unit =
                    ago.group(2) != null
                            ? ChronoUnit.SECONDS
                            : ago.group(3) != null
                                    ? ChronoUnit.MINUTES
                                    : ago.group(4) != null ? ChronoUnit.HOURS : ChronoUnit.DAYS;
            return OffsetDateTime.now(clock)
                    .truncatedTo(ChronoUnit.SECONDS)
                    .minus(Long.parseLong(ago.group(1)), unit);
        }
        Matcher parts = ABSOLUTE.matcher(text);
        if (!parts.matches()) {
            throw new DateTimeException(
                    "it needs a time of day, and a date must begin with the year");
        }
        String zoneText = parts.group("zone");
        boolean abbreviated = zoneText.matches("(?i)(?!(UTC|GMT|Z)$)[a-z]+");
        ZoneId zone = zoneText.isEmpty() || abbreviated ? clock.getZone() : zone(zoneText);
        LocalDateTime local =
                day(parts.group("day"), clock.withZone(zone))
                        .atTime(
                                LocalTime.parse(
                                        parts.group("time")
                                                .replaceFirst("^\\d:", "0$0")
                                                .replace(',', '.')));
        // An abbreviation such as CST has several meanings, so only that of the local zone counts.
        List<ZoneOffset> offsets =
                zone.getRules().getValidOffsets(local).stream()
                        .filter(
                                offset ->
                                        !abbreviated
                                                || DateTimeFormatter.ofPattern("zzz", Locale.US)
                                                        .format(
                                                                ZonedDateTime.ofStrict(
                                                                        local, offset, zone))
                                                        .equalsIgnoreCase(zoneText))
                        .toList();
        if (offsets.size() != 1) {
            throw new DateTimeException(
                    abbreviated
                            ? zoneText
                                    + " is not the local time zone, so give an offset or a region"
                            : "the clocks in " + zone + " changed at that time, so give an offset");
        }
        return local.atOffset(offsets.get(0));
    }

    private static ZoneId zone(String text) {
        if (text.matches("(?i)[a-z]+[+-].*")) {
            throw new DateTimeException(
                    "PostgreSQL and ISO 8601 give "
                            + text
                            + " opposite signs, so give only the offset");
        }
        return text.matches("(?i)UTC|GMT|Z") ? ZoneOffset.UTC : ZoneId.of(text);
    }

    private static LocalDate day(String text, Clock clock) {
        if (text == null || text.equalsIgnoreCase("today")) {
            return LocalDate.now(clock);
        }
        return text.equalsIgnoreCase("yesterday")
                ? LocalDate.now(clock).minusDays(1)
                : LocalDate.parse(text.replace('/', '-'));
    }
}
