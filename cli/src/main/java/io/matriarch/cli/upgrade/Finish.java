package io.matriarch.cli.upgrade;

import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.maintenance.Plan;
import io.matriarch.cli.maintenance.Procedure;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.model.UpgradePlan;
import io.matriarch.engine.model.UpgradeState.Phase;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** Upgrades the spare standby, and deletes what is left of the old version. */
public final class Finish implements Procedure {
    private final CtlSession session;
    private final Set<String> skipped;

    /**
     * @param skipped members that are down
     */
    public Finish(CtlSession session, Set<String> skipped) {
        this.session = session;
        this.skipped = skipped;
    }

    @Override
    public String name() {
        return MaintenanceRun.MAJOR_UPGRADE;
    }

    @Override
    public String hint() {
        return "Run matriarchctl upgrade --finish again.";
    }

    @Override
    public Plan plan(ClusterPicture picture, Optional<MaintenanceRun> earlier) {
        Participants members = new Participants(session.api(), picture.view(), skipped);
        Plan plan = new Plan();
        members.requireAll(plan);
        if (members.plan().isEmpty()) {
            // Only the run in the DCS may be left, after a --finish that was interrupted.
            if (earlier.filter(run -> run.data().containsKey("finishing")).isEmpty()) {
                plan.obstacle(
                        "no member has an upgrade to finish"
                                + (earlier.isPresent()
                                        ? "; use --rollback to end the failed attempt"
                                        : ""));
            }
            return plan;
        }
        UpgradePlan upgrade = members.plan().get();
        boolean switched =
                picture.view()
                        .systemId()
                        .filter(id -> !id.equals(upgrade.oldSystemId()))
                        .isPresent();
        if (members.states().values().stream().anyMatch(state -> state.phase().isRollback())) {
            return switched && Rollback.source(members, upgrade).isEmpty()
                    ? addSteps(giveUpRollback(plan, members, upgrade), members, upgrade)
                    : plan.obstacle("a rollback has begun; complete it with --rollback");
        }
        if (!switched
                || members.state(upgrade.leader())
                        .filter(state -> state.phase() != Phase.RELEASED)
                        .isPresent()) {
            return plan.obstacle(
                    "the leader has not completed the upgrade; resume it with --bin-dir "
                            + upgrade.binDir()
                            + ", or use --rollback");
        }
        return missingPrimary(picture)
                .map(plan::obstacle)
                .orElseGet(() -> addSteps(plan, members, upgrade));
    }

    /** The member that a rollback relied on is lost, so only the new version has the data. */
    private static Plan giveUpRollback(Plan plan, Participants members, UpgradePlan upgrade) {
        List<String> all = List.copyOf(members.states().keySet());
        return plan.step(
                UUID.randomUUID().toString(),
                "give up the rollback, and start PostgreSQL " + upgrade.to() + " again",
                context -> {
                    Participants.onEach(
                            all,
                            name ->
                                    members.run(
                                            name, "give-up-rollback", upgrade, Participants.HOURS));
                    members.setPaused(all.get(0), false);
                    context.await(Participants.MINUTES, Finish::missingPrimary);
                });
    }

    private static Optional<String> missingPrimary(ClusterPicture picture) {
        return Participants.isInService(picture.view(), picture.view().leader().orElse(""))
                ? Optional.empty()
                : Optional.of("the new version has no running primary; see matriarchctl explain");
    }

    private static Plan addSteps(Plan plan, Participants members, UpgradePlan upgrade) {
        List<String> all = List.copyOf(members.states().keySet());
        List<String> remaining =
                all.stream()
                        .filter(name -> members.states().get(name).phase() != Phase.RELEASED)
                        .toList();
        plan.data("finishing", true);
        if (!remaining.isEmpty()) {
            // Each call plans from the members' states, so no step counts as done in the next one.
            plan.step(
                    UUID.randomUUID().toString(),
                    "upgrade and start " + String.join(", ", remaining),
                    context -> UpgradeSequence.join(context, members, upgrade, remaining));
        }
        plan.step(
                UUID.randomUUID().toString(),
                "delete the files of the upgrade",
                context ->
                        Participants.onEach(
                                all,
                                name ->
                                        members.run(
                                                name, "finish", upgrade, Participants.MINUTES)));
        return plan.note("after this, only a backup can bring back PostgreSQL " + upgrade.from())
                .note(
                        "set postgresql.bin_dir to "
                                + upgrade.binDir()
                                + " in the configuration file of every member");
    }
}
