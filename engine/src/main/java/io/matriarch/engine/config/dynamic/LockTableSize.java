package io.matriarch.engine.config.dynamic;

import io.matriarch.engine.config.value.Words;
import io.matriarch.engine.model.PostgresFeature;
import java.util.Map;
import java.util.Optional;

/**
 * The default of {@code max_locks_per_transaction} from PostgreSQL 19 on. It is written into the
 * dynamic configuration, because a standby needs at least the primary's value, and Patroni members
 * use 64 otherwise.
 */
public final class LockTableSize {
    private static final String NAME = "max_locks_per_transaction";
    private static final int DEFAULT = 128;

    private LockTableSize() {}

    /** What to merge into the dynamic configuration for this major version; mostly empty. */
    public static Map<String, Object> patch(Map<String, Object> dynamic, int major) {
        return PostgresFeature.DOUBLED_LOCK_SETTING.isIn(major) && explicit(dynamic).isEmpty()
                ? Map.of("postgresql", Map.of("parameters", Map.of(NAME, DEFAULT)))
                : Map.of();
    }

    /** The dynamic configuration with the {@link #patch}. */
    public static Map<String, Object> withDefault(Map<String, Object> dynamic, int major) {
        return DynamicConfig.patch(dynamic, patch(dynamic, major));
    }

    /** What the operator should know before an upgrade between these versions. */
    public static Optional<String> upgradeNote(Map<String, Object> dynamic, int from, int to) {
        if (PostgresFeature.DOUBLED_LOCK_SETTING.isIn(from)
                || !PostgresFeature.DOUBLED_LOCK_SETTING.isIn(to)) {
            return Optional.empty();
        }
        String reason =
                "PostgreSQL %d needs twice the %s for the same number of locks; "
                        .formatted(to, NAME);
        return Optional.of(
                reason
                        + explicit(dynamic)
                                .map(
                                        value ->
                                                "it is set to %s, so double it with matriarchctl edit-config"
                                                        .formatted(value))
                                .orElse(
                                        "the upgrade sets it to %d in the dynamic configuration"
                                                .formatted(DEFAULT)));
    }

    private static Optional<String> explicit(Map<String, Object> dynamic) {
        if (dynamic.get("postgresql") instanceof Map<?, ?> section
                && section.get("parameters") instanceof Map<?, ?> parameters) {
            return parameters.entrySet().stream()
                    .filter(
                            it ->
                                    NAME.equalsIgnoreCase(String.valueOf(it.getKey()))
                                            && it.getValue() != null)
                    .map(it -> Words.text(it.getValue()))
                    .findFirst();
        }
        return Optional.empty();
    }
}
