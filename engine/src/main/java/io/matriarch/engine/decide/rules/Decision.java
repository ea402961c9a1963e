package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.model.Reason;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * What follows from a situation.
 *
 * @param rule the row that matched
 * @param message what an operator reads; it is logged before the effects have run
 * @param result logged once the action, fence, lease operation or write of the sync key among the
 *     effects has succeeded
 * @param effects in order
 * @param memory for the next decision
 * @param nextWake look again after this at the latest
 * @param reasons why this member does not lead, if that is what was decided
 */
public record Decision(
        int rule,
        String message,
        Optional<String> result,
        List<Effect> effects,
        Memory memory,
        Duration nextWake,
        List<Reason> reasons) {
    /** Before anything was decided. */
    public static final Decision NONE =
            new Decision(
                    0,
                    "starting",
                    Optional.empty(),
                    List.of(),
                    Memory.START,
                    Duration.ZERO,
                    List.of());

    public Decision {
        Objects.requireNonNull(message, "message");
        effects = List.copyOf(effects);
        reasons = List.copyOf(reasons);
    }
}
