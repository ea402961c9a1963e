package io.matriarch.cli.apply;

import io.matriarch.cli.flow.PauseFlow;
import io.matriarch.cli.generate.ClusterConfigs;
import io.matriarch.cli.generate.ClusterNode;
import io.matriarch.cli.generate.DynamicSettings;
import io.matriarch.cli.generate.Renewal;
import io.matriarch.cli.generate.StrictMode;
import io.matriarch.cli.generate.Takeover;
import io.matriarch.engine.codec.MaintenanceRunCodec;
import io.matriarch.engine.host.Fact;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.rest.ClusterSettings;
import io.matriarch.engine.restore.RestoreOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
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
        facts.sections().forEach(section -> section.check(plan));
        if (!overwrite) {
            plan.obstacles.addAll(facts.files().edits());
            plan.obstacles.addAll(plan.edits);
        }
        if (plan.obstacles.isEmpty()) {
            facts.nodes().forEach(checks::checkData);
            planner.addSteps();
        }
        return plan;
    }

    private void addSteps() {
        plan.warnings.addAll(Resilience.warnings(facts));
        if (!facts.files().changed().isEmpty()) {
            plan.add(new Step.WriteFiles());
        }
        facts.sections().forEach(section -> section.beforeMembers(plan));
        if (facts.takeover().isPresent()) {
            checkStrictMode();
            new TakeoverPlanner(facts, facts.takeover().get(), plan).addSteps();
        } else if (facts.systemId().isEmpty()
                || facts.sections().stream().anyMatch(SectionPlanner::awaitsRestore)) {
            // An external DCS still has the system ID after the loss of all members.
            firstStart();
        } else if (facts.cluster().outage().isEmpty()
                || facts.leaderHasLostItsAddress() && !facts.needsNewPasswords()) {
            change(facts.cluster().view().orElseThrow());
        } else {
            bringBack(facts.cluster().outage().get());
        }
        if (!plan.partial) {
            facts.sections().forEach(section -> section.afterMembers(plan));
        }
        if (plan.awaitsRestore) {
            DynamicPlanner.planRebuild(facts, plan);
        }
        facts.skipped().forEach(this::checkSkip);
    }

    /** Restarts are left to a later run, because the cluster has no node to spare. */
    private void checkSkip(ClusterNode node) {
        String name = node.name();
        plan.differ("%s is skipped; when it is back, run apply again to complete it", name);
        if (facts.systemId().isEmpty()) {
            plan.refuse(
                    "no other host has data, so %s cannot be skipped: it can have the only copy",
                    name);
        }
        if (facts.cluster().view().filter(view -> view.isLeader(name)).isPresent()) {
            plan.refuse(
                    "%s is the leader, so it cannot be skipped; switch over, or wait for the failover",
                    name);
        }
        if (plan.has(Step.DropOldCa.class)) {
            plan.refuse(
                    "the new CA would lock %s out; finish its replacement without --skip", name);
        }
        if (facts.leaving().stream().anyMatch(host -> facts.cluster().isUp(host.identity()))) {
            plan.refuse("a running node cannot be removed while %s is skipped", name);
        }
        if (plan.has(Step.SetPasswords.class) && facts.cluster().responding().contains(name)) {
            plan.refuse(
                    "%s is running, and would keep the old passwords; stop its daemon, or do not skip it",
                    name);
        }
    }

    /** The hosts remember that the restart is due. */
    private boolean postpones(String restart) {
        if (!facts.skipped().isEmpty()) {
            plan.warn("the restart %s is left to a run without --skip", restart);
        }
        return !facts.skipped().isEmpty();
    }

    private void checkStrictMode() {
        if (Resilience.lacksStandby(facts)) {
            plan.refuse(
                    "in strict mode, all commits would wait, because the primary would have no standby that can be synchronous; add a member, or %s",
                    StrictMode.TURN_OFF);
        }
    }

    private void firstStart() {
        checkStrictMode();
        plan.addFor(Step.Install::new, nodes, Node::needsInstall);
        plan.addFor(Step.Start::new, nodes, node -> !node.runs() || node.hasOtherSettings());
        plan.awaitsRestore = facts.sections().stream().anyMatch(SectionPlanner::awaitsRestore);
        if (plan.awaitsRestore) {
            return;
        }
        facts.files()
                .cluster()
                .section(Takeover.class)
                .ifPresent(
                        it ->
                                plan.refuse(
                                        "cluster.yml has \"%s: %s\", but that member has no database; check its host and postgresql.data_dir, or remove that line to create an empty cluster",
                                        Takeover.KEY, it.member()));
        plan.warn(
                "no member has data, so this %s",
                facts.isStandbyCluster()
                        ? "clones the primary cluster"
                        : "creates a new, empty database");
        awaitAll();
        plan.addFor(Step.CheckLogins::new, nodes, node -> !node.spec().witness());
    }

    /** Stopped daemons, expired certificates or a wrong setting can be the cause of an outage. */
    private void bringBack(String outage) {
        plan.addFor(
                Step.Install::new,
                staying,
                node -> node.needsMoreThanAddressLists() && !facts.needsNewPasswords());
        plan.addFor(Step.Start::new, staying, node -> !node.runs());
        if (!plan.affectsCluster()
                && !facts.files().changed().containsKey(ClusterConfigs.CTL_PEM)) {
            plan.refuse(
                    "%s; %s",
                    outage,
                    facts.needsNewPasswords()
                            ? "no password can change now, so put the present ones into cluster.yml"
                            : "see \"matriarchctl explain\", and check that this host reaches the members' REST API and Raft ports");
        }
        plan.addFor(Step.Wait::new, staying, any -> true);
        plan.warn("%s, so any other change is planned after these steps", outage);
        plan.partial = true;
    }

    private void change(ClusterView view) {
        checkStrictMode();
        boolean ownPause =
                PauseFlow.isPausedByApply(view)
                        && nodes.stream().anyMatch(node -> node.host().has(Fact.PAUSED));
        boolean operatorsPause = ClusterSettings.of(view).pause() && !ownPause;
        if (facts.needsNewPasswords()) {
            facts.staleRoles()
                    .ifPresentOrElse(
                            roles -> plan.add(new Step.SetPasswords(roles)),
                            () ->
                                    plan.refuse(
                                            "the passwords cannot change, because they could not be checked"));
            plan.warn("other users of these roles, such as backup tools, need the new passwords");
        }
        Optional<DynamicPlanner> dynamic =
                facts.merge().map(merge -> new DynamicPlanner(facts, merge, plan));
        dynamic.ifPresentOrElse(
                DynamicPlanner::check,
                () ->
                        plan.differ(
                                "the dynamic configuration could not be read; see \"matriarchctl explain\""));
        new IneffectiveSettings(facts, plan).check();
        Optional<Node> first = tryAccessRules();
        plan.addFor(
                Step.Install::new,
                staying,
                node -> node.needsMoreThanAddressLists() && !first.equals(Optional.of(node)));
        if (ownPause) {
            plan.add(new Step.Resume());
        }
        plan.addFor(Step.Start::new, staying, node -> !node.runs());
        changeMembers(dynamic);
        // Until now, the old lists have told a repeated run which hosts are leaving.
        plan.addFor(
                Step.Install::new,
                staying,
                node -> node.needsInstall() && !node.needsMoreThanAddressLists());
        restartDaemons(view, operatorsPause);
        restartPostgres(dynamic);
        if (facts.files().caStep() == Renewal.SWITCH_CA) {
            plan.addFor(Step.DropOldCa::new, nodes, any -> true);
            plan.warn("clients that do not trust the new CA can no longer connect");
        }
        List<String> faults = new ArrayList<>(facts.cluster().faults());
        new TreeMap<>(facts.cluster().voters())
                .forEach(
                        (address, healthy) -> {
                            if (!healthy) {
                                faults.add(
                                        "the Raft voter "
                                                + address
                                                + " does not respond, or has no leader");
                            }
                        });
        if (plan.affectsCluster() || !faults.isEmpty()) {
            awaitAll();
            plan.addFor(Step.CheckLogins::new, nodes, node -> !node.spec().witness());
        }
        if (operatorsPause && plan.has(Step.Start.class, MembershipSteps.Retire.class)) {
            plan.refuse(
                    "maintenance mode is on, so the daemons do not start or stop PostgreSQL; run \"matriarchctl resume\" first");
        }
        faults.forEach(fault -> plan.differ("%s", fault));
        MaintenanceRunCodec.read(view)
                .filter(run -> RestoreOrder.testIn(run).isEmpty())
                .ifPresent(this::checkProcedure);
    }

    private void changeMembers(Optional<DynamicPlanner> dynamic) {
        dynamic.filter(it -> !it.needsHealthyCluster()).ifPresent(DynamicPlanner::addSteps);
        new MembershipPlanner(facts, plan).addSteps();
        dynamic.filter(it -> it.needsHealthyCluster() && !it.merge().writes().isEmpty())
                .ifPresent(
                        it -> {
                            awaitAll();
                            it.addSteps();
                        });
    }

    /** New local rules go to one standby first. */
    private Optional<Node> tryAccessRules() {
        if (!facts.changesLocalAccessRules()) {
            return Optional.empty();
        }
        plan.warn(
                "local pg_hba and pg_ident rules replace all those of the dynamic configuration; a client that they omit cannot connect");
        if (facts.needsNewPasswords()
                || staying.stream()
                        .anyMatch(
                                node ->
                                        node.changes()
                                                .contains("restapi.authentication.password"))) {
            plan.refuse("change the access rules and the passwords in separate runs");
        }
        Optional<Node> standby = facts.trialStandby();
        plan.addFor(Step.Install::new, standby.stream().toList(), Node::needsMoreThanAddressLists);
        standby.ifPresent(node -> plan.add(new DynamicSteps.CheckLocalRules(node)));
        return standby;
    }

    private void checkProcedure(MaintenanceRun run) {
        String text = "the %s. %s".formatted(run.summary(), run.hint());
        (plan.has(MembershipSteps.Retire.class, Step.RestartDaemon.class, Step.SetPasswords.class)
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
        if (outdated.isEmpty() || postpones("of the daemons")) {
            return;
        }
        awaitAll();
        if (!operatorsPause) {
            plan.add(new Step.Pause());
        }
        outdated.forEach(node -> plan.add(new Step.RestartDaemon(node)));
        if (!operatorsPause) {
            plan.add(new Step.Resume());
        }
        plan.warn(
                "health checks fail while a daemon restarts, so a load balancer can close that member's sessions");
    }

    /** A restart that only an {@code edit-config} needs is left to the operator. */
    private void restartPostgres(Optional<DynamicPlanner> dynamic) {
        Set<String> pending = new TreeSet<>();
        facts.cluster()
                .members()
                .forEach(member -> pending.addAll(member.pendingRestart().keySet()));
        Set<String> parameters = new TreeSet<>();
        for (Node node : staying) {
            node.restartParameters().forEach(parameters::add);
            node.host().get(Fact.PARAMETERS_DUE).lines().forEach(parameters::add);
        }
        dynamic.ifPresent(it -> it.restartFor(pending).forEach(parameters::add));
        if (!parameters.isEmpty() && !postpones("that PostgreSQL may need")) {
            awaitAll();
            plan.add(new Step.RestartPostgres(List.copyOf(parameters)));
            if (nodes.stream().filter(Node::canLead).count() < 3
                    || !parameters.containsAll(pending)
                    || parameters.stream()
                            .anyMatch(
                                    it ->
                                            it.startsWith("max_")
                                                    && DynamicSettings.isDynamicOnly(
                                                            Node.PARAMETERS + it))) {
                plan.warn(
                        "a rolling restart restarts the primary in place if no replica can take over, or if a lower limit is pending; in strict mode, commits wait while the only standby restarts");
            }
        }
        pending.removeAll(parameters);
        if (!pending.isEmpty()) {
            plan.differ(
                    "a restart is pending for %s; \"matriarchctl restart --rolling --pending\" applies it",
                    String.join(", ", pending));
        }
    }

    private void awaitAll() {
        plan.addFor(Step.Wait::new, nodes, any -> true);
    }
}
