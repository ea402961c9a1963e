package io.matriarch.engine.model;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The result of the last restore beside the cluster. It is stored in the config key.
 *
 * @param error why the last test has failed
 * @param failures how many tests have failed since the last success
 */
public record RestoreTestResult(
        Optional<Instant> lastSuccess,
        Optional<String> error,
        Optional<Instant> lastFailure,
        int failures) {
    /** The field of the config key. */
    public static final String KEY = "restore_test";

    private static final int LONGEST_RETRY_HOURS = 24;

    public static RestoreTestResult in(Map<String, Object> config) {
        Map<?, ?> stored = config.get(KEY) instanceof Map<?, ?> map ? map : Map.of();
        return new RestoreTestResult(
                time(stored.get("last_success")),
                Optional.ofNullable(stored.get("error")).map(String::valueOf),
                time(stored.get("last_failure")),
                stored.get("failures") instanceof Number count ? count.intValue() : 0);
    }

    private static Optional<Instant> time(Object stored) {
        return stored instanceof Number millis
                ? Optional.of(Instant.ofEpochMilli(millis.longValue()))
                : Optional.empty();
    }

    public RestoreTestResult after(Instant time, Optional<String> failure) {
        return failure.isEmpty()
                ? new RestoreTestResult(Optional.of(time), failure, Optional.empty(), 0)
                : new RestoreTestResult(lastSuccess, failure, Optional.of(time), failures + 1);
    }

    /**
     * A failed test is repeated after 0, 1, 3, 7, 15 and then 24 hours, or as soon as there is a
     * new backup.
     */
    public boolean isDue(Duration interval, Instant now, Optional<Instant> newestBackup) {
        if (error.isEmpty()) {
            return !isWithin(lastSuccess, interval, now);
        }
        Duration delay =
                Duration.ofHours(
                        (long) Math.min(LONGEST_RETRY_HOURS, Math.pow(2, failures - 1) - 1));
        return !isWithin(lastFailure, delay, now)
                || !isWithin(lastFailure, interval, now)
                || newestBackup.filter(lastFailure.get()::isBefore).isPresent();
    }

    public boolean hasSucceededWithin(Duration limit, Instant now) {
        return isWithin(lastSuccess, limit, now);
    }

    /** A time far in the future is from a wrong clock, and must not stop the tests until then. */
    private static boolean isWithin(Optional<Instant> time, Duration limit, Instant now) {
        return time.filter(it -> Duration.between(it, now).abs().compareTo(limit) < 0).isPresent();
    }

    public Map<String, Object> toJson() {
        Map<String, Object> json = new LinkedHashMap<>();
        lastSuccess.ifPresent(time -> json.put("last_success", time.toEpochMilli()));
        error.ifPresent(text -> json.put("error", text));
        lastFailure.ifPresent(
                time ->
                        json.putAll(
                                Map.of("last_failure", time.toEpochMilli(), "failures", failures)));

        return json;
    }
}
