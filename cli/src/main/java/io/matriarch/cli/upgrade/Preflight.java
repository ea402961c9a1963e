package io.matriarch.cli.upgrade;

import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.cli.maintenance.Plan;
import io.matriarch.cli.maintenance.ProcedureApi;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.RemovedMembers;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.SlotName;
import io.matriarch.engine.model.SyncSites;
import io.matriarch.engine.model.UpgradeFindings;
import io.matriarch.engine.model.UpgradePlan;
import io.matriarch.engine.rest.ClusterSettings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Checks the cluster and all members before a new upgrade, and chooses the spare standby. */
final class Preflight {
    private final Participants members;
    private final ClusterPicture picture;
    private final ClusterView view;
    private final UpgradeOptions options;
    private final Plan plan;

    Preflight(Participants members, ClusterPicture picture, UpgradeOptions options, Plan plan) {
        this.members = members;
        this.picture = picture;
        this.view = picture.view();
        this.options = options;
        this.plan = plan;
    }

    /**
     * Adds the obstacles and notes to the plan.
     *
     * @param ownsPause whether an earlier call may have turned on maintenance mode
     * @return empty if there are obstacles
     */
    Optional<UpgradePlan> run(boolean ownsPause) {
        checkCluster(ownsPause);
        if (view.leader().isEmpty() || view.systemId().isEmpty()) {
            plan.obstacle("the cluster has no leader");
            return Optional.empty();
        }
        String leader = view.leader().get();
        List<UpgradeFindings> findings = checkMembers(leader);
        // The leader removes a stopped standby from a list that it manages.
        boolean managed = picture.settings().holdsConsumersBack();
        Predicate<String> isAwaited =
                name ->
                        !managed
                                && findings.stream()
                                        .anyMatch(
                                                it ->
                                                        it.awaitedSlots()
                                                                .contains(SlotName.of(name)));
        Optional<String> spare =
                chooseSpare(
                        isAwaited,
                        members.registered().stream()
                                .filter(name -> !name.equals(leader))
                                .toList());

        if (members.responds(leader)) {
            members.checkPoolers(leader, plan::note).forEach(plan::obstacle);
        }
        if (plan.hasObstacles()) {
            return Optional.empty();
        }
        String id = UUID.randomUUID().toString().substring(0, 8);
        return Optional.of(
                new UpgradePlan(
                        id,
                        leader,
                        spare,
                        members.registered(),
                        options.binDir(),
                        view.systemId().get(),
                        findings.get(0).from(),
                        findings.get(0).to()));
    }

    private void checkCluster(boolean ownsPause) {
        if (picture.isStandbyCluster()) {
            plan.obstacle(
                    "this is a standby cluster; upgrade the primary cluster, and create this one again");
        }
        if (picture.settings().pause() && !ownsPause) {
            plan.obstacle("the cluster is in maintenance mode; run matriarchctl resume first");
        }
        if (view.failover().isPresent()) {
            plan.obstacle(
                    "a switchover is pending or scheduled; wait for it, or cancel it with matriarchctl flush");
        }
        for (String name : members.registered()) {
            if (!view.isInService(name)) {
                plan.obstacle(
                        name
                                + ": PostgreSQL is not "
                                + (view.isLeader(name) ? "running as a primary" : "streaming"));
            }
        }
        List<String> skipped = options.skipped().stream().map(SlotName::of).toList();
        for (String slot : RemovedMembers.of(ClusterSettings.of(view)).slotsOfDownMembers(view)) {
            if (!skipped.contains(slot)) {
                plan.obstacle(
                        "the member with slot \"%s\" is down; start it, or leave it out with --skip MEMBER"
                                .formatted(slot));
            }
        }
        options.skipped()
                .forEach(
                        name ->
                                plan.note(
                                        name
                                                + " is left out, and needs an empty data directory and the new bin_dir before it starts again"));
    }

    private List<UpgradeFindings> checkMembers(String leader) {
        Map<String, Object> request =
                Map.of(
                        "bin_dir",
                        options.binDir(),
                        "leader",
                        leader,
                        "drop_logical_slots",
                        options.dropLogicalSlots());
        List<String> responding = members.registered().stream().filter(members::responds).toList();
        List<UpgradeFindings> all = new ArrayList<>();
        Map<String, List<String>> obstacles = new LinkedHashMap<>();
        Map<String, List<String>> notes = new LinkedHashMap<>();
        for (ProcedureApi.Response<UpgradeFindings> response :
                ProcedureApi.ask(
                        responding,
                        UpgradeFindings.class,
                        name -> members.api.post(name, "check", request, Participants.HOURS))) {
            if (response.failure().isPresent()) {
                plan.obstacle(response.failure().get());
                continue;
            }
            UpgradeFindings findings = response.document().orElseThrow();
            all.add(findings);
            findings.obstacles()
                    .forEach(
                            text ->
                                    obstacles
                                            .computeIfAbsent(text, key -> new ArrayList<>())
                                            .add(response.member()));
            findings.notes()
                    .forEach(
                            text ->
                                    notes.computeIfAbsent(text, key -> new ArrayList<>())
                                            .add(response.member()));
        }
        obstacles.forEach((text, names) -> plan.obstacle(String.join(", ", names) + ": " + text));
        notes.forEach(
                (text, names) ->
                        plan.note(
                                names.size() == responding.size()
                                        ? text
                                        : String.join(", ", names) + ": " + text));
        if (all.stream().map(UpgradeFindings::to).filter(to -> to > 0).distinct().count() > 1) {
            plan.obstacle("the members have different major versions in " + options.binDir());
        }
        if (all.stream().map(UpgradeFindings::checksums).distinct().count() > 1) {
            plan.obstacle(
                    "only some members have data checksums; use pg_checksums or matriarchctl reinit so that the standbys match the leader");
        }
        return all;
    }

    /** The spare is stopped, so no commit and no other standby may depend on it. */
    private Optional<String> chooseSpare(Predicate<String> isAwaited, List<String> standbys) {
        Set<String> upstreams =
                view.members().values().stream()
                        .flatMap(member -> member.tags().replicatefrom().stream())
                        .collect(Collectors.toSet());
        List<String> possible =
                standbys.stream()
                        .filter(
                                name ->
                                        !upstreams.contains(name)
                                                && !view.members().get(name).tags().nofailover()
                                                && !view.members().get(name).tags().nostream())
                        .toList();
        Optional<String> spare = options.spare();
        if (spare.isPresent() && !possible.contains(spare.get())) {
            plan.obstacle(
                    "the spare must be a standby without the tags nofailover and nostream that no other member replicates from");
        } else if (spare.isPresent() && !leavesEnough(standbys, spare.get()) && isStrict()) {
            plan.obstacle(
                    "synchronous_mode_strict would block all commits while "
                            + spare.get()
                            + " is stopped");
        } else if (spare.isEmpty() && !options.noSpare()) {
            spare =
                    possible.stream()
                            .filter(name -> leavesEnough(standbys, name))
                            .min(
                                    Comparator.comparing(isAwaited::test)
                                            .thenComparing(view.sync()::isVoter));
        }
        if (spare.isPresent() && !leavesEnough(standbys, spare.get())) {
            plan.note("no standby can take over until --finish, so there is no automatic failover");
        }
        spare.filter(isAwaited)
                .ifPresent(
                        name ->
                                plan.obstacle(
                                        "logical consumers would stall until --finish, because the spare "
                                                + name
                                                + " is in synchronized_standby_slots; remove it from that parameter, or use --no-spare"));
        plan.note(
                spare.map(
                                name ->
                                        name
                                                + " stays stopped on the old version for a rollback, and the others keep all WAL for it, until --finish")
                        .orElse(
                                "no standby is spared, so there is no rollback once the standbys are upgraded; take a backup first"));
        return spare;
    }

    private boolean isStrict() {
        Settings.Synchronous synchronous = picture.settings().synchronous();
        return synchronous.mode() != Settings.SynchronousMode.OFF && synchronous.strict();
    }

    /** Whether another standby can confirm commits and take over. */
    private boolean leavesEnough(List<String> standbys, String spare) {
        SyncSites sites =
                new SyncSites(
                        picture.settings().synchronous(),
                        view.leaderMember().orElseThrow().placement());
        boolean asynchronous = picture.settings().synchronousMode() == Settings.SynchronousMode.OFF;
        return standbys.stream()
                .filter(name -> !name.equals(spare))
                .filter(name -> asynchronous || sites.allows(view.members().get(name)))
                .map(name -> view.members().get(name).tags())
                .anyMatch(
                        tags ->
                                !tags.nofailover()
                                        && !tags.nosync()
                                        && !tags.nostream()
                                        && tags.replicatefrom().isEmpty());
    }
}
