package io.matriarch.conformance.clock;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Calendar;
import java.util.TimeZone;

/**
 * Replacements for the methods of the JDK that read the wall clock. Each is named after the class
 * and the method that it replaces. They are public only so that rewritten classes can call them.
 */
public final class ShiftedTime {
    /** Much longer than a test's lease, but within what Kerberos and signed requests tolerate. */
    public static final Duration AHEAD = Duration.ofMinutes(2);

    private ShiftedTime() {}

    public static long systemCurrentTimeMillis() {
        return System.currentTimeMillis() + AHEAD.toMillis();
    }

    public static Clock clockSystem(ZoneId zone) {
        return Clock.offset(Clock.system(zone), AHEAD);
    }

    public static Clock clockSystemUTC() {
        return Clock.offset(Clock.systemUTC(), AHEAD);
    }

    public static Clock clockSystemDefaultZone() {
        return clockSystem(ZoneId.systemDefault());
    }

    public static Clock clockTickMillis(ZoneId zone) {
        return Clock.offset(Clock.tickMillis(zone), AHEAD);
    }

    public static Clock clockTickSeconds(ZoneId zone) {
        return Clock.offset(Clock.tickSeconds(zone), AHEAD);
    }

    public static InstantSource instantSourceSystem() {
        return clockSystemUTC();
    }

    public static Instant instantNow() {
        return Instant.now().plus(AHEAD);
    }

    public static LocalDateTime localDateTimeNow() {
        return LocalDateTime.now(clockSystemDefaultZone());
    }

    public static LocalDateTime localDateTimeNow(ZoneId zone) {
        return LocalDateTime.now(clockSystem(zone));
    }

    public static LocalTime localTimeNow() {
        return LocalTime.now(clockSystemDefaultZone());
    }

    public static LocalTime localTimeNow(ZoneId zone) {
        return LocalTime.now(clockSystem(zone));
    }

    public static OffsetDateTime offsetDateTimeNow() {
        return OffsetDateTime.now(clockSystemDefaultZone());
    }

    public static OffsetDateTime offsetDateTimeNow(ZoneId zone) {
        return OffsetDateTime.now(clockSystem(zone));
    }

    public static ZonedDateTime zonedDateTimeNow() {
        return ZonedDateTime.now(clockSystemDefaultZone());
    }

    public static ZonedDateTime zonedDateTimeNow(ZoneId zone) {
        return ZonedDateTime.now(clockSystem(zone));
    }

    public static Calendar calendarGetInstance() {
        return calendarGetInstance(TimeZone.getDefault());
    }

    public static Calendar calendarGetInstance(TimeZone zone) {
        Calendar calendar = Calendar.getInstance(zone);
        calendar.setTimeInMillis(systemCurrentTimeMillis());
        return calendar;
    }
}
