package io.matriarch.engine.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Executes steps, whether they come from a file or from a seed. */
final class ScenarioPlayer {
    /** The check that fails if a step cannot be executed as it is written. */
    static final String NOT_PLAYABLE = "SCENARIO";

    private static final Duration TRIGGER_TIMEOUT = Duration.ofMinutes(5);

    private final Cluster cluster;
    private final World world;
    private final Faults faults;
    private final Runnable onFault;
    private final List<Step> played = new ArrayList<>();

    ScenarioPlayer(Cluster cluster, Faults faults, Runnable onFault) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.faults = faults;
        this.onFault = onFault;
    }

    /** Runs the cluster until the step is due, then executes it. Does nothing after a violation. */
    void play(Step step) {
        long due = await(step.trigger());
        // The events that were due first run first, no matter when the step became known.
        world.runUntil(() -> false, Duration.ofNanos(due - world.nanos()));
        world.at(due, () -> execute(step));
        world.runUntil(due);
    }

    /** The steps that were executed so far. */
    List<Step> played() {
        return List.copyOf(played);
    }

    private long await(Trigger trigger) {
        if (trigger instanceof Trigger.At at) {
            return Math.max(world.nanos(), at.time().toNanos());
        }
        if (trigger instanceof Trigger.After after) {
            return world.nanos() + after.delay().toNanos();
        }
        Trigger.When when = (Trigger.When) trigger;
        if (!world.runUntil(() -> when.holds(cluster), TRIGGER_TIMEOUT)
                && world.violation().isEmpty()) {
            world.violated(
                    NOT_PLAYABLE,
                    "\""
                            + when
                            + "\" did not happen within "
                            + ScenarioText.seconds(TRIGGER_TIMEOUT));
        }
        return world.nanos();
    }

    private void execute(Step step) {
        Optional<String> primary = cluster.servingPrimary().map(Node::name);
        if (primary.isEmpty() && step.arguments().contains(Step.PRIMARY)) {
            world.violated(NOT_PLAYABLE, "there is no primary for \"" + step + "\"");
            return;
        }
        List<String> arguments =
                step.arguments().stream()
                        .map(word -> word.equals(Step.PRIMARY) ? primary.orElseThrow() : word)
                        .toList();
        String action = new Step(step.trigger(), step.kind(), arguments, step.duration()).action();
        FaultKind.Call call = new FaultKind.Call(cluster, faults, arguments);
        played.add(step);
        world.trace("##", "step: " + action);
        onFault.run();
        step.kind().begin().accept(call);
        step.duration().ifPresent(time -> world.after(time, () -> end(step.kind(), call, action)));
    }

    private void end(FaultKind kind, FaultKind.Call call, String action) {
        if (!faults.haveEnded()) {
            world.trace("##", "end of: " + action);
            kind.end().orElseThrow().accept(call);
        }
    }
}
