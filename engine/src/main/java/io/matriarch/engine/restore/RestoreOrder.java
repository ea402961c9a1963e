package io.matriarch.engine.restore;

import io.matriarch.engine.codec.Fields;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.procedure.Directive;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What the daemons are to achieve. It is the data of the run in the DCS.
 *
 * @param host the restoring member
 * @param members those that take part, with the host first
 * @param attempt changes with the goal or the target; the members then do all steps again
 * @param serial counts the orders of this restore
 * @param cause why the daemons have cancelled the cutover
 * @param acceptsDataLoss this attempt goes on although the restored data lacks commits
 */
public record RestoreOrder(
        String id,
        String host,
        RestoreTarget target,
        Goal goal,
        Origin origin,
        List<String> members,
        int attempt,
        int serial,
        Cutover cutover,
        Optional<String> cause,
        boolean acceptsDataLoss) {
    static final String KEY = "order";

    /** The state in which the run ends. */
    public enum Goal {
        /** The restored server is paused at the target, beside the cluster. */
        RECOVER,
        /** The cluster runs on the restored data. */
        PROMOTE,
        /** The cluster runs on the previous data again. */
        ROLLBACK,
        /** A cutover is given up, and the HA loop has all members back. */
        CANCEL,
        /** Nothing is left of the restore but the data that the cluster runs on. */
        REMOVE,
        /** The HA loop has all members back, and all data stays where it is. */
        ABANDON;

        public boolean isCutover() {
            return this == PROMOTE || this == ROLLBACK;
        }
    }

    /** The kind of command that began the attempt. */
    public enum Origin {
        /** It named a target. */
        TARGET,
        /** It was {@code --test}, which discards only its own kind, and yields to any procedure. */
        TEST,
        /** It acts on the data that is there. */
        FOLLOW_UP
    }

    /** The order of this run, if the run is a restore test or discards the data of one. */
    public static Optional<RestoreOrder> testIn(MaintenanceRun run) {
        boolean test =
                run.procedure().equals(MaintenanceRun.RESTORE)
                        && new Fields(run.data())
                                .child(KEY)
                                .text("origin")
                                .equals(Optional.of(Origin.TEST.name()));
        return test ? Optional.of(in(run.data())) : Optional.empty();
    }

    public boolean isTest() {
        return origin == Origin.TEST;
    }

    /** The data that a cutover brings into service. */
    public DataSet incoming() {
        return goal == Goal.ROLLBACK ? DataSet.PREVIOUS : DataSet.RESTORED;
    }

    /** Whether the host must fetch a backup and replay WAL. */
    public boolean recovers() {
        return goal == Goal.RECOVER || goal == Goal.PROMOTE && !cutover.hasSwitched();
    }

    /** Whether the restored data is meant to have every commit, and has not been in service. */
    public boolean restoresToEnd() {
        return target.kind() == RestoreTarget.Kind.END && recovers();
    }

    /** Whether the cutover must stop unless the host has every commit of the primary. */
    public boolean needsAllCommits() {
        return goal == Goal.PROMOTE && cutover.hadPrimary() && cutover.serving().isPresent();
    }

    /**
     * Whether the daemons are already working on this order, so that a command only has to watch.
     */
    public boolean isCarriedOutBy(MaintenanceRun run) {
        RestoreOrder other = in(run.data());
        return run.isRunByDaemons()
                && run.error().isEmpty()
                && id.equals(other.id)
                && attempt == other.attempt
                && members.equals(other.members);
    }

    RestoreOrder with(Cutover next) {
        return new RestoreOrder(
                id,
                host,
                target,
                goal,
                origin,
                members,
                attempt,
                serial,
                next,
                cause,
                acceptsDataLoss);
    }

    RestoreOrder with(RestoreTarget next, Origin command) {
        return new RestoreOrder(
                id,
                host,
                next,
                goal,
                command,
                members,
                attempt,
                serial,
                cutover,
                cause,
                acceptsDataLoss);
    }

    /** The operator has given {@code --accept-data-loss}. */
    public RestoreOrder acceptingDataLoss() {
        return new RestoreOrder(
                id, host, target, goal, origin, members, attempt, serial, cutover, cause, true);
    }

    /** The same attempt with these members. */
    RestoreOrder among(List<String> names) {
        List<String> sorted =
                names.stream().sorted(Comparator.comparing(name -> !name.equals(host))).toList();
        return new RestoreOrder(
                id,
                host,
                target,
                goal,
                origin,
                sorted,
                attempt,
                serial + 1,
                cutover,
                cause,
                acceptsDataLoss);
    }

    RestoreOrder nextAttempt(Goal next, Optional<String> why) {
        return new RestoreOrder(
                id,
                host,
                target,
                next,
                Origin.FOLLOW_UP,
                members,
                attempt + 1,
                serial + 1,
                cutover.in(next == Goal.CANCEL ? Cutover.Stage.PAUSED : Cutover.Stage.PLANNED),
                why,
                false);
    }

    /** The write that replaces the run with a new one for this order. */
    public Directive.Write begin() {
        List<MaintenanceRun.Step> steps =
                RestoreMilestone.of(this).stream()
                        .map(it -> new MaintenanceRun.Step(it.id(), it.title(), false))
                        .toList();
        return storeIn(
                new MaintenanceRun(
                        MaintenanceRun.RESTORE,
                        RestoreStatus.RUNNING,
                        steps,
                        Map.of(),
                        Optional.of(MaintenanceRun.DAEMONS),
                        Optional.empty(),
                        Optional.empty()));
    }

    Directive.Write storeIn(MaintenanceRun run) {
        return Directive.Write.of(
                run.withData(KEY, toJson()).withData(MaintenanceRun.REVISION, id + "/" + serial));
    }

    Map<String, Object> toJson() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("id", id);
        json.put("host", host);
        json.put("target", target.toJson());
        json.put("goal", goal.name());
        json.put("origin", origin.name());
        json.put("members", members);
        json.put("attempt", attempt);
        json.put("serial", serial);
        json.put("cutover", cutover.toJson());
        cause.ifPresent(text -> json.put("cause", text));
        if (acceptsDataLoss) {
            json.put("accepts_data_loss", true);
        }
        return json;
    }

    /**
     * Reads the order in the data of a run or in the state of a member.
     *
     * @throws IllegalArgumentException if it is missing or incomplete
     */
    public static RestoreOrder in(Map<String, Object> holder) {
        Fields json = new Fields(holder).child(KEY);
        return new RestoreOrder(
                json.required("id"),
                json.required("host"),
                RestoreTarget.of(json.child("target")),
                Goal.valueOf(json.required("goal")),
                Origin.valueOf(json.required("origin")),
                json.texts("members"),
                json.integer("attempt"),
                json.integer("serial"),
                Cutover.of(json.child("cutover")),
                json.text("cause"),
                json.truthy("accepts_data_loss"));
    }
}
