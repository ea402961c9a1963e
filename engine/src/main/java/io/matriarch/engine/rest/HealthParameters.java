package io.matriarch.engine.rest;

import io.matriarch.engine.config.value.GucNumber;
import java.util.List;
import java.util.Optional;

/**
 * Validates the query of a health check. An ignored condition would send clients to a member that
 * the operator meant to exclude. Only a parameter that the check reads is validated, so a mistake
 * in a query that all checks share does not fail the check of the primary.
 *
 * <p>An error repeats nothing of the request, because it is sent as HTML.
 */
public final class HealthParameters {
    static final String TAG = "tag_";

    private static final String LAG = "lag";

    private HealthParameters() {}

    /** For a path of {@link HealthChecks#code}. Empty if the query is valid. */
    public static Optional<String> error(RequestTarget target) {
        if (!HealthChecks.asksPostgres(target) || target.path().contains("leader")) {
            return Optional.empty();
        }
        if (target.flags().stream().anyMatch(name -> name.startsWith(TAG))) {
            return Optional.of("a tag parameter has no value: use tag_NAME=VALUE");
        }
        return target.segment().equals("health")
                ? Optional.empty()
                : lagError(target)
                        .or(
                                () ->
                                        choiceError(
                                                target,
                                                "replication_state",
                                                List.of("streaming", "in archive recovery")));
    }

    /** For {@link HealthChecks#readiness}. Empty if the query is valid. */
    public static Optional<String> readinessError(RequestTarget target) {
        return lagError(target).or(() -> choiceError(target, "mode", List.of("apply", "write")));
    }

    /** The limit in bytes; empty if there is no valid one. */
    static Optional<Long> lag(RequestTarget target) {
        return target.parameter(LAG)
                .flatMap(text -> GucNumber.integer(text, "B"))
                .filter(bytes -> bytes >= 0);
    }

    private static Optional<String> lagError(RequestTarget target) {
        return isGiven(target, LAG) && lag(target).isEmpty()
                ? Optional.of(
                        "invalid value for parameter \"lag\": use an amount of WAL, such as 16MB; the units are B, kB, MB, GB and TB, and are case-sensitive")
                : Optional.empty();
    }

    private static Optional<String> choiceError(
            RequestTarget target, String name, List<String> allowed) {
        return isGiven(target, name) && target.parameter(name).filter(allowed::contains).isEmpty()
                ? Optional.of(
                        "invalid value for parameter \"%s\": use \"%s\""
                                .formatted(name, String.join("\" or \"", allowed)))
                : Optional.empty();
    }

    private static boolean isGiven(RequestTarget target, String name) {
        return target.flags().contains(name) || target.query().containsKey(name);
    }
}
