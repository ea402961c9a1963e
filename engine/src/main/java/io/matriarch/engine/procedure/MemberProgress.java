package io.matriarch.engine.procedure;

import io.matriarch.engine.codec.Json;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a member reports to the other members and to matriarchctl.
 *
 * @param state the procedure's state on its disk; empty if it has none
 * @param revision of the run, as of its last decision
 * @param running the step that it runs
 * @param failure of its last step
 * @param activity changes while a long step makes progress
 * @param warnings of its steps in this revision
 */
public record MemberProgress(
        Map<String, Object> state,
        String revision,
        Optional<String> running,
        Optional<String> failure,
        long activity,
        List<String> warnings) {

    /**
     * @throws IllegalArgumentException if this is not a member's progress
     */
    public static MemberProgress of(Map<String, Object> json) {
        if (json.get("state") instanceof Map<?, ?> state
                && json.get("activity") instanceof Number activity
                && json.get("warnings") instanceof List<?> warnings) {
            return new MemberProgress(
                    Json.keyed(state),
                    String.valueOf(json.get("revision")),
                    Optional.ofNullable(json.get("running")).map(String::valueOf),
                    Optional.ofNullable(json.get("failure")).map(String::valueOf),
                    activity.longValue(),
                    warnings.stream().map(String::valueOf).toList());
        }
        throw new IllegalArgumentException("the response does not contain a member's progress");
    }
}
