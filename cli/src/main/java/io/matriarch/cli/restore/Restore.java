package io.matriarch.cli.restore;

import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.maintenance.Plan;
import io.matriarch.cli.maintenance.Procedure;
import io.matriarch.cli.maintenance.ProcedureApi;
import io.matriarch.cli.maintenance.StepFailure;
import io.matriarch.engine.api.StepDocuments;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.procedure.Directive;
import io.matriarch.engine.restore.RestoreOrder;
import io.matriarch.engine.restore.RestorePlanner;
import io.matriarch.engine.restore.RestoreTarget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Checks the members, and turns the command into an order for the daemons.
 *
 * @param id of the restore, if this command begins a new one
 */
public record Restore(CtlSession session, RestoreOptions options, String id) implements Procedure {
    static final Duration CHECK_LIMIT = Duration.ofMinutes(10);

    public Restore(CtlSession session, RestoreOptions options) {
        this(session, options, UUID.randomUUID().toString());
    }

    @Override
    public String name() {
        return MaintenanceRun.RESTORE;
    }

    @Override
    public String hint() {
        return "Run matriarchctl restore again.";
    }

    @Override
    public boolean createsCluster() {
        return true;
    }

    @Override
    public boolean cancelsRestoreTest() {
        return Set.of(
                        RestoreOptions.Action.RECOVER,
                        RestoreOptions.Action.PROMOTE,
                        RestoreOptions.Action.TEST)
                .contains(options.action());
    }

    private ProcedureApi api(ClusterView view) {
        return new ProcedureApi(session.api(), view, "/restore");
    }

    @Override
    public Plan plan(ClusterPicture picture, Optional<MaintenanceRun> earlier) {
        ClusterView view = picture.view();
        List<String> failures = new ArrayList<>();
        RestorePlanner planner =
                RestorePlanner.of(view, api(view).progressOfAll(failures::add), options.skipped());
        Plan plan = new Plan();
        if (planner.current().isEmpty()
                && failures.isEmpty()
                && options.action() == RestoreOptions.Action.DISCARD) {
            return plan;
        }
        if (options.relative() && planner.current().isPresent() && !planner.hasOnlyTest()) {
            return plan.obstacle(
                    "a relative time would move the target of the unfinished restore, which is "
                            + planner.current().get().target().describe()
                            + "; give an absolute time");
        }
        try {
            RestoreOrder planned = order(planner, plan);
            RestoreOrder order = options.acceptsDataLoss() ? planned.acceptingDataLoss() : planned;
            if (order.goal().isCutover() && picture.isStandbyCluster()) {
                return plan.obstacle(
                        "a standby cluster cannot be promoted from a backup; restore its primary cluster");
            }
            Optional<MaintenanceRun> watched = earlier.filter(order::isCarriedOutBy);
            if (planner.current().filter(last -> last.attempt() == order.attempt()).isEmpty()) {
                new Consequences(order, picture, options, api(view)).addTo(plan);
            }
            return plan.delegate(
                    new Plan.Delegation(
                            watched.map(Directive.Write::of).orElseGet(order::begin),
                            now -> api(now).progressOfAll(any -> {}),
                            run -> deviation(order, run)));
        } catch (RestorePlanner.Refusal | StepFailure e) {
            failures.forEach(plan::obstacle);
            return plan.obstacle(e.getMessage());
        }
    }

    private RestoreOrder order(RestorePlanner planner, Plan plan) {
        return switch (options.action()) {
            case SCHEDULED_TEST -> scheduledTest(planner, plan);
            case ABANDON -> planner.abandon();
            case RECOVER, PROMOTE, TEST ->
                    options.target()
                            .map(target -> recover(planner, target, plan))
                            .orElseGet(planner::promote);
            case ROLLBACK -> planner.rollback();
            case DISCARD, FINISH ->
                    planner.remove(options.action() == RestoreOptions.Action.FINISH);
        };
    }

    /** Takes the first candidate that passes the check. */
    private RestoreOrder recover(RestorePlanner planner, RestoreTarget target, Plan plan) {
        boolean promote = options.action() == RestoreOptions.Action.PROMOTE;
        Optional<String> chosen =
                options.member().or(() -> planner.current().map(RestoreOrder::host));
        List<String> rejections = new ArrayList<>();
        for (String host : chosen.map(List::of).orElseGet(planner::candidates)) {
            if (promote && chosen.isEmpty() && planner.mustNotLead(host)) {
                rejections.add(
                        "%1$s has the tag nofailover; start another member, or add --member %1$s"
                                .formatted(host));
                continue;
            }

            RestoreOrder order =
                    options.action() == RestoreOptions.Action.TEST
                            ? planner.test(id, host, target)
                            : planner.recover(id, host, target, promote);
            try {
                if (!order.cutover().isUnderWay()) {
                    check(order, planner.view(), plan);
                }
                rejections.forEach(reason -> plan.note("Passed over " + reason + "."));
                return order;
            } catch (StepFailure e) {
                rejections.add(e.getMessage());
            }
        }
        throw new StepFailure(
                rejections.isEmpty()
                        ? "no member can run the restore; check the name of the cluster, and start the daemons"
                        : rejections.get(0));
    }

    /**
     * The operator does not see the output of a timer. So if no standby passes the check, the best
     * one runs the test regardless, and records why it fails.
     */
    private RestoreOrder scheduledTest(RestorePlanner planner, Plan plan) {
        List<String> hosts = planner.testCandidates();
        if (planner.current().isPresent() || hosts.isEmpty()) {
            throw new StepFailure(
                    planner.current().isPresent()
                            ? "another restore is unfinished"
                            : "no standby is streaming");
        }
        RestoreTarget end = options.target().orElseThrow();
        for (String host : hosts) {
            try {
                RestoreOrder order = planner.test(id, host, end);
                check(order, planner.view(), plan);
                return order;
            } catch (StepFailure e) {
                plan.note("The check has failed on " + e.getMessage() + ".");
            }
        }
        return planner.test(id, hosts.get(0), end);
    }

    private void check(RestoreOrder order, ClusterView view, Plan plan) {
        Map<String, Object> request =
                Map.of("target", order.target().toJson(), "promote", order.goal().isCutover());
        RestResponse response = api(view).post(order.host(), "check", request, CHECK_LIMIT);
        StepDocuments.RestoreCheck result = response.require(StepDocuments.RestoreCheck.class);
        plan.note(order.host() + " restores " + result.source() + ".");
        result.notes().forEach(plan::note);
    }

    private static Optional<String> deviation(RestoreOrder given, MaintenanceRun run) {
        Optional<RestoreOrder> now =
                Optional.of(run)
                        .filter(it -> it.procedure().equals(MaintenanceRun.RESTORE))
                        .map(it -> RestoreOrder.in(it.data()));
        return now.filter(it -> it.id().equals(given.id()) && it.attempt() == given.attempt())
                        .isPresent()
                ? Optional.empty()
                : now.flatMap(RestoreOrder::cause)
                        .or(() -> Optional.of("another command has replaced this one"));
    }
}
