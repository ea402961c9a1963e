package io.matriarch.engine.procedure;

import java.util.List;
import java.util.Optional;

/**
 * How a step has ended.
 *
 * @param failure the reason, for the operator
 * @param nothingCommitted the step has failed, and has shown that its server committed nothing
 * @param warnings for the operator; they do not stop the run, but can explain a failure
 */
public record StepResult(
        Optional<String> failure, boolean nothingCommitted, List<String> warnings) {
    public static final StepResult DONE = new StepResult(Optional.empty(), false, List.of());

    public static StepResult failed(String reason, boolean nothingCommitted) {
        return new StepResult(Optional.of(reason), nothingCommitted, List.of());
    }

    public StepResult withWarnings(List<String> texts) {
        return new StepResult(failure, nothingCommitted, List.copyOf(texts));
    }
}
