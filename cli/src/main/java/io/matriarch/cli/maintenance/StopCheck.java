package io.matriarch.cli.maintenance;

import io.matriarch.engine.codec.MaintenanceRunCodec;
import io.matriarch.engine.config.value.HostPort;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.RemovedMembers;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.SlotName;
import io.matriarch.engine.plugin.RaftAdministration;
import io.matriarch.engine.rest.ClusterSettings;
import io.matriarch.engine.restore.RestoreOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Whether a node's host may stop now: writes must go on, and no other node may be down. Pure.
 *
 * @param voters of embedded Raft; none with another DCS
 */
public record StopCheck(ClusterHealth health, List<RaftAdministration.Member> voters) {
    /** The voters of a Raft group. Without a quorum, none is healthy. */
    public static List<RaftAdministration.Member> voters(RaftAdministration raft) {
        RaftAdministration.Status status = raft.status();
        return status.members().stream().filter(it -> it.voter() || !status.votersKnown()).toList();
    }

    /**
     * @param node a member's name, or the host of a witness
     */
    public boolean knows(String node) {
        return view().members().containsKey(node)
                || absentSlots().contains(SlotName.of(node))
                || voters.stream().anyMatch(it -> isOn(it, node));
    }

    private ClusterView view() {
        return health.view();
    }

    private List<String> absentSlots() {
        return RemovedMembers.of(ClusterSettings.of(view())).slotsOfDownMembers(view());
    }

    private boolean isOn(RaftAdministration.Member voter, String node) {
        String host =
                Optional.ofNullable(view().members().get(node))
                        .flatMap(Member::apiUrl)
                        .map(url -> HostPort.ofUrl(url, 1).host())
                        .orElse(node);
        return voter.address().equals(node)
                || HostPort.ofUrl("tcp://" + voter.address(), 1).host().equals(host);
    }

    /** Why it must not stop. */
    public List<String> obstacles(String node) {
        List<String> obstacles = new ArrayList<>();
        if (view().isLeader(node)) {
            obstacles.add(node + " is the leader; switch over first");
        }
        if (view().isUnlocked()) {
            obstacles.add("the cluster has no leader");
        }
        view().members().keySet().stream()
                .filter(name -> !name.equals(node))
                .flatMap(name -> health.problem(name).stream())
                .forEach(obstacles::add);
        absentSlots().stream()
                .filter(slot -> !slot.equals(SlotName.of(node)))
                .forEach(
                        slot ->
                                obstacles.add(
                                        "the member with the replication slot \"%s\" is down"
                                                .formatted(slot)));
        obstacles.addAll(unhealthyVoters(voter -> !isOn(voter, node)));
        obstacles.addAll(lacksSpare(node));
        MaintenanceRunCodec.read(view())
                .filter(run -> RestoreOrder.testIn(run).isEmpty())
                .ifPresent(
                        run ->
                                obstacles.add(
                                        "a procedure can stop another member: the "
                                                + run.summary()));
        return obstacles;
    }

    List<String> unhealthyVoters(Predicate<RaftAdministration.Member> among) {
        return voters.stream()
                .filter(among)
                .filter(it -> !it.healthy())
                .map(it -> "the Raft voter %s is not healthy".formatted(it.address()))
                .toList();
    }

    /**
     * Why writes would stop without it, even if all other nodes are healthy and it does not lead.
     */
    List<String> lacksSpare(String node) {
        List<String> reasons = new ArrayList<>();
        if (voters.size() < 3 && voters.stream().anyMatch(it -> isOn(it, node))) {
            reasons.add("Raft would lose its quorum without %s; add a witness".formatted(node));
        }
        Settings settings = ClusterSettings.of(view());
        long others =
                view().members().values().stream()
                        .filter(
                                it ->
                                        !it.name().equals(node)
                                                && (view().isLeader(it.name())
                                                        || !it.tags().nosync()
                                                                && !it.tags().nostream()))
                        .count();
        if (settings.synchronousMode() != Settings.SynchronousMode.OFF
                && settings.synchronous().strict()
                && settings.otherSite().isEmpty()
                && view().members().containsKey(node)
                && others < 2) {
            reasons.add(
                    "commits would wait without %s, because synchronous_mode_strict is on and no other standby can be synchronous"
                            .formatted(node));
        }
        return reasons;
    }
}
