package io.matriarch.daemon.wiring;

import io.matriarch.engine.port.PoolerStatus;
import io.matriarch.engine.procedure.Directive;
import io.matriarch.engine.procedure.StepResult;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** A procedure's work on this member. Only {@link #run} and {@link #activity} may block. */
interface MemberSteps {
    /**
     * @param warnings gets what the operator should know, even if the step then fails
     */
    StepResult run(Directive.Run step, List<String> warnings);

    void cancel();

    /** See {@link MemberProgress#state}. */
    Map<String, Object> state() throws IOException;

    /** See {@link MemberProgress#activity}. */
    long activity();

    boolean serverRuns();

    /** Waits for an operation on the poolers, and returns its errors. */
    static List<String> poolerErrors(
            CompletionStage<List<PoolerStatus>> operation, List<String> warnings) {
        List<PoolerStatus> statuses = operation.toCompletableFuture().join();
        statuses.forEach(status -> status.warning().ifPresent(warnings::add));
        return statuses.stream().flatMap(status -> status.error().stream()).toList();
    }
}
