package io.matriarch.cli.apply;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/** What {@code apply} is going to do, or why it cannot start. */
final class ApplyPlan {
    final Set<String> obstacles = new LinkedHashSet<>();
    final Set<String> warnings = new LinkedHashSet<>();

    /** The warnings that a refusal shows too, because they can explain an outage. */
    private final Set<String> possibleCauses = new LinkedHashSet<>();

    /** Obstacles that {@code --overwrite} removes. */
    final Set<String> edits = new LinkedHashSet<>();

    final List<Step> steps = new ArrayList<>();

    /** The nodes on which each setting or file changes. */
    final Map<String, List<String>> changes = new LinkedHashMap<>();

    final List<String> dynamicChanges = new ArrayList<>();

    /** A part of {@code cluster.yml} is not in effect after the steps, and a warning says which. */
    boolean differs;

    private boolean fileHasWarnings;

    /** The steps only bring the cluster back. The rest can be planned when it has a leader. */
    boolean partial;

    /** The steps only start the daemons. There is no database until the operator restores one. */
    boolean awaitsRestore;

    void refuse(String format, Object... arguments) {
        obstacles.add(format.formatted(arguments));
    }

    void warn(String format, Object... arguments) {
        warnings.add(format.formatted(arguments));
    }

    /** Warns of a difference between {@code cluster.yml} and the cluster that this run leaves. */
    void differ(String format, Object... arguments) {
        warn(format, arguments);
        differs = true;
    }

    /** The members can ignore or adjust a line that has such a warning. */
    void warnOfFile(List<String> fileWarnings) {
        warnings.addAll(fileWarnings);
        fileHasWarnings = !fileWarnings.isEmpty();
    }

    /** For what keeps a new member from working, but must not block the upkeep of a cluster. */
    void refuseIf(boolean refuse, String text) {
        if (refuse) {
            obstacles.add(text);
        } else {
            warnings.add(text);
            possibleCauses.add(text);
        }
    }

    void add(Step step) {
        if (steps.isEmpty() || !steps.get(steps.size() - 1).equals(step)) {
            steps.add(step);
        }
    }

    /** Adds a step for the nodes that meet the condition, if there are any. */
    void addFor(Function<List<Node>, Step> step, List<Node> nodes, Predicate<Node> condition) {
        List<Node> chosen =
                nodes.stream().filter(condition).sorted(Comparator.comparing(Node::name)).toList();
        if (!chosen.isEmpty()) {
            add(step.apply(chosen));
        }
    }

    boolean has(Class<?>... types) {
        return steps.stream().anyMatch(step -> List.of(types).contains(step.getClass()));
    }

    boolean affectsCluster() {
        return steps.stream().anyMatch(step -> !(step instanceof Step.WriteFiles));
    }

    /** Whether a step does more than bring back what the hosts have, or check it. */
    boolean changesHosts() {
        return !List.of(
                        Step.WriteFiles.class,
                        Step.Start.class,
                        Step.Wait.class,
                        Step.CheckLogins.class)
                .containsAll(steps.stream().map(Step::getClass).toList());
    }

    List<String> titles() {
        return steps.stream().map(Step::title).toList();
    }

    private String headline() {
        if (!steps.isEmpty()) {
            return "Plan for cluster %s:";
        }
        if (differs) {
            return "Nothing to do, but cluster %s differs from cluster.yml.";
        }
        return fileHasWarnings
                ? "Nothing to do for cluster %s, but cluster.yml has warnings."
                : "Nothing to do: cluster %s matches cluster.yml.";
    }

    List<String> lines(String cluster) {
        List<String> lines = new ArrayList<>();
        if (!obstacles.isEmpty()) {
            lines.add("Cannot apply cluster.yml to cluster " + cluster + ":");
            obstacles.forEach(obstacle -> lines.add("  - " + obstacle));
            possibleCauses.forEach(warning -> lines.add("Warning: " + warning));
            return lines;
        }
        changes.forEach(
                (change, nodes) ->
                        lines.add("Change on %s: %s".formatted(String.join(", ", nodes), change)));
        dynamicChanges.forEach(
                change -> lines.add("Change in the dynamic configuration: " + change));
        lines.add(headline().formatted(cluster));
        for (int i = 0; i < steps.size(); i++) {
            lines.add("  %d. %s".formatted(i + 1, steps.get(i).title()));
        }
        warnings.forEach(warning -> lines.add("Warning: " + warning));
        return lines;
    }
}
