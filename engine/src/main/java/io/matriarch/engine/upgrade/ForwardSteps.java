package io.matriarch.engine.upgrade;

import io.matriarch.engine.config.dynamic.LockTableSize;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.UpgradeState;
import io.matriarch.engine.model.UpgradeState.Phase;
import io.matriarch.engine.model.UpgradeStep;
import io.matriarch.engine.procedure.Directive;
import java.util.Map;

/** The steps towards the new version. */
final class ForwardSteps {
    private ForwardSteps() {}

    static Directive upgrade(UpgradeFacts f) {
        boolean leads = f.me().equals(f.leader());
        if (f.own().filter(state -> state.phase().isRollback()).isPresent()) {
            return Directive.WAIT;
        }
        if (!f.isPrepared(f.me())) {
            return prepare(f, leads);
        }
        UpgradeState own = f.own().orElseThrow();
        if (own.phase() == Phase.RELEASED) {
            return own.hasDone(UpgradeStep.VERIFY) ? analyze(f) : verify(f);
        }
        return leads ? ofLeader(f, own) : ofStandby(f, own);
    }

    /** All members are held while the leader still has its lease, so none has been promoted. */
    private static Directive prepare(UpgradeFacts f, boolean leads) {
        if (!leads) {
            // A standby of an earlier release has not recorded this step.
            return f.runIf(
                    f.isPrepared(f.leader())
                            && (f.own().isPresent()
                                    || f.servesAsPrimary(f.leader())
                                            && !f.hasReached(f.leader(), Phase.STOPPED)),
                    UpgradeStep.PREPARE);
        }
        if (f.own().isEmpty() && f.order().starts() > 0) {
            return Directive.WAIT;
        }
        return f.isPaused() ? f.run(UpgradeStep.PREPARE) : f.setPause(true);
    }

    private static Directive ofLeader(UpgradeFacts f, UpgradeState own) {
        return switch (own.phase()) {
            case PREPARED ->
                    own.hasBegunOutage()
                            ? f.run(UpgradeStep.STOP_LEADER)
                            : f.runIf(f.all(f::isPrepared), UpgradeStep.PAUSE_POOLERS);
            case STOPPED -> f.run(UpgradeStep.CONVERT);
            case BUILT ->
                    f.all(name -> f.hasReached(name, Phase.STOPPED)) ? start(f) : Directive.WAIT;
            default -> start(f);
        };
    }

    private static Directive start(UpgradeFacts f) {
        // Only now has the old version stopped on all members. The start uses the HA loop's copy.
        Map<String, Object> defaults = missingDefaults(f, f.raw().view());
        if (!defaults.isEmpty()) {
            return Directive.Write.of(f.raw().run()).patching(defaults);
        }
        if (!f.raw().loopView().map(view -> missingDefaults(f, view)).orElse(Map.of()).isEmpty()) {
            return Directive.WAIT;
        }
        return f.bringUpPrimary(UpgradeStep.START)
                .orElseGet(() -> f.isPaused() ? f.setPause(false) : f.run(UpgradeStep.RELEASE));
    }

    private static Map<String, Object> missingDefaults(UpgradeFacts f, ClusterView view) {
        return LockTableSize.patch(view.config().orElse(Map.of()), f.order().plan().to());
    }

    private static Directive ofStandby(UpgradeFacts f, UpgradeState own) {
        boolean leaderIsReleased = f.hasReached(f.leader(), Phase.RELEASED);
        return switch (own.phase()) {
            case PREPARED ->
                    f.hasReached(f.leader(), Phase.STOPPED)
                            ? f.run(UpgradeStep.STOP_STANDBY)
                                    .withCheckpoint(
                                            f.states().get(f.leader()).checkpoint().orElseThrow())
                            : Directive.WAIT;
            case STOPPED ->
                    f.runIf(
                            leaderIsReleased || f.hasDone(f.leader(), UpgradeStep.START),
                            UpgradeStep.LINK);
            default ->
                    f.runIf(
                            leaderIsReleased
                                    && !(f.order().isSpare(f.me()) && own.phase().hasOldData()),
                            UpgradeStep.RELEASE);
        };
    }

    private static Directive verify(UpgradeFacts f) {
        // A standby compares its slots with those of the leader.
        boolean leaderIsReady =
                f.me().equals(f.leader())
                        || f.isVerified(f.leader())
                        || !f.raw().view().isLeader(f.leader());
        return f.runIf(leaderIsReady && f.raw().view().isInService(f.me()), UpgradeStep.VERIFY);
    }

    /**
     * Queries are slow without statistics, so this does not wait for a standby that is in trouble.
     */
    private static Directive analyze(UpgradeFacts f) {
        boolean standbysAreBack =
                f.order().joining().stream()
                        .allMatch(
                                name ->
                                        f.isVerified(name)
                                                || f.holds(
                                                        name,
                                                        state -> state.cloneReason().isPresent()));
        return f.runIf(
                f.servesAsPrimary(f.me())
                        && !isAnalyzed(f)
                        && (standbysAreBack || f.raw().hasStalledFor(RunStatus.PATIENCE)),
                UpgradeStep.ANALYZE);
    }

    static boolean isAnalyzed(UpgradeFacts f) {
        return f.states().values().stream().anyMatch(state -> state.hasDone(UpgradeStep.ANALYZE));
    }

    static Directive finish(UpgradeFacts f, UpgradeOrder.Finish finish) {
        if (f.own().isEmpty()) {
            return Directive.WAIT;
        }
        Phase phase = f.own().get().phase();
        if (phase.isRollback()) {
            return f.run(UpgradeStep.GIVE_UP_ROLLBACK);
        }
        if (finish.givesUpRollback() && f.isPaused()) {
            return hasGivenUp(f) ? f.setPause(false) : Directive.WAIT;
        }
        if (phase.isBefore(Phase.BUILT)) {
            return f.run(UpgradeStep.LINK).withLeaderGone(f.isOut(f.leader()));
        }
        if (phase != Phase.RELEASED) {
            // The old data is the way back for as long as the new version has no primary.
            return f.runIf(
                    f.raw().view().leader().filter(f::servesAsPrimary).isPresent(),
                    UpgradeStep.RELEASE);
        }
        return f.isVerified(f.me()) ? f.runIf(f.all(f::isVerified), UpgradeStep.FINISH) : verify(f);
    }

    static boolean hasGivenUp(UpgradeFacts f) {
        return f.all(name -> f.isOut(name) || f.hasReached(name, Phase.PREPARED));
    }
}
