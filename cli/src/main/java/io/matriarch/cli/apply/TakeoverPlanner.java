package io.matriarch.cli.apply;

import io.matriarch.cli.generate.DynamicSettings;
import io.matriarch.cli.generate.StrictMode;
import io.matriarch.engine.host.Fact;
import io.matriarch.engine.model.ClusterView;
import java.util.List;

/**
 * Plans how an existing server becomes the first primary. It keeps running until its daemon has the
 * lease, and then restarts once. Strict mode comes last, because commits would wait for the first
 * base backup. Pure.
 */
record TakeoverPlanner(Facts facts, Node node, ApplyPlan plan) {
    void addSteps() {
        if (!facts.skipped().isEmpty()) {
            plan.refuse("a takeover needs all hosts, so it cannot have --skip");
        }
        if (!node.canLead()) {
            plan.refuse(
                    "%s has the existing server, so it cannot have the tag nofailover before the takeover is complete",
                    node.name());
        }
        List<Node> others = facts.nodes().stream().filter(it -> !it.equals(node)).toList();
        plan.addFor(Step.Install::new, others, Node::needsInstall);
        plan.addFor(Step.Start::new, others, it -> !it.runs() || it.changesNeedDaemonRestart());
        if (!node.hasTakenOver()) {
            plan.add(new TakeoverSteps.Prepare(node));
        } else if (node.needsInstall()) {
            plan.add(new TakeoverSteps.Reinstall(node));
        }
        if (!node.runs()) {
            plan.add(new TakeoverSteps.StartDaemon(node));
        }
        plan.add(new Step.Wait(List.of(node)));
        if (node.hasTakenOver()) {
            facts.merge().ifPresent(merge -> new DynamicPlanner(facts, merge, plan).showWrites());
            plan.add(new TakeoverSteps.UpdateDynamic());
        }
        List<String> altered =
                node.host()
                        .get(Fact.ALTERED)
                        .lines()
                        .filter(node.firstParameters()::containsKey)
                        .toList();
        boolean leads =
                facts.cluster()
                        .view()
                        .flatMap(ClusterView::leader)
                        .orElse(node.name())
                        .equals(node.name());
        // After a reboot, the daemon has started the server, but ALTER SYSTEM still overrides it.
        if (leads && (node.host().has(Fact.FOREIGN_SERVER) || !altered.isEmpty())) {
            plan.add(new TakeoverSteps.Restart(node, altered));
        }
        plan.add(new TakeoverSteps.AwaitStandbys());
        plan.add(
                new TakeoverSteps.Complete(
                        node, StrictMode.isOn(DynamicSettings.of(facts.files().cluster()))));
        plan.addFor(Step.CheckLogins::new, facts.nodes(), it -> !it.spec().witness());
    }
}
