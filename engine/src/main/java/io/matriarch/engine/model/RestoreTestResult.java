package io.matriarch.engine.model;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The result of the last restore beside the cluster. It is stored in the config key.
 *
 * @param error why the last test has failed
 */
public record RestoreTestResult(Optional<Instant> lastSuccess, Optional<String> error) {
    /** The field of the config key. */
    public static final String KEY = "restore_test";

    public static RestoreTestResult in(Map<String, Object> config) {
        Map<?, ?> stored = config.get(KEY) instanceof Map<?, ?> map ? map : Map.of();
        return new RestoreTestResult(
                stored.get("last_success") instanceof Number millis
                        ? Optional.of(Instant.ofEpochMilli(millis.longValue()))
                        : Optional.empty(),
                Optional.ofNullable(stored.get("error")).map(String::valueOf));
    }

    public RestoreTestResult after(Instant time, Optional<String> failure) {
        return new RestoreTestResult(failure.isEmpty() ? Optional.of(time) : lastSuccess, failure);
    }

    public Map<String, Object> toJson() {
        Map<String, Object> json = new LinkedHashMap<>();
        lastSuccess.ifPresent(time -> json.put("last_success", time.toEpochMilli()));
        error.ifPresent(text -> json.put("error", text));
        return json;
    }
}
