package io.matriarch.engine.restore;

import io.matriarch.engine.codec.Fields;
import io.matriarch.engine.model.Lsn;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a member keeps on disk about a restore, and reports to the others.
 *
 * @param order the last one that it has acted on
 * @param done its completed steps in the attempt of that order
 * @param held only the restore may act on its PostgreSQL
 * @param primary it ran a primary when it was held
 * @param checkpoint the shutdown checkpoint of that primary
 * @param timeline the highest timeline number that it knows to be in use
 * @param report for the operator: the progress of the running step, or how to reach the restored
 *     server
 */
public record RestoreState(
        RestoreOrder order,
        List<RestoreStep> done,
        boolean held,
        boolean primary,
        Optional<Lsn> checkpoint,
        int timeline,
        String report) {

    /** The state in which a member begins a step of this order. */
    public static RestoreState following(Optional<RestoreState> before, RestoreOrder order) {
        if (before.filter(state -> state.isOf(order)).isPresent()) {
            RestoreState same = before.get();
            return new RestoreState(
                    order,
                    same.done,
                    same.held,
                    same.primary,
                    same.checkpoint,
                    same.timeline,
                    same.report);
        }
        return new RestoreState(
                order,
                List.of(),
                before.filter(RestoreState::held).isPresent(),
                false,
                Optional.empty(),
                before.map(RestoreState::timeline).orElse(0),
                "");
    }

    boolean isOf(RestoreOrder other) {
        return order.id().equals(other.id()) && order.attempt() == other.attempt();
    }

    public RestoreState after(RestoreStep step) {
        List<RestoreStep> steps = Stream.concat(done.stream(), Stream.of(step)).distinct().toList();
        boolean released = step == RestoreStep.RELEASE || step == RestoreStep.REJOIN;
        return new RestoreState(
                order, steps, held && !released, primary, checkpoint, timeline, report);
    }

    public RestoreState holding(boolean asPrimary) {
        return new RestoreState(order, done, true, asPrimary, checkpoint, timeline, report);
    }

    public RestoreState stoppedAt(Lsn position) {
        return new RestoreState(
                order, done, held, primary, Optional.of(position), timeline, report);
    }

    public RestoreState withTimeline(int number) {
        return new RestoreState(order, done, held, primary, checkpoint, number, report);
    }

    public RestoreState reporting(String text) {
        return new RestoreState(order, done, held, primary, checkpoint, timeline, text);
    }

    public Map<String, Object> toJson() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put(RestoreOrder.KEY, order.toJson());
        // Earlier releases refuse a state whose list has a step that they do not know.
        json.put(
                "done",
                done.stream()
                        .filter(step -> step != RestoreStep.VERIFY)
                        .map(RestoreStep::name)
                        .toList());
        if (done.contains(RestoreStep.VERIFY)) {
            json.put("verified", true);
        }
        json.put("held", held);
        json.put("primary", primary);
        checkpoint.ifPresent(position -> json.put("checkpoint", position.toString()));
        json.put("timeline", timeline);
        json.put("report", report);
        return json;
    }

    /**
     * Empty for an empty object.
     *
     * @throws IllegalArgumentException if the state is incomplete
     */
    public static Optional<RestoreState> of(Map<String, Object> stored) {
        if (stored.isEmpty()) {
            return Optional.empty();
        }
        Fields json = new Fields(stored);
        RestoreState state =
                new RestoreState(
                        RestoreOrder.in(stored),
                        json.texts("done").stream().map(RestoreStep::valueOf).toList(),
                        json.truthy("held"),
                        json.truthy("primary"),
                        json.text("checkpoint").map(Lsn::parse),
                        json.integer("timeline"),
                        json.text("report").orElse(""));
        return Optional.of(json.truthy("verified") ? state.after(RestoreStep.VERIFY) : state);
    }
}
