package io.matriarch.engine.restore;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** One line of the plan that the operator sees. */
record RestoreMilestone(String id, String title, Predicate<RestoreFacts> isReached) {
    static List<RestoreMilestone> of(RestoreOrder order) {
        List<RestoreMilestone> plan = new ArrayList<>();
        // The plan must not change during an attempt, although the commit sets hasSwitched.
        if (order.goal() == RestoreOrder.Goal.RECOVER
                || order.goal() == RestoreOrder.Goal.PROMOTE) {
            plan.add(
                    ofHost(
                            RestoreStep.FETCH,
                            "restore a base backup on "
                                    + order.host()
                                    + ", unless it is there already"));
            plan.add(ofHost(RestoreStep.REPLAY, "replay WAL to " + order.target().describe()));
        }
        if (order.goal().isCutover()) {
            plan.addAll(ofCutover(order));
        } else if (order.goal() == RestoreOrder.Goal.CANCEL) {
            plan.add(
                    new RestoreMilestone(
                            "cancel",
                            "cancel the cutover, and turn automatic failover on again",
                            f ->
                                    !f.cutover().isUnderWay()
                                            && f.all(f::isReleased)
                                            && f.raw().isSettled()));
        } else if (order.goal() != RestoreOrder.Goal.RECOVER) {
            plan.add(
                    new RestoreMilestone(
                            "remove",
                            order.goal() == RestoreOrder.Goal.ABANDON
                                    ? "return all members to the HA loop"
                                    : "delete the data that "
                                            + order.host()
                                            + " keeps beside its data directory",
                            f -> f.states().isEmpty() && f.raw().isSettled()));
        }
        return plan;
    }

    private static List<RestoreMilestone> ofCutover(RestoreOrder order) {
        String data = "the " + order.incoming().text() + " data on " + order.host();
        return List.of(
                ofHost(RestoreStep.PREPARE, "check " + data),
                new RestoreMilestone(
                        "stop",
                        "turn automatic failover off, and stop the primary",
                        f -> f.cutover().hasReached(Cutover.Stage.COMMITTED)),
                new RestoreMilestone(
                        "start",
                        "start " + data + " as the primary, on a new timeline",
                        f -> f.cutover().hasReached(Cutover.Stage.RESUMED)),
                new RestoreMilestone(
                        RestoreStep.REJOIN.text(),
                        "rewind or clone the other members",
                        f -> f.all(f::hasRejoined) && f.raw().isSettled()),
                new RestoreMilestone(
                        RestoreStep.VERIFY.text(),
                        "check that the leader archives its WAL",
                        f ->
                                order.members().stream()
                                                .anyMatch(
                                                        name -> f.hasDone(name, RestoreStep.VERIFY))
                                        && f.raw().isSettled()));
    }

    private static RestoreMilestone ofHost(RestoreStep step, String title) {
        return new RestoreMilestone(
                step.text(),
                title,
                f -> f.hasDone(f.host(), step) || f.cutover().hasReached(Cutover.Stage.PAUSED));
    }
}
