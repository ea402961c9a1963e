package io.matriarch.engine.upgrade;

import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.procedure.DaemonProcedure;
import io.matriarch.engine.procedure.Directive;
import io.matriarch.engine.procedure.RunFacts;
import java.util.List;
import java.util.Optional;

/**
 * Chooses a member's next step in a major upgrade, from the order in the DCS and the members'
 * states.
 */
public final class UpgradeProcedure implements DaemonProcedure {
    @Override
    public String name() {
        return MaintenanceRun.MAJOR_UPGRADE;
    }

    @Override
    public List<String> members(MaintenanceRun run) {
        return UpgradeOrder.in(run).map(UpgradeOrder::members).orElse(List.of());
    }

    @Override
    public Directive next(RunFacts facts) {
        UpgradeFacts f = UpgradeFacts.of(facts);
        Optional<UpgradeOrder.Rollback> rollback = AutomaticRollback.decide(f);
        if (rollback.isPresent()) {
            return f.order().with(rollback.get()).begin();
        }
        Directive step = step(f);
        // Publishing the status does not delay a step, unless that step keeps failing or running.
        boolean urgent =
                !(step instanceof Directive.Wait)
                        && f.running().isEmpty()
                        && facts.last().failure().isEmpty();
        return urgent ? step : RunStatus.update(f).orElse(step);
    }

    private static Directive step(UpgradeFacts f) {
        UpgradeOrder.Goal goal = f.order().goal();
        if (f.running().isPresent()) {
            return goal instanceof UpgradeOrder.Rollback
                            && f.running().get().isCancelledByRollback()
                    ? new Directive.Cancel()
                    : Directive.WAIT;
        }
        if (goal instanceof UpgradeOrder.Rollback rollback) {
            return RollbackSteps.next(f, rollback);
        }
        return goal instanceof UpgradeOrder.Finish finish
                ? ForwardSteps.finish(f, finish)
                : ForwardSteps.upgrade(f);
    }
}
