package io.matriarch.cli.restore;

import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.maintenance.Plan;
import io.matriarch.cli.maintenance.Procedure;
import io.matriarch.cli.maintenance.ProcedureApi;
import io.matriarch.cli.maintenance.StepFailure;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.SyncSites;
import io.matriarch.engine.procedure.Directive;
import io.matriarch.engine.procedure.MemberProgress;
import io.matriarch.engine.restore.RestoreOrder;
import io.matriarch.engine.restore.RestorePlanner;
import io.matriarch.engine.restore.RestoreState;
import io.matriarch.engine.restore.RestoreTarget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;

/** Checks the members, and turns the command into an order for the daemons. */
public record Restore(CtlSession session, RestoreOptions options) implements Procedure {
    private static final Duration CHECK_LIMIT = Duration.ofMinutes(10);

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

    private ProcedureApi api(ClusterView view) {
        return new ProcedureApi(session.api(), view, "/restore");
    }

    @Override
    public Plan plan(ClusterPicture picture, Optional<MaintenanceRun> earlier) {
        ClusterView view = picture.view();
        List<String> failures = new ArrayList<>();
        Map<String, Optional<RestoreState>> states = new TreeMap<>();
        progress(view, failures::add)
                .forEach((name, progress) -> states.put(name, RestoreState.of(progress.state())));
        RestorePlanner planner = new RestorePlanner(view, states, options.skipped());
        Plan plan = new Plan();
        if (planner.current().isEmpty()
                && failures.isEmpty()
                && Set.of(RestoreOptions.Action.DISCARD, RestoreOptions.Action.END_TEST)
                        .contains(options.action())) {
            return plan;
        }
        if (options.relative() && planner.current().isPresent()) {
            return plan.obstacle(
                    "a relative time would move the target of the unfinished restore, which is "
                            + planner.current().get().target().describe()
                            + "; give an absolute time");
        }
        try {
            RestoreOrder order = order(planner, plan);
            if (order.goal().isCutover() && picture.isStandbyCluster()) {
                return plan.obstacle(
                        "a standby cluster cannot be promoted from a backup; restore its primary cluster");
            }
            Optional<MaintenanceRun> watched =
                    earlier.filter(
                            run ->
                                    run.isRunByDaemons()
                                            && run.error().isEmpty()
                                            && RestoreOrder.in(run.data()).asksForTheSameAs(order));
            if (planner.current().filter(last -> last.attempt() == order.attempt()).isEmpty()) {
                addConsequences(order, view, plan);
                warnOfMissingStandby(order, picture, plan);
            }
            return plan.delegate(
                    new Plan.Delegation(
                            watched.map(Directive.Write::of).orElseGet(order::begin),
                            now -> List.copyOf(progress(now, any -> {}).values()),
                            run -> deviation(order, run)));
        } catch (RestorePlanner.Refusal | StepFailure e) {
            failures.forEach(plan::obstacle);
            return plan.obstacle(e.getMessage());
        }
    }

    private Map<String, MemberProgress> progress(ClusterView view, Consumer<String> failures) {
        Map<String, MemberProgress> responses = new TreeMap<>();
        for (ProcedureApi.Response response :
                api(view).progress(List.copyOf(view.members().keySet()))) {
            response.failure()
                    .ifPresentOrElse(
                            failures,
                            () ->
                                    responses.put(
                                            response.member(), MemberProgress.of(response.json())));
        }
        return responses;
    }

    private RestoreOrder order(RestorePlanner planner, Plan plan) {
        return switch (options.action()) {
            case END_TEST -> planner.endTest();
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
        ClusterView view = planner.view();
        Optional<StepFailure> first = Optional.empty();
        for (String host :
                options.member()
                        .or(() -> planner.current().map(RestoreOrder::host))
                        .map(List::of)
                        .orElseGet(planner::candidates)) {
            String id = UUID.randomUUID().toString();
            RestoreOrder order =
                    options.action() == RestoreOptions.Action.TEST
                            ? planner.test(id, host, target)
                            : planner.recover(
                                    id,
                                    host,
                                    target,
                                    options.action() == RestoreOptions.Action.PROMOTE);
            try {
                if (!order.cutover().isUnderWay()) {
                    plan.note(
                            host
                                    + " restores "
                                    + api(view)
                                            .post(
                                                    host,
                                                    "check",
                                                    Map.of(
                                                            "target",
                                                            target.toJson(),
                                                            "promote",
                                                            order.goal().isCutover()),
                                                    CHECK_LIMIT)
                                            .get("source")
                                    + ".");
                }
                return order;
            } catch (StepFailure e) {
                first = first.or(() -> Optional.of(e));
            }
        }
        throw first.orElseGet(
                () ->
                        new StepFailure(
                                "no member can run the restore; check the name of the cluster, and start the daemons"));
    }

    private void addConsequences(RestoreOrder order, ClusterView view, Plan plan) {
        if (order.goal() == RestoreOrder.Goal.CANCEL && options.skipped().contains(order.host())) {
            plan.note(
                    "Commits that only "
                            + order.host()
                            + " has WILL BE LOST. If no leader is elected, run matriarchctl failover with the former primary as the candidate.");
        } else if (order.goal() == RestoreOrder.Goal.ABANDON) {
            plan.note(
                    "Any member may then be elected, also one with the data that was given up. No file in DATA_DIR.restore is deleted but the state of the restore.");
        } else if (order.goal() == RestoreOrder.Goal.REMOVE && order.cutover().hasSwitched()) {
            plan.note("After this, only a new restore can bring the other data back.");
        } else if (order.goal().isCutover() && view.systemId().isEmpty()) {
            plan.note(
                    "The DCS has no cluster, so the dynamic configuration is taken from the backup.");
        } else if (order.goal().isCutover()) {
            plan.note(
                    order.cutover().hasSwitched()
                            ? "All commits since the last cutover WILL BE LOST"
                                    + commits(order, view)
                                    + "."
                            : "All commits after %s WILL BE LOST. %s keeps its present data for --rollback."
                                    .formatted(order.target().describe(), order.host()));
            if (order.goal() == RestoreOrder.Goal.PROMOTE && !order.cutover().hadPrimary()) {
                plan.note(
                        "There is no primary, so the data that "
                                + order.host()
                                + " keeps may lack the latest commits.");
            }
            plan.note(
                    "Logical replication consumers and standby clusters will be ahead of this cluster. Stop them now, and set them up again afterwards.");
        }
    }

    private static void warnOfMissingStandby(
            RestoreOrder order, ClusterPicture picture, Plan plan) {
        Map<String, Member> members = picture.view().members();
        if (order.goal().isCutover()) {
            SyncSites.missingStandby(
                            picture.settings().synchronous(),
                            members.get(order.host()),
                            members.values())
                    .ifPresent(warning -> plan.note(warning + "."));
        }
    }

    private String commits(RestoreOrder order, ClusterView view) {
        try {
            return view.leader()
                    .filter(any -> order.cutover().timeline() > 0)
                    .map(
                            leader ->
                                    ": so far "
                                            + api(view)
                                                    .post(
                                                            leader,
                                                            "commits",
                                                            Map.of(
                                                                    "timeline",
                                                                    order.cutover().timeline()),
                                                            CHECK_LIMIT)
                                                    .get("summary"))
                    .orElse("");
        } catch (StepFailure e) {
            return " (could not count them on " + e.getMessage() + ")";
        }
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
