package io.matriarch.cli.apply;

import io.matriarch.cli.apply.HostFacts.Fact;
import io.matriarch.cli.apply.Step.Kind;
import io.matriarch.cli.generate.ClusterSpec;
import io.matriarch.cli.generate.Renewal;
import io.matriarch.engine.codec.MaintenanceRunCodec;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.rest.ClusterSettings;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Makes the plan of {@code apply}. Pure. */
final class Planner {
    private final Facts facts;
    private final List<Node> nodes;
    private final List<Node> staying;
    private final ApplyPlan plan = new ApplyPlan();

    private Planner(Facts facts) {
        this.facts = facts;
        this.nodes = facts.nodes();
        this.staying = nodes.stream().filter(Node::stays).toList();
    }

    /**
     * @param overwrite whether files that were edited by hand may be replaced
     */
    static ApplyPlan plan(Facts facts, boolean overwrite) {
        Planner planner = new Planner(facts);
        ApplyPlan plan = planner.plan;
        HostChecks checks = new HostChecks(facts, plan, overwrite);
        facts.nodes().forEach(checks::check);
        plan.obstacles.addAll(facts.errors());
        if (!overwrite) {
            plan.obstacles.addAll(facts.files().edits());
        }
        if (plan.obstacles.isEmpty()) {
            facts.nodes().forEach(checks::checkData);
            planner.addSteps();
        }
        return plan;
    }

    private void addSteps() {
        ClusterSpec cluster = facts.files().cluster();
        if (cluster.members().size() == 1) {
            plan.warn(
                    "with one member, there is no failover; add a second one%s",
                    cluster.usesRaft() && nodes.size() == 1 ? ", and a witness" : "");
        }
        if (cluster.usesRaft() && nodes.size() == 2) {
            plan.warn(
                    "with two Raft voters, there is no failover, and the loss of either one stops all writes; add a witness");
        }
        if (!facts.files().changed().isEmpty()) {
            plan.add(Kind.WRITE);
        }
        if (facts.systemId().isEmpty()) {
            firstStart();
        } else if (facts.cluster().outage().isEmpty() || facts.leaderHasLostItsAddress()) {
            change(facts.cluster().view().orElseThrow());
        } else {
            bringBack(facts.cluster().outage().get());
        }
    }

    private void firstStart() {
        plan.warn("no member has data, so this creates a new, empty database");
        plan.addFor(Kind.INSTALL, nodes, Node::needsInstall);
        plan.addFor(Kind.START, nodes, node -> !node.runs() || node.hasOtherSettings());
        awaitAll();
        plan.add(Kind.CHECK_LOGINS);
    }

    /** Stopped daemons, expired certificates or a wrong setting can be the cause of an outage. */
    private void bringBack(String outage) {
        plan.addFor(Kind.INSTALL, staying, Node::needsMoreThanAddressLists);
        plan.addFor(Kind.START, staying, node -> !node.runs());
        if (!plan.affectsCluster() || staying.stream().anyMatch(Node::changesPassword)) {
            plan.refuse(
                    "%s; see \"matriarchctl explain\", and check that this host reaches the members' REST API and Raft ports",
                    outage);
        }
        plan.addFor(Kind.WAIT, staying, any -> true);
        plan.warn("%s, so any other change is planned after these steps", outage);
        plan.partial = true;
    }

    private void change(ClusterView view) {
        boolean ownPause = nodes.stream().anyMatch(node -> node.host().has(Fact.PAUSED));
        boolean operatorsPause = ClusterSettings.of(view).pause() && !ownPause;
        if (!facts.staleRoles().isEmpty()) {
            plan.add(Kind.SET_PASSWORDS, facts.staleRoles().toArray(String[]::new));
            plan.warn("other users of these roles, such as backup tools, need the new passwords");
        }
        plan.addFor(Kind.INSTALL, staying, Node::needsMoreThanAddressLists);
        if (ownPause) {
            plan.add(Kind.RESUME);
        }
        plan.addFor(Kind.START, staying, node -> !node.runs());
        new MembershipPlanner(facts, plan).addSteps();
        // Until now, the old lists have told a repeated run which hosts are leaving.
        plan.addFor(
                Kind.INSTALL,
                staying,
                node -> node.needsInstall() && !node.needsMoreThanAddressLists());
        restartDaemons(view, operatorsPause);
        restartPostgres();
        if (facts.files().caStep() == Renewal.SWITCH_CA) {
            plan.addFor(Kind.DROP_OLD_CA, nodes, any -> true);
            plan.warn("clients that do not trust the new CA can no longer connect");
        }
        if (plan.affectsCluster()
                || !facts.cluster().membersHealthy()
                || facts.cluster().voters().containsValue(false)) {
            awaitAll();
            plan.add(Kind.CHECK_LOGINS);
        }
        if (operatorsPause && plan.has(Kind.START, Kind.RETIRE)) {
            plan.refuse(
                    "maintenance mode is on, so the daemons do not start or stop PostgreSQL; run \"matriarchctl resume\" first");
        }
        MaintenanceRunCodec.read(view).ifPresent(this::checkProcedure);
    }

    private void checkProcedure(MaintenanceRun run) {
        String text = "the %s. %s".formatted(run.summary(), run.hint());
        (plan.has(Kind.RETIRE, Kind.RESTART_DAEMON, Kind.SET_PASSWORDS)
                        ? plan.obstacles
                        : plan.warnings)
                .add(text);
    }

    private void restartDaemons(ClusterView view, boolean operatorsPause) {
        List<Node> outdated =
                staying.stream()
                        .filter(
                                node ->
                                        node.runs()
                                                && (node.host().has(Fact.OUTDATED)
                                                        || node.changesNeedDaemonRestart()))
                        .sorted(Comparator.comparing(node -> view.isLeader(node.name())))
                        .toList();
        if (outdated.isEmpty()) {
            return;
        }
        awaitAll();
        if (!operatorsPause) {
            plan.add(Kind.PAUSE);
        }
        outdated.forEach(node -> plan.add(Kind.RESTART_DAEMON, node.name()));
        if (!operatorsPause) {
            plan.add(Kind.RESUME);
        }
        plan.warn(
                "health checks fail while a daemon restarts, so a load balancer can close that member's sessions");
    }

    /** A restart that only the dynamic configuration needs is left to the operator. */
    private void restartPostgres() {
        Set<String> pending = new TreeSet<>();
        facts.cluster()
                .members()
                .forEach(member -> pending.addAll(member.pendingRestart().keySet()));
        Set<String> parameters = new TreeSet<>();
        for (Node node : staying) {
            Node.parameters(node.changes()).forEach(parameters::add);
            Set<String> paths = new HashSet<>(node.wanted().settings().keySet());
            paths.remove("postgresql.auto_tune");
            Node.parameters(paths).filter(pending::contains).forEach(parameters::add);
        }
        if (!parameters.isEmpty()) {
            awaitAll();
            plan.add(Kind.RESTART_POSTGRES, parameters.toArray(String[]::new));
        }
        pending.removeAll(parameters);
        if (!pending.isEmpty()) {
            plan.warn(
                    "a restart is pending for %s; \"matriarchctl restart --rolling --pending\" applies it",
                    String.join(", ", pending));
        }
    }

    private void awaitAll() {
        plan.addFor(Kind.WAIT, nodes, any -> true);
    }
}
