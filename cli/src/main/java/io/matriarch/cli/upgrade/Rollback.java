package io.matriarch.cli.upgrade;

import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.maintenance.Plan;
import io.matriarch.cli.maintenance.Procedure;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.model.UpgradePlan;
import io.matriarch.engine.model.UpgradeState;
import io.matriarch.engine.model.UpgradeState.Phase;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** Returns all members to the old version, from any point before the upgrade is finished. */
public final class Rollback implements Procedure {
    private final CtlSession session;
    private final Set<String> skipped;

    /**
     * @param skipped members that are down
     */
    public Rollback(CtlSession session, Set<String> skipped) {
        this.session = session;
        this.skipped = skipped;
    }

    @Override
    public String name() {
        return MaintenanceRun.MAJOR_UPGRADE;
    }

    @Override
    public String hint() {
        return "Run matriarchctl upgrade --rollback again.";
    }

    @Override
    public Plan plan(ClusterPicture picture, Optional<MaintenanceRun> earlier) {
        Participants members = new Participants(session.api(), picture.view(), skipped);
        Plan plan = new Plan();
        members.requireAll(plan);
        if (plan.hasObstacles()) {
            return plan;
        }
        if (members.plan().isEmpty()) {
            return withoutStates(members, earlier, plan);
        }
        UpgradePlan upgrade = members.plan().get();
        boolean switched = !picture.view().systemId().equals(Optional.of(upgrade.oldSystemId()));
        boolean started =
                members.states().values().stream().anyMatch(state -> !state.phase().hasOldData());
        // The old version is back if a member has been released from the rollback, or leads.
        boolean anyLeft = !switched && !members.withoutState(upgrade).isEmpty();
        Optional<String> source =
                source(members, upgrade)
                        .filter(name -> !anyLeft && !members.isSuperseded(name, upgrade));
        if (source.isEmpty() && (switched || started && !anyLeft && picture.view().isUnlocked())) {
            return plan.obstacle(
                    "no member has the data of PostgreSQL "
                            + upgrade.from()
                            + " any more; use --finish, or restore a backup");
        }
        for (String name : members.registered()) {
            if (switched && members.state(name).isEmpty()) {
                plan.obstacle(
                        name
                                + " has joined the new version later; stop it, and add --skip "
                                + name);
            }
        }
        boolean losesWrites = started || switched && members.isSkipped(upgrade.leader());
        if (losesWrites) {
            plan.note(
                    "PostgreSQL "
                            + upgrade.to()
                            + " has been started. ALL COMMITS SINCE THEN WILL BE LOST, and its members need new base backups");
        }
        Optional<String> restored = earlier.flatMap(run -> RollbackSequence.restored(run, upgrade));
        if (source.isPresent() && restored.isPresent() && !restored.equals(source)) {
            plan.note(
                    "an earlier rollback may have started the primary on %s. ALL COMMITS SINCE THEN WILL BE LOST"
                            .formatted(restored.get()));
        }
        if (source.isEmpty() && picture.view().isUnlocked()) {
            plan.note(
                    "no member is known to have all commits; the usual rules of a failover choose the primary");
        }
        new RollbackSequence(members, upgrade, source, losesWrites).addTo(plan);
        return plan;
    }

    /** An attempt that failed or was killed early has left only its run, and perhaps the pause. */
    private static Plan withoutStates(
            Participants members, Optional<MaintenanceRun> earlier, Plan plan) {
        if (earlier.isEmpty() || earlier.get().data().containsKey("finishing")) {
            return plan.obstacle("there is no unfinished upgrade to roll back");
        }
        if (members.registered().isEmpty()) {
            return plan.obstacle("no member is running");
        }
        return plan.step(
                UUID.randomUUID().toString(),
                "turn off maintenance mode",
                context -> members.setPaused(members.registered().get(0), false));
    }

    /** The member that has all commits of the old version. A repeated rollback chooses the same. */
    static Optional<String> source(Participants members, UpgradePlan upgrade) {
        Map<String, UpgradeState> states = members.states();
        return states.keySet().stream()
                .filter(name -> states.get(name).phase().hasOldData())
                .filter(
                        name ->
                                name.equals(upgrade.leader())
                                        || states.get(name).checkpoint().isPresent()
                                                && states.get(name).cloneReason().isEmpty())
                .min(
                        Comparator.comparing(
                                        (String name) ->
                                                states.get(name).phase() != Phase.RESTORING)
                                .thenComparing(name -> !name.equals(upgrade.leader()))
                                .thenComparing(name -> !upgrade.spare().equals(Optional.of(name))));
    }
}
