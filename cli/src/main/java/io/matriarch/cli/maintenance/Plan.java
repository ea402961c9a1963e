package io.matriarch.cli.maintenance;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.procedure.Directive;
import io.matriarch.engine.procedure.MemberProgress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** What a procedure is going to do, or why it cannot start. The procedure fills it in. */
public final class Plan {
    /**
     * The work of one step. It must be safe to repeat, because an interrupted step is run again.
     */
    @FunctionalInterface
    public interface Action {
        /**
         * @throws StepFailure to stop the run
         */
        void run(RunContext context) throws InterruptedException;
    }

    /**
     * A run that the daemons carry out.
     *
     * @param order the write that begins it
     * @param members asks the members for their progress
     * @param deviation why a run no longer does what this command has asked for
     */
    public record Delegation(
            Directive.Write order,
            Function<ClusterView, Map<String, MemberProgress>> members,
            Function<MaintenanceRun, Optional<String>> deviation) {
        MaintenanceRun run() {
            return order.run().orElseThrow();
        }
    }

    record Step(String id, String title, Action action) {}

    final List<String> obstacles = new ArrayList<>();
    final List<String> notes = new ArrayList<>();
    final List<Step> steps = new ArrayList<>();
    final Map<String, Object> data = new LinkedHashMap<>();
    Optional<Delegation> delegation = Optional.empty();

    /** Adds a reason why the procedure cannot run, with its remedy. */
    public Plan obstacle(String text) {
        obstacles.add(text);
        return this;
    }

    /** Adds something that the operator should know before confirming. */
    public Plan note(String text) {
        notes.add(text);
        return this;
    }

    /**
     * Adds a step.
     *
     * @param id unique in the plan, and the same when the run is resumed
     * @param title in the imperative, such as {@code restart replica node2}
     */
    public Plan step(String id, String title, Action action) {
        steps.add(new Step(id, title, action));
        return this;
    }

    /** Stores a JSON value with the run, in addition to the data of the earlier run. */
    public Plan data(String key, Object value) {
        data.put(key, value);
        return this;
    }

    /** Leaves the work to the daemons, in place of steps. */
    public Plan delegate(Delegation to) {
        delegation = Optional.of(to);
        return this;
    }

    public boolean hasObstacles() {
        return !obstacles.isEmpty();
    }
}
