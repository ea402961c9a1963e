package io.matriarch.engine.upgrade;

import io.matriarch.engine.codec.UpgradeCodec;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.model.UpgradeState;
import io.matriarch.engine.model.UpgradeState.Phase;
import io.matriarch.engine.model.UpgradeStep;
import io.matriarch.engine.procedure.Directive;
import io.matriarch.engine.procedure.RunFacts;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The facts of a run, with the order and the members' states decoded.
 *
 * @param states of the members that have responded with one
 */
record UpgradeFacts(RunFacts raw, UpgradeOrder order, Map<String, UpgradeState> states) {
    static UpgradeFacts of(RunFacts raw) {
        UpgradeOrder order = UpgradeOrder.in(raw.run()).orElseThrow();
        Map<String, UpgradeState> states = new TreeMap<>();
        raw.members()
                .forEach(
                        (name, progress) ->
                                UpgradeCodec.state(progress.state())
                                        .filter(
                                                state ->
                                                        state.plan().id().equals(order.plan().id()))
                                        .ifPresent(state -> states.put(name, state)));
        return new UpgradeFacts(raw, order, states);
    }

    String me() {
        return raw.me();
    }

    /** The member that runs pg_upgrade. It need not hold the leader key any more. */
    String leader() {
        return order.plan().leader();
    }

    Optional<UpgradeState> own() {
        return Optional.ofNullable(states.get(me()));
    }

    Optional<UpgradeStep> running() {
        return raw.members().get(me()).running().map(UpgradeStep::parse);
    }

    boolean holds(String member, Predicate<UpgradeState> condition) {
        return states.containsKey(member) && condition.test(states.get(member));
    }

    boolean hasReached(String member, Phase phase) {
        return holds(member, state -> state.hasReached(phase));
    }

    boolean hasDone(String member, UpgradeStep step) {
        return holds(member, state -> state.hasDone(step));
    }

    boolean isPrepared(String member) {
        return hasDone(member, UpgradeStep.PREPARE) || hasReached(member, Phase.STOPPED);
    }

    /** The new version is known not to run there, and the upgrade cannot start it any more. */
    boolean isReverted(String member) {
        return hasDone(member, UpgradeStep.REVERT)
                || holds(member, state -> state.phase() == Phase.RESTORING)
                || isOut(member);
    }

    /** The member is known to have no part in the upgrade. */
    boolean isOut(String member) {
        return order.skipped().contains(member)
                || raw.members().containsKey(member) && !states.containsKey(member);
    }

    boolean isVerified(String member) {
        return hasDone(member, UpgradeStep.VERIFY) || isOut(member);
    }

    boolean all(Predicate<String> condition) {
        return order.members().stream().allMatch(condition);
    }

    boolean servesAsPrimary(String member) {
        return raw.view().isLeader(member) && raw.view().isInService(member);
    }

    boolean isPaused() {
        return DynamicConfig.settings(raw.view().config().orElseThrow()).settings().pause();
    }

    Directive setPause(boolean on) {
        return Directive.Write.of(raw.run()).pausing(on);
    }

    UpgradeTask run(UpgradeStep step) {
        return UpgradeTask.of(step, order.plan());
    }

    Directive runIf(boolean condition, UpgradeStep step) {
        return condition ? run(step) : Directive.WAIT;
    }

    /**
     * Starts this member as the primary, and then lets the poolers' clients in. The start is
     * recorded in the DCS first, so it cannot overlap with a rollback to another member.
     *
     * @return empty once the primary serves
     */
    Optional<Directive> bringUpPrimary(UpgradeStep start) {
        if (!hasDone(me(), start) || !raw.serverRuns()) {
            return Optional.of(
                    new Directive.WriteThenRun(
                            order.withOneMoreStart().storeIn(raw.run()), run(start)));
        }
        if (!servesAsPrimary(me())) {
            return Optional.of(Directive.WAIT);
        }
        return hasDone(me(), UpgradeStep.RESUME_POOLERS)
                ? Optional.empty()
                : Optional.of(run(UpgradeStep.RESUME_POOLERS));
    }
}
