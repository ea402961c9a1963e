package io.matriarch.cli.restore;

import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.cli.maintenance.Plan;
import io.matriarch.cli.maintenance.ProcedureApi;
import io.matriarch.cli.maintenance.StepFailure;
import io.matriarch.engine.api.StepDocuments;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.SyncSites;
import io.matriarch.engine.restore.DataSet;
import io.matriarch.engine.restore.RebuildSettings;
import io.matriarch.engine.restore.RestoreOrder;
import java.util.Map;

/** What the operator must know before confirming an order. */
record Consequences(
        RestoreOrder order, ClusterPicture picture, RestoreOptions options, ProcedureApi api) {
    void addTo(Plan plan) {
        if (order.goal() == RestoreOrder.Goal.CANCEL && options.skipped().contains(order.host())) {
            plan.note(
                    "Commits that only "
                            + order.host()
                            + " has WILL BE LOST. If no leader is elected, run matriarchctl failover with the former primary as the candidate.");
        } else if (order.goal() == RestoreOrder.Goal.ABANDON) {
            plan.note(
                    "Any member may then be elected, also one with the data that was given up. No file in DATA_DIR.restore is deleted but the state of the restore.");
        } else if (order.goal() == RestoreOrder.Goal.REMOVE && order.cutover().hasSwitched()) {
            DataSet unused =
                    order.cutover().serves(DataSet.RESTORED) ? DataSet.PREVIOUS : DataSet.RESTORED;
            plan.note(
                    "This deletes the %s data, if there is any. Only a new restore can bring it back."
                            .formatted(unused.text()));
        } else if (order.goal().isCutover()) {
            addLosses(plan);
            addEffects(plan);
            addLeader(plan);
        }
    }

    private void addLosses(Plan plan) {
        if (picture.view().systemId().isEmpty()) {
            plan.note(
                    RebuildSettings.of(picture.view()).isPresent()
                            ? "The cluster gets the dynamic configuration that the DCS has, and not that of the backup."
                            : "The DCS has no cluster, so the dynamic configuration is taken from the backup.");
            plan.note("Commits that were not archived are lost.");
            return;
        }
        plan.note(
                order.cutover().hasSwitched()
                        ? "All commits since the last cutover WILL BE LOST" + commits() + "."
                        : (order.restoresToEnd()
                                        ? ""
                                        : "All commits after "
                                                + order.target().describe()
                                                + " WILL BE LOST. ")
                                + order.host()
                                + " keeps its present data for --rollback.");
        if (order.restoresToEnd()) {
            addLossesAtEnd(plan);
        }
        if (order.goal() == RestoreOrder.Goal.PROMOTE && order.cutover().hasSwitched()) {
            plan.note(
                    "All commits of the previous data after %s WILL BE LOST again. The restored data keeps the commits from its own time in service."
                            .formatted(order.target().describe()));
        }
        if (order.goal() == RestoreOrder.Goal.PROMOTE && !order.cutover().hadPrimary()) {
            plan.note(
                    "There is no primary, so the data that "
                            + order.host()
                            + " keeps may lack the latest commits.");
        }
        plan.note(
                "Logical replication consumers and standby clusters will be ahead of this cluster. Stop them now, and set them up again afterwards.");
    }

    /** The daemons allow no other loss than those that are named here. */
    private void addLossesAtEnd(Plan plan) {
        if (order.cutover().hadPrimary()) {
            plan.note(
                    "The commits that the primary accepts after the WAL replay has begun WILL BE LOST. To lose none, stop your applications before you restore.");
        }
        order.target()
                .timeline()
                .ifPresent(
                        number ->
                                plan.note(
                                        "The commits that timeline "
                                                + number
                                                + " does not contain WILL BE LOST."));
        plan.note(
                order.acceptsDataLoss()
                        ? "With --accept-data-loss, every commit that the restored data lacks WILL BE LOST, even if a member has it."
                        : "The restore stops before the cutover if a member or the archive has a commit whose loss this plan does not name.");
    }

    private String commits() {
        int timeline = order.cutover().timeline();
        try {
            return picture.view()
                    .leader()
                    .filter(any -> timeline > 0)
                    .map(leader -> ask(leader, "commits", Map.of("timeline", timeline)))
                    .map(it -> ": so far " + it.require(StepDocuments.Commits.class).summary())
                    .orElse("");
        } catch (StepFailure e) {
            return " (could not count them on " + e.getMessage() + ")";
        }
    }

    /**
     * Only data that is already restored can be asked. The daemons repeat the check in any case.
     */
    private void addEffects(Plan plan) {
        plan.note(
                "Subscriptions will be disabled. Unlogged tables will be empty, and --rollback does not bring their rows back.");
        plan.note(
                "Your applications' roles get the passwords of that data. In a generated cluster, matriarchctl apply DIR --reset-password OWNER sets the present one again.");
        if (order.goal() == RestoreOrder.Goal.PROMOTE && options.target().isEmpty()) {
            try {
                RestResponse response = ask(order.host(), "effects", Map.of());
                response.require(StepDocuments.Effects.class).notes().forEach(plan::note);
            } catch (StepFailure e) {
                plan.note("Could not check the restored data on " + e.getMessage() + ".");
            }
        }
    }

    private void addLeader(Plan plan) {
        Map<String, Member> members = picture.view().members();
        Member host = members.get(order.host());
        if (host.tags().nofailover()) {
            plan.note(
                    host.name()
                            + " will be the leader, although it has the tag nofailover. Run matriarchctl switchover afterwards.");
        }
        SyncSites.missingStandby(picture.settings().synchronous(), host, members.values())
                .ifPresent(warning -> plan.note(warning + "."));
    }

    private RestResponse ask(String member, String step, Map<String, Object> arguments) {
        return api.post(member, step, arguments, Restore.CHECK_LIMIT);
    }
}
