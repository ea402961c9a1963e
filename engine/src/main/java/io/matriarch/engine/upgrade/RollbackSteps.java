package io.matriarch.engine.upgrade;

import io.matriarch.engine.model.UpgradeState;
import io.matriarch.engine.model.UpgradeState.Phase;
import io.matriarch.engine.model.UpgradeStep;
import io.matriarch.engine.procedure.Directive;
import java.util.Map;
import java.util.Optional;

/** The steps back to the old version. */
final class RollbackSteps {
    private RollbackSteps() {}

    static Directive next(UpgradeFacts f, UpgradeOrder.Rollback rollback) {
        if (f.own().isEmpty()) {
            return Directive.WAIT;
        }
        boolean isSource = rollback.source().equals(Optional.of(f.me()));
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
                    ? f.run(
                            UpgradeStep.REVERT,
                            Map.of("discard_writes", rollback.discardsNewData()))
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
        Directive resume =
                f.order().with(rollback.resuming()).storeIn(f.raw().run()).pausing(false);
        if (own.checkpoint().isEmpty() && !f.all(f.states()::containsKey)) {
            // A member that was never held may have been promoted, so the HA loop decides.
            return resume;
        }
        if (!f.isPaused()) {
            return f.setPause(true);
        }
        if (rollback.discardsNewData() && own.phase() != Phase.RESTORING && !f.all(f::isReverted)) {
            return Directive.WAIT;
        }
        return f.bringUpPrimary(UpgradeStep.RESTORE).orElse(resume);
    }
}
