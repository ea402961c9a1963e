package io.matriarch.engine.upgrade;

import io.matriarch.engine.model.UpgradePlan;
import io.matriarch.engine.model.UpgradeState.Phase;
import io.matriarch.engine.model.UpgradeStep;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** A numbered step of the plan that the operator sees. It only reports progress. */
record Milestone(String name, String title, Predicate<UpgradeFacts> isReached) {
    String id(UpgradePlan plan) {
        return plan.id() + "/" + name;
    }

    static List<Milestone> of(UpgradeOrder order) {
        if (order.goal() instanceof UpgradeOrder.Rollback rollback) {
            return ofRollback(order.plan(), rollback);
        }
        return order.goal() instanceof UpgradeOrder.Finish finish
                ? ofFinish(order.plan(), finish)
                : ofUpgrade(order);
    }

    private static List<Milestone> ofUpgrade(UpgradeOrder order) {
        String leader = order.plan().leader();
        String version = "PostgreSQL " + order.plan().to();
        List<Milestone> all = new ArrayList<>();
        all.add(
                new Milestone(
                        "prepare",
                        "turn on maintenance mode and prepare the members",
                        f -> f.all(f::isPrepared)));
        all.add(
                new Milestone(
                        "stop",
                        "stop PostgreSQL "
                                + order.plan().from()
                                + " on all members; the outage begins",
                        f -> f.all(name -> f.hasReached(name, Phase.STOPPED))));
        all.add(
                new Milestone(
                        "convert",
                        "run pg_upgrade --link on " + leader,
                        f -> f.hasReached(leader, Phase.BUILT)));
        all.add(
                new Milestone(
                        "start",
                        "start " + version + " on " + leader + "; the outage ends",
                        f ->
                                f.hasDone(leader, UpgradeStep.RESUME_POOLERS)
                                        || f.hasReached(leader, Phase.RELEASED)));
        all.add(new Milestone("resume", "turn off maintenance mode", f -> f.isVerified(leader)));
        if (!order.joining().isEmpty()) {
            all.add(
                    new Milestone(
                            "standbys",
                            "upgrade and start " + String.join(", ", order.joining()),
                            f ->
                                    order.joining().stream()
                                            .allMatch(
                                                    name ->
                                                            f.hasDone(name, UpgradeStep.VERIFY)
                                                                    && f.raw()
                                                                            .view()
                                                                            .isInService(name))));
        }
        for (String spare : order.standbys().stream().filter(order::isSpare).toList()) {
            all.add(
                    new Milestone(
                            "spare",
                            "prepare " + version + " on " + spare + ", but keep its old version",
                            f -> f.hasReached(spare, Phase.BUILT)));
        }
        all.add(new Milestone("analyze", "collect optimizer statistics", ForwardSteps::isAnalyzed));
        return all;
    }

    private static List<Milestone> ofFinish(UpgradePlan plan, UpgradeOrder.Finish finish) {
        List<Milestone> all = new ArrayList<>();
        if (finish.givesUpRollback()) {
            all.add(
                    new Milestone(
                            "give-up",
                            "give up the rollback, and start PostgreSQL " + plan.to() + " again",
                            ForwardSteps::hasGivenUp));
        }
        if (!finish.remaining().isEmpty()) {
            all.add(
                    new Milestone(
                            "remaining",
                            "upgrade and start " + String.join(", ", finish.remaining()),
                            f -> f.all(f::isVerified)));
        }
        all.add(new Milestone("delete", "delete the files of the upgrade", f -> f.all(f::isOut)));
        return all;
    }

    private static List<Milestone> ofRollback(UpgradePlan plan, UpgradeOrder.Rollback rollback) {
        List<Milestone> all = new ArrayList<>();
        all.add(
                new Milestone(
                        "revert",
                        "stop the upgrade and PostgreSQL " + plan.to() + " on all members",
                        f ->
                                rollback.discardsNewData()
                                        ? f.all(f::isReverted)
                                        : rollback.source().map(f::isReverted).orElse(true)));
        rollback.source()
                .ifPresent(
                        name ->
                                all.add(
                                        new Milestone(
                                                "restore",
                                                "start PostgreSQL "
                                                        + plan.from()
                                                        + " as the primary on "
                                                        + name,
                                                f -> rollback.resumed())));
        all.add(
                new Milestone(
                        "rejoin",
                        "turn off maintenance mode and release the members",
                        f -> f.all(f::isOut)));
        all.add(
                new Milestone(
                        "wait",
                        "wait until the standbys stream",
                        f -> f.all(f.raw().view()::isInService)));
        return all;
    }
}
