package io.matriarch.engine.simulation;

import io.matriarch.engine.simulation.FaultKind.Parameter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Drops the steps of a failing scenario that its failure does not need. */
final class ScenarioReducer {
    private final String check;
    private final Cluster.Wrapping wrapping;
    private Scenario smallest;

    private ScenarioReducer(Scenario failing, String check, Cluster.Wrapping wrapping) {
        this.smallest = failing;
        this.check = check;
        this.wrapping = wrapping;
    }

    /** The result violates the same check, and would not if any one of its faults were dropped. */
    static Scenario reduce(Scenario failing, String check, Cluster.Wrapping wrapping) {
        ScenarioReducer reducer = new ScenarioReducer(failing, check, wrapping);
        for (int size = reducer.faults() / 2; size > 1; size /= 2) {
            reducer.dropGroups(size);
        }
        int before;
        do {
            before = reducer.faults();
            reducer.dropGroups(1);
        } while (reducer.faults() < before);
        return reducer.smallest;
    }

    /** The last step ends the faults, and always stays. */
    private int faults() {
        return smallest.steps().size() - 1;
    }

    private void dropGroups(int size) {
        for (int end = faults(); end > 0; end -= size) {
            List<Step> steps = new ArrayList<>(smallest.steps());
            steps.subList(Math.max(0, end - size), end).clear();
            Scenario candidate = smallest.withSteps(steps);
            if (hasAllBackups(steps) && fails(candidate)) {
                smallest = candidate;
            }
        }
    }

    private boolean fails(Scenario candidate) {
        return Simulation.of(candidate, 1, wrapping)
                .run()
                .violation()
                .filter(found -> found.invariant().equals(check))
                .isPresent();
    }

    private static boolean hasAllBackups(List<Step> steps) {
        Set<String> missing = new HashSet<>();
        steps.forEach(step -> missing.addAll(step.arguments(Parameter.BACKUP)));
        steps.forEach(step -> step.arguments(Parameter.NEW_BACKUP).forEach(missing::remove));
        return missing.isEmpty();
    }
}
