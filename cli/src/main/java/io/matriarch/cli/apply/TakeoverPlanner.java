package io.matriarch.cli.apply;

import io.matriarch.cli.generate.DynamicSettings;
import io.matriarch.cli.generate.StrictMode;
import io.matriarch.engine.host.Fact;
import java.util.List;
import java.util.Map;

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
        if (node.host().has(Fact.FOREIGN_SERVER)) {
            Map<String, String> parameters = node.firstParameters();
            plan.add(
                    new TakeoverSteps.Restart(
                            node,
                            node.host()
                                    .get(Fact.ALTERED)
                                    .lines()
                                    .filter(parameters::containsKey)
                                    .toList()));
        }
        plan.add(new TakeoverSteps.AwaitStandbys());
        plan.add(
                new TakeoverSteps.Complete(
                        node, StrictMode.isOn(DynamicSettings.of(facts.files().cluster()))));
        plan.addFor(Step.CheckLogins::new, facts.nodes(), it -> !it.spec().witness());
    }
}
