package io.matriarch.engine.upgrade;

import io.matriarch.engine.model.UpgradeState;
import io.matriarch.engine.model.UpgradeState.Phase;
import io.matriarch.engine.model.UpgradeStep;
import io.matriarch.engine.procedure.Directive;
import java.util.Optional;

/** The steps back to the old version. */
final class RollbackSteps {
    private RollbackSteps() {}

    static Directive next(UpgradeFacts f, UpgradeOrder.Rollback rollback) {

        boolean isSource = rollback.source().equals(Optional.of(f.me()));
        if (f.own().isEmpty()) {
            return isSource && !rollback.resumed() && f.order().starts() == 0
                    ? resume(f, rollback)
                    : Directive.WAIT;
        }
        if (isSource && !rollback.resumed()) {
            return ofSource(f, f.own().get(), rollback);
        }
        if (!f.isReverted(f.me())) {
            // The new version keeps serving until the source has shown that it can replace it.
            boolean due =
                    rollback.resumed()
                            || rollback.discardsNewData()
                                    && f.isPaused()
                                    && rollback.source()
                                            .filter(name -> f.isReverted(name) && !f.isOut(name))
                                            .isPresent();
            return due
                    ? f.run(UpgradeStep.REVERT).discardingWrites(rollback.discardsNewData())
                    : Directive.WAIT;
        }
        // A primary is not fenced while it is held, so it returns to the HA loop first.
        return f.runIf(
                rollback.resumed() && (isSource || rollback.source().map(f::isOut).orElse(true)),
                UpgradeStep.REJOIN);
    }

    private static Directive ofSource(
            UpgradeFacts f, UpgradeState own, UpgradeOrder.Rollback rollback) {
        if (!own.phase().hasOldData()) {
            // It has started the new version since the rollback was planned. No member has
            // reverted.
            return f.order().with(new UpgradeOrder.Upgrade()).begin();
        }
        if (!f.isReverted(f.me())) {
            boolean tried =
                    f.me().equals(f.leader())
                            || own.phase().isRollback()
                            || own.hasDone(UpgradeStep.TRY_OLD_VERSION);
            return f.run(tried ? UpgradeStep.REVERT : UpgradeStep.TRY_OLD_VERSION);
        }

        if (!own.hasBegunOutage()) {
            // A member that was never held may have been promoted, so the HA loop decides.
            return resume(f, rollback);
        }
        if (!f.isPaused()) {
            return f.setPause(true);
        }
        // Before an automatic rollback, only the leader can have run the new version.
        boolean stopped =
                rollback.cause().isPresent() ? f.isReverted(f.leader()) : f.all(f::isReverted);
        if (rollback.discardsNewData() && own.phase() != Phase.RESTORING && !stopped) {
            return Directive.WAIT;
        }
        return f.bringUpPrimary(UpgradeStep.RESTORE).orElseGet(() -> resume(f, rollback));
    }

    private static Directive resume(UpgradeFacts f, UpgradeOrder.Rollback rollback) {
        return f.order().with(rollback.resuming()).storeIn(f.raw().run()).pausing(false);
    }
}
