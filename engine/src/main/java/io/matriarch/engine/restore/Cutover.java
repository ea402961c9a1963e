package io.matriarch.engine.restore;

import io.matriarch.engine.codec.Fields;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * How far the cluster has moved from one data set to the other.
 *
 * @param serving the data that all members run on; empty from the commit of a cutover to its end
 * @param hasSwitched a cutover has been committed, so the restored data may have left its target
 * @param hadPrimary the cluster had a primary when the operator gave the order
 * @param timeline the one that the last cutover began; zero until a primary has served on it
 */
public record Cutover(
        Stage stage,
        Optional<DataSet> serving,
        boolean hasSwitched,
        boolean hadPrimary,
        int timeline) {
    static final Cutover NONE =
            new Cutover(Stage.PLANNED, Optional.of(DataSet.PREVIOUS), false, false, 0);

    /** Each stage is written to the DCS before a member acts on it. */
    public enum Stage {
        /** The cluster is untouched. */
        PLANNED,
        /** Maintenance mode is on. The members are held, and the primary is stopped. */
        PAUSED,
        /** The host exchanges its directories. The cutover can no longer be cancelled. */
        COMMITTED,
        /** The new primary serves, and the other members rejoin. */
        RESUMED
    }

    Cutover in(Stage next) {
        return new Cutover(next, serving, hasSwitched, hadPrimary, timeline);
    }

    Cutover withPrimary(boolean present) {
        return new Cutover(stage, serving, hasSwitched, present, timeline);
    }

    Cutover committed() {
        return new Cutover(Stage.COMMITTED, Optional.empty(), true, hadPrimary, 0);
    }

    Cutover resumedOn(int newTimeline) {
        return new Cutover(Stage.RESUMED, serving, hasSwitched, hadPrimary, newTimeline);
    }

    Cutover endedOn(DataSet data) {
        return new Cutover(stage, Optional.of(data), hasSwitched, hadPrimary, timeline);
    }

    public boolean serves(DataSet data) {
        return serving.equals(Optional.of(data));
    }

    /** Members may be held or stopped, but all of them still have the same data. */
    public boolean isCancellable() {
        return stage == Stage.PAUSED && serving.isPresent();
    }

    /** Members may be held or stopped. */
    public boolean isUnderWay() {
        return stage == Stage.PAUSED || serving.isEmpty();
    }

    boolean hasReached(Stage other) {
        return stage.compareTo(other) >= 0;
    }

    Map<String, Object> toJson() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("stage", stage.name());
        serving.ifPresent(data -> json.put("serving", data.name()));
        json.put("has_switched", hasSwitched);
        json.put("had_primary", hadPrimary);
        json.put("timeline", timeline);
        return json;
    }

    static Cutover of(Fields json) {
        return new Cutover(
                Stage.valueOf(json.required("stage")),
                json.text("serving").map(DataSet::valueOf),
                json.truthy("has_switched"),
                json.truthy("had_primary"),
                json.integer("timeline"));
    }
}
