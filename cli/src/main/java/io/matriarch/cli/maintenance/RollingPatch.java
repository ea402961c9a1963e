package io.matriarch.cli.maintenance;

import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.cli.client.CtlSession;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.plugin.RaftAdministration;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Patches one host at a time: the witnesses, the replicas, and after one switchover the former
 * leader.
 */
public record RollingPatch(CtlSession session, Hosts hosts, Duration timeout) implements Procedure {
    /** The hosts of the cluster, by the names of their nodes. */
    public interface Hosts {
        List<String> members();

        /** The address of each witness. */
        Map<String, String> witnesses();

        /** None with another DCS than embedded Raft. */
        List<RaftAdministration.Member> voters();

        /** Why a host cannot be patched, or would not come back. */
        List<String> obstacles();

        /** What the next two methods do, for the plan. */
        String title(String node);

        void runCommand(String node, Consumer<String> report);

        /** Reboots the host or restarts the daemon, and returns when that has happened. */
        void restart(String node) throws InterruptedException;
    }

    @Override
    public String name() {
        return "rolling update";
    }

    @Override
    public String hint() {
        return "To resume it, repeat the command \"matriarchctl patch\"; add --cancel to give it up.";
    }

    private static String id(String node) {
        return "patch " + node;
    }

    @Override
    public Plan plan(ClusterPicture picture, Optional<MaintenanceRun> earlier) {
        Plan plan = new Plan();
        ClusterHealth health = ClusterHealth.of(session.api(), picture.view());
        check(plan, picture, health);
        if (plan.hasObstacles()) {
            return plan;
        }
        Set<String> members = health.statuses().keySet();
        RestartSteps steps = new RestartSteps(session.api(), members, timeout);
        RestartOrder order = new RestartOrder(picture, health, members, steps);
        String leader = picture.view().leader().orElseThrow();
        Stream.concat(hosts.witnesses().keySet().stream(), order.selectedReplicas().stream())
                .forEach(node -> addStep(plan, steps, node, false));
        boolean done = earlier.filter(run -> run.isDone(id(leader))).isPresent();
        boolean inPlace = !done && !order.addSwitchover(plan);
        if (inPlace) {
            plan.note(
                    "no replica can take over from %s, so writes fail until it is back"
                            .formatted(leader));
        }
        addStep(plan, steps, leader, inPlace);
        return plan.step("verify", "check that all members are healthy", steps::verify);
    }

    private void check(Plan plan, ClusterPicture picture, ClusterHealth health) {
        RestartChecks checks = new RestartChecks(session);
        checks.checkCluster(plan, picture, health, Set.copyOf(hosts.members()));
        StopCheck stop = new StopCheck(health, hosts.voters());
        stop.unhealthyVoters(_ -> true).forEach(plan::obstacle);
        hosts.obstacles().forEach(plan::obstacle);
        if (plan.hasObstacles()) {
            return;
        }
        Stream.concat(hosts.witnesses().values().stream(), hosts.members().stream())
                .flatMap(node -> stop.lacksSpare(node).stream())
                .forEach(plan::obstacle);
        health.statuses()
                .forEach(
                        (name, status) -> {
                            if (!hosts.members().contains(name)) {
                                plan.obstacle(
                                        name
                                                + " is not in cluster.yml; get the newest version of that file, or run apply first");
                            } else if (!status.loweredLimits().isEmpty()) {
                                plan.obstacle(
                                        "a lower %s is pending on %s; run a rolling restart first"
                                                .formatted(
                                                        String.join(", ", status.loweredLimits()),
                                                        name));
                            }
                        });
        checks.checkRestarts(
                plan, List.copyOf(picture.view().members().values()), health.statuses().keySet());
    }

    private void addStep(Plan plan, RestartSteps steps, String node, boolean asLeader) {
        plan.step(
                id(node),
                hosts.title(node),
                context -> {
                    awaitTurn(context, steps, node, asLeader);
                    hosts.runCommand(node, context::report);
                    // The command can take long enough for a failover, or for the loss of a host.
                    awaitTurn(context, steps, node, asLeader);
                    hosts.restart(node);
                    awaitAll(context, steps);
                });
    }

    private void awaitTurn(RunContext context, RestartSteps steps, String node, boolean asLeader)
            throws InterruptedException {
        ClusterView view = awaitAll(context, steps).view();
        if (view.isLeader(node) != asLeader) {
            throw RestartSteps.leaderChanged(view);
        }
    }

    private ClusterHealth awaitAll(RunContext context, RestartSteps steps)
            throws InterruptedException {
        steps.await(
                context,
                health ->
                        new StopCheck(health, hosts.voters())
                                .unhealthyVoters(_ -> true).stream().findFirst());
        return steps.awaitHealthy(context);
    }
}
