package io.matriarch.cli.upgrade;

import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.maintenance.Plan;
import io.matriarch.cli.maintenance.Procedure;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.model.UpgradePlan;
import io.matriarch.engine.model.UpgradeState.Phase;
import java.util.Optional;

/** Upgrades the leader and all standbys but the spare, or resumes that. */
public final class Upgrade implements Procedure {
    private final CtlSession session;
    private final UpgradeOptions options;

    public Upgrade(CtlSession session, UpgradeOptions options) {
        this.session = session;
        this.options = options;
    }

    @Override
    public String name() {
        return MaintenanceRun.MAJOR_UPGRADE;
    }

    @Override
    public String hint() {
        return "Run matriarchctl upgrade with --bin-dir for the remaining steps, with --finish after the last step, or with --rollback to go back.";
    }

    @Override
    public Plan plan(ClusterPicture picture, Optional<MaintenanceRun> earlier) {
        Participants members = new Participants(session.api(), picture.view(), options.skipped());
        Plan plan = new Plan().keepRun();
        members.requireAll(plan);
        Optional<UpgradePlan> upgrade = members.plan();
        if (upgrade.isPresent()) {
            checkResumable(members, upgrade.get(), plan);
        } else {
            upgrade = new Preflight(members, picture, options, plan).run(earlier.isPresent());
        }
        upgrade.ifPresent(it -> new UpgradeSequence(members, it).addTo(plan));
        return plan;
    }

    private void checkResumable(Participants members, UpgradePlan upgrade, Plan plan) {
        if (!upgrade.binDir().equals(options.binDir())) {
            plan.obstacle(
                    "an upgrade to "
                            + upgrade.binDir()
                            + " is in progress; finish it or roll it back first");
        }
        boolean switched = !members.view().systemId().equals(Optional.of(upgrade.oldSystemId()));
        // The others have rolled back while the leader was skipped.
        boolean leftBehind =
                !switched
                        && (members.isSuperseded(upgrade.leader(), upgrade)
                                || !members.withoutState(upgrade).isEmpty()
                                        && members.state(upgrade.leader())
                                                .filter(state -> state.phase() != Phase.PREPARED)
                                                .isPresent());
        if (leftBehind
                || members.states().values().stream()
                        .anyMatch(state -> state.phase().isRollback())) {
            plan.obstacle("a rollback has begun; complete it with --rollback");
        } else if (members.isSkipped(upgrade.leader())
                || members.responds(upgrade.leader())
                        && members.state(upgrade.leader()).isEmpty()) {
            plan.obstacle(
                    "the upgrade cannot go on without its leader "
                            + upgrade.leader()
                            + "; use "
                            + (switched ? "--finish or " : "")
                            + "--rollback");
        }
    }
}
