package io.matriarch.cli.maintenance;

import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.engine.model.Cascade;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.HostDefect;
import io.matriarch.engine.model.LogicalSlots;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.model.Reason;
import io.matriarch.engine.model.RemovedMembers;
import io.matriarch.engine.model.Settings.SynchronousMode;
import io.matriarch.engine.model.SyncSites;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/** Puts the steps of a rolling restart in order, for a cluster in which all members are healthy. */
final class RestartOrder {
    private final ClusterPicture picture;
    private final ClusterView view;
    private final ClusterHealth health;
    private final Set<String> selected;
    private final RestartSteps steps;
    private final String leader;
    private final boolean synchronous;

    /**
     * Synchronous standbys come last, so that commits change their standby as rarely as possible.
     */
    private final List<Member> replicas;

    /**
     * @param selected the members that need a restart
     */
    RestartOrder(
            ClusterPicture picture,
            ClusterHealth health,
            Set<String> selected,
            RestartSteps steps) {
        this.picture = picture;
        this.view = picture.view();
        this.health = health;
        this.selected = selected;
        this.steps = steps;
        this.leader = view.leader().orElseThrow();
        this.synchronous = picture.settings().synchronousMode() != SynchronousMode.OFF;
        this.replicas =
                view.members().values().stream()
                        .filter(member -> !view.isLeader(member.name()))
                        .sorted(Comparator.comparing(member -> view.sync().isVoter(member.name())))
                        .toList();
    }

    void addTo(Plan plan) {
        List<String> lowered = health.status(leader).loweredLimits();
        if (lowered.isEmpty()) {
            replicasFirst(plan);
        } else if (picture.isStandbyCluster()) {
            plan.note(
                    "the primary cluster must already run with the lower %s, or the restart stays pending here"
                            .formatted(String.join(", ", lowered)));
            replicasFirst(plan);
        } else {
            primaryFirst(plan, lowered);
        }
        plan.step("verify", "check that no restart is pending", steps::verify);
        noteSingleStandby(plan);
        refuseAbsentMembers(plan);
    }

    private void replicasFirst(Plan plan) {
        selectedReplicas().forEach(name -> restart(plan, name, "restart replica " + name, false));
        if (!selected.contains(leader)) {
            return;
        }
        if (!addSwitchover(plan)) {
            restartLeader(
                    plan, replicas.isEmpty() ? "there is no replica" : "no replica can take over");
            return;
        }
        restart(
                plan,
                leader,
                "restart " + leader + ", unless the switchover has restarted it",
                false);
    }

    /** Returns false, and adds nothing, if no replica can take over. */
    boolean addSwitchover(Plan plan) {
        if (replicas.stream().noneMatch(this::canTakeOver)) {
            return false;
        }
        refuseSuccessorsWithoutSlots(plan);
        checkHostsOfSuccessors(plan);
        String title = "switch over from " + leader;
        plan.step(id(title, leader), title, context -> steps.switchOver(context, leader));
        if (!picture.isStandbyCluster()) {
            plan.note("unlogged tables are empty after the switchover");
        }
        return true;
    }

    /**
     * A standby keeps the primary's higher limit until it has replayed the change, and keeps it if
     * it is promoted. So a switchover does not help. A limit that is raised at the same time must
     * still reach the standbys first, or they would all stop at once.
     */
    private void primaryFirst(Plan plan, List<String> lowered) {
        for (String name : selectedReplicas()) {
            List<String> raised = health.status(name).raisedLimits();
            if (!raised.isEmpty()) {
                String title = "restart replica " + name + " to raise " + String.join(", ", raised);
                restart(plan, name, title, false);
            }
        }
        restartLeader(plan, "a replica cannot lower " + String.join(", ", lowered) + " before it");
        selectedReplicas().forEach(name -> restart(plan, name, "restart replica " + name, false));
    }

    /**
     * With {@code synchronous_mode: on}, the restarts can leave any of them as the only candidate.
     */
    private void refuseSuccessorsWithoutSlots(Plan plan) {
        List<String> successors =
                replicas.stream().filter(this::canTakeOver).map(Member::name).toList();
        List<String> lacking =
                successors.stream().filter(name -> !missingSlots(name).isEmpty()).toList();
        boolean mayBeListed =
                !selectedReplicas().isEmpty() || lacking.stream().anyMatch(view.sync()::isVoter);
        if (lacking.equals(successors)
                || mayBeListed && picture.settings().synchronousMode() == SynchronousMode.ON) {
            lacking.forEach(
                    name ->
                            plan.obstacle(
                                    LogicalSlots.lacking(name, missingSlots(name))
                                            + ", so a switchover to it would be refused; see matriarchctl explain"));
        }
    }

    /** The leader prefers a successor whose host has no defect, so one of those is enough. */
    private void checkHostsOfSuccessors(Plan plan) {
        List<Member> successors = replicas.stream().filter(this::canTakeOver).toList();
        List<Reason> refusals =
                successors.stream()
                        .flatMap(it -> HostDefect.switchoverRefusal(view, it).stream())
                        .toList();
        if (refusals.size() == successors.size()) {
            refusals.forEach(
                    why ->
                            plan.obstacle(
                                    "the switchover would be refused, because " + why.sentence()));
        } else {
            successors.forEach(it -> HostDefect.warning(it).ifPresent(plan::note));
        }
    }

    private List<String> missingSlots(String name) {
        return health.status(name).missingSlots(view.status().logicalSlots());
    }

    private void restartLeader(Plan plan, String reason) {
        restart(plan, leader, "restart leader " + leader + " in place", true);
        plan.note(
                "%s is restarted without a switchover, because %s.%s"
                        .formatted(
                                leader,
                                reason,
                                picture.isStandbyCluster()
                                        ? ""
                                        : " Writes fail until it is back."));
    }

    List<String> selectedReplicas() {
        return replicas.stream().map(Member::name).filter(selected::contains).toList();
    }

    private void restart(Plan plan, String name, String title, boolean asLeader) {
        String startTime = health.status(name).startTime();
        plan.step(
                id(title, name),
                title,
                context -> steps.restart(context, name, startTime, asLeader));
    }

    /** With the start time in it, a step that is needed again does not count as done. */
    private String id(String title, String name) {
        return title + " @ " + health.status(name).startTime();
    }

    /** Whether the switchover is worth waiting for. The leader decides when it is requested. */
    private boolean canTakeOver(Member replica) {
        return health.status(replica.name())
                        .impediment()
                        .filter(PeerStatus.Impediment::lasts)
                        .isEmpty()
                && !replica.tags().nostream()
                && (!synchronous || canBeSynchronous(replica) && !isOutrankedBySite(replica));
    }

    /** Except in quorum mode, a switchover needs a standby that the leader has chosen. */
    private boolean isOutrankedBySite(Member replica) {
        List<Member> ranked =
                replicas.stream()
                        .filter(this::canBeSynchronous)
                        .sorted(Comparator.comparing(other -> !other.equals(replica)))
                        .toList();
        return picture.settings().synchronousMode() == SynchronousMode.ON
                && sites().select(ranked).stream()
                        .limit(picture.settings().synchronous().nodeCount())
                        .noneMatch(replica::equals);
    }

    private SyncSites sites() {
        return new SyncSites(
                picture.settings().synchronous(), view.members().get(leader).placement());
    }

    private boolean canBeSynchronous(Member replica) {
        boolean cascading = Cascade.usableUpstream(view, replica).isPresent();
        return view.sync().isVoter(replica.name())
                || !cascading
                        && sites().allows(replica)
                        && !replica.tags().nosync()
                        && !replica.tags().nostream();
    }

    private void noteSingleStandby(Plan plan) {
        List<String> standbys =
                replicas.stream().filter(this::canBeSynchronous).map(Member::name).toList();
        if (synchronous && standbys.size() == 1 && selected.contains(standbys.get(0))) {
            plan.note(
                    "%s is the only synchronous standby. While it restarts, %s."
                            .formatted(
                                    standbys.get(0),
                                    picture.settings().synchronous().strict()
                                            ? "commits will wait, because synchronous_mode_strict is on"
                                            : "commits are not replicated synchronously"));
        }
    }

    /** The key of a member that is down expires, but the leader still retains its slot. */
    private void refuseAbsentMembers(Plan plan) {
        RemovedMembers.of(picture.settings())
                .slotsOfDownMembers(view)
                .forEach(
                        slot ->
                                plan.obstacle(
                                        "the member with the replication slot \"%s\" is down; start it, or if it was removed, run the command that \"matriarchctl explain\" shows, or wait for member_slots_ttl"
                                                .formatted(slot)));
    }
}
