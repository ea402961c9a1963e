package io.matriarch.cli.upgrade;

import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.maintenance.Plan;
import io.matriarch.cli.maintenance.Procedure;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.procedure.Directive;
import io.matriarch.engine.upgrade.OrderPlanner;
import io.matriarch.engine.upgrade.UpgradeOrder;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Plans an upgrade, its finish or its rollback, for the daemons to run. */
public final class Upgrade implements Procedure {
    private final CtlSession session;
    private final UpgradeOptions options;

    public Upgrade(CtlSession session, UpgradeOptions options) {
        this.session = session;
        this.options = options;
    }

    @Override
    public String name() {
        return MaintenanceRun.MAJOR_UPGRADE;
    }

    @Override
    public String hint() {
        return "Run the matriarchctl upgrade command again.";
    }

    @Override
    public Plan plan(ClusterPicture picture, Optional<MaintenanceRun> earlier) {
        Participants members = ask(picture.view());
        OrderPlanner planner =
                new OrderPlanner(
                        picture.view(),
                        members.states(),
                        List.copyOf(options.skipped()),
                        options.stallTimeout());
        Plan plan = new Plan();
        // Watching changes nothing, so it needs no response from the members.
        if (planner.active().filter(this::canWatch).isPresent()
                && earlier.orElseThrow().error().isEmpty()) {
            return plan.delegate(delegation(Directive.Write.of(earlier.get())));
        }
        members.requireAll(planner.unfinished(), plan);
        if (planner.unfinished().isEmpty() && options.action() == UpgradeOptions.Action.UPGRADE) {
            return new Preflight(members, picture, options, plan)
                    .run(ownsPause(earlier))
                    .map(upgrade -> add(planner.begin(upgrade), plan))
                    .orElse(plan);
        }
        if (plan.hasObstacles()) {
            return plan;
        }
        if (planner.unfinished().isEmpty()) {
            return endLeftoverRun(members, earlier, plan);
        }
        return add(
                switch (options.action()) {
                    case UPGRADE -> planner.resume(options.binDir());
                    case FINISH -> planner.finish();
                    case ROLLBACK -> planner.rollback();
                },
                plan);
    }

    /** Only an earlier release leaves maintenance mode on when no member has a state. */
    private static boolean ownsPause(Optional<MaintenanceRun> earlier) {
        return earlier.filter(run -> UpgradeOrder.in(run).isEmpty()).isPresent();
    }

    private Participants ask(ClusterView view) {
        return new Participants(session.api(), view, options.skipped());
    }

    private boolean canWatch(UpgradeOrder order) {
        return isRequested(order)
                || options.action() == UpgradeOptions.Action.UPGRADE
                        && order.rollback().flatMap(UpgradeOrder.Rollback::cause).isPresent();
    }

    private boolean isRequested(UpgradeOrder order) {
        return order.skipped().containsAll(options.skipped())
                && switch (options.action()) {
                    case UPGRADE ->
                            order.goal() instanceof UpgradeOrder.Upgrade
                                    && order.plan().binDir().equals(options.binDir());
                    case FINISH -> order.goal() instanceof UpgradeOrder.Finish;
                    case ROLLBACK ->
                            order.rollback().filter(it -> it.cause().isEmpty()).isPresent();
                };
    }

    private Plan add(OrderPlanner.Result result, Plan plan) {
        if (result instanceof OrderPlanner.Accepted accepted) {
            accepted.notes().forEach(plan::note);
            return plan.delegate(delegation(accepted.order().begin()));
        }
        return plan.obstacle(((OrderPlanner.Refused) result).reason());
    }

    private Plan.Delegation delegation(Directive.Write order) {
        return new Plan.Delegation(order, view -> ask(view).responses(), this::deviation);
    }

    private Optional<String> deviation(MaintenanceRun run) {
        Optional<UpgradeOrder> order = UpgradeOrder.in(run);
        Optional<UpgradeOrder.Rollback> rollback = order.flatMap(UpgradeOrder::rollback);
        if (order.filter(this::isRequested).isPresent()) {
            return Optional.empty();
        }
        return Optional.of(
                rollback.map(
                                it ->
                                        it.cause().orElse("an operator has requested a rollback")
                                                + "; returning to PostgreSQL "
                                                + order.get().plan().from())
                        .orElse(
                                "the cluster has moved on to the new version since this command was planned"));
    }

    /** No member has a state, but an attempt has left its run, and perhaps maintenance mode. */
    private Plan endLeftoverRun(Participants members, Optional<MaintenanceRun> earlier, Plan plan) {
        // An earlier release has marked its run in this way.
        boolean finishing = earlier.filter(run -> run.data().containsKey("finishing")).isPresent();
        if (options.action() == UpgradeOptions.Action.FINISH) {
            return finishing
                    ? plan
                    : plan.obstacle(
                            "no member has an upgrade to finish"
                                    + (earlier.isPresent()
                                            ? "; use --rollback to end the failed attempt"
                                            : ""));
        }
        if (earlier.isEmpty() || finishing) {
            return plan.obstacle("there is no unfinished upgrade to roll back");
        }
        if (!ownsPause(earlier)) {
            return plan;
        }
        if (members.registered().isEmpty()) {
            return plan.obstacle("no member is running");
        }
        return plan.step(
                UUID.randomUUID().toString(),
                "turn off maintenance mode",
                context -> members.resume(members.registered().get(0)));
    }
}
