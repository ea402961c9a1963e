package io.matriarch.engine.upgrade;

import io.matriarch.engine.model.UpgradeState;
import io.matriarch.engine.model.UpgradeState.Phase;
import java.time.Duration;
import java.util.Optional;

/** Decides when the daemons give up an upgrade. They do so only where that loses no commit. */
final class AutomaticRollback {
    /** Long enough for a service manager to restart a daemon. */
    private static final Duration LOST_MEMBER = Duration.ofSeconds(45);

    private AutomaticRollback() {}

    static Optional<UpgradeOrder.Rollback> decide(UpgradeFacts f) {
        if (!f.me().equals(f.leader())) {
            return withoutLeader(f);
        }
        if (!(f.order().goal() instanceof UpgradeOrder.Upgrade)) {
            return Optional.empty();
        }
        if (f.own().map(state -> state.phase().hasOldData()).orElse(f.order().starts() == 0)) {
            return obstacle(f)
                    .map(
                            cause ->
                                    UpgradeOrder.Rollback.to(
                                            f.own().map(state -> f.me()),
                                            false,
                                            Optional.of(cause)));
        }
        // The new version has used the leader's files, but has committed nothing.
        return completeStandby(f)
                .filter(any -> f.running().isEmpty() && f.raw().last().nothingCommitted())
                .map(
                        name ->
                                UpgradeOrder.Rollback.to(
                                        Optional.of(name), true, f.raw().last().failure()));
    }

    private static Optional<String> obstacle(UpgradeFacts f) {
        Optional<String> spare =
                f.order()
                        .plan()
                        .spare()
                        .filter(
                                name ->
                                        f.holds(
                                                name,
                                                state ->
                                                        state.hasReached(Phase.STOPPED)
                                                                && state.checkpoint().isEmpty()));
        if (spare.isPresent()) {
            return Optional.of(
                    spare.get()
                            + " cannot be the spare: it has not received the leader's shutdown checkpoint");
        }
        if (!f.hasReached(f.me(), Phase.STOPPED)
                && f.running().isEmpty()
                && !f.all(f::isPrepared)
                && !f.servesAsPrimary(f.me())) {
            return Optional.of(f.me() + " is no longer the primary");
        }
        if (f.raw().hasStalledFor(f.order().stallTimeout())) {
            return Optional.of(RunStatus.stalled(f));
        }
        return f.raw()
                .failure()
                .or(
                        () ->
                                f.raw().unreachableFor(LOST_MEMBER).stream()
                                        .findFirst()
                                        .map(name -> name + " is not responding"));
    }

    /**
     * The leader is lost after its shutdown, and cannot start a primary without reading the DCS.
     */
    private static Optional<UpgradeOrder.Rollback> withoutLeader(UpgradeFacts f) {
        boolean waitsForLeader =
                f.order().goal() instanceof UpgradeOrder.Upgrade
                        || f.order()
                                .rollback()
                                .filter(
                                        it ->
                                                !it.resumed()
                                                        && it.source()
                                                                .equals(Optional.of(f.leader())))
                                .isPresent();
        boolean lost =
                f.raw().unreachableFor(LOST_MEMBER).contains(f.leader())
                        && !f.raw().view().members().containsKey(f.leader());
        return completeStandby(f)
                .filter(
                        name ->
                                name.equals(f.me())
                                        && waitsForLeader
                                        && lost
                                        && f.order().starts() == 0)
                .map(
                        name ->
                                UpgradeOrder.Rollback.to(
                                        Optional.of(name),
                                        false,
                                        Optional.of(
                                                "the leader "
                                                        + f.leader()
                                                        + " is not responding")));
    }

    private static Optional<String> completeStandby(UpgradeFacts f) {
        return f.order().standbys().stream()
                .filter(name -> f.holds(name, UpgradeState::hasAllOldData))
                .filter(
                        name ->
                                Optional.ofNullable(f.raw().view().members().get(name))
                                        .filter(member -> !member.tags().nofailover())
                                        .isPresent())
                .findFirst();
    }
}
