package io.matriarch.engine.restore;

import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.procedure.DaemonProcedure;
import io.matriarch.engine.procedure.Directive;
import io.matriarch.engine.procedure.RunFacts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Chooses a member's next step in a restore, from the order in the DCS and the members' states. */
public final class RestoreProcedure implements DaemonProcedure {
    private static final Duration UNREACHABLE_LIMIT = Duration.ofSeconds(30);

    @Override
    public String name() {
        return MaintenanceRun.RESTORE;
    }

    @Override
    public List<String> members(MaintenanceRun run) {
        return RestoreOrder.in(run.data()).members();
    }

    @Override
    public Directive next(RunFacts facts) {
        RestoreFacts f = RestoreFacts.of(facts);
        Optional<String> cause =
                f.order().goal().isCutover() && f.cutover().isCancellable()
                        ? reasonToCancel(f)
                        : Optional.empty();
        if (cause.isPresent()) {
            return f.order().nextAttempt(RestoreOrder.Goal.CANCEL, cause).begin();
        }
        Optional<String> running = facts.members().get(f.me()).running();
        if (running.isPresent()) {
            boolean wanted =
                    RestoreStep.ofLabel(running.get()).label(f.order()).equals(running.get());
            return wanted ? RestoreStatus.update(f).orElse(Directive.WAIT) : new Directive.Cancel();
        }
        Optional<Directive> step = step(f);
        // Publishing the status does not delay a step, unless that step keeps failing.
        return step.filter(any -> facts.last().failure().isEmpty())
                .or(() -> RestoreStatus.update(f))
                .or(() -> step)
                .orElse(Directive.WAIT);
    }

    /** Until the commit, going back is quicker and safer than waiting with the primary stopped. */
    private static Optional<String> reasonToCancel(RestoreFacts f) {
        List<String> lost = f.raw().unreachableFor(UNREACHABLE_LIMIT);
        if (!lost.isEmpty()) {
            return Optional.of("no response from " + String.join(", ", lost));
        }
        if (f.order().needsAllCommits() && f.allAreHeld() && f.primaries().size() != 1) {
            return Optional.of("the primary has stopped or changed");
        }
        return f.raw().failure().or(() -> RestoreStatus.stall(f));
    }

    private static Optional<Directive> step(RestoreFacts f) {
        return switch (f.order().goal()) {
            case RECOVER -> f.me().equals(f.host()) ? recover(f) : Optional.empty();
            case PROMOTE, ROLLBACK -> CutoverSteps.next(f);
            case CANCEL -> cancel(f);
            case REMOVE, ABANDON -> remove(f);
        };
    }

    static Optional<Directive> recover(RestoreFacts f) {
        return f.order().recovers()
                ? f.firstOpen(RestoreStep.FETCH, RestoreStep.REPLAY)
                : Optional.empty();
    }

    /**
     * A held primary is not fenced, even after matriarchctl resume. So maintenance mode lasts, and
     * the standbys stay held, until the leader is known to be released.
     */
    private static Optional<Directive> cancel(RestoreFacts f) {
        List<String> leaders = f.lastLeaders().filter(f.order().members()::contains).toList();
        boolean leaderIsBack = leaders.stream().allMatch(f::isReleased);
        // Only a member that has seen the leader's release ends this stage.
        boolean isPaused = f.cutover().stage() == Cutover.Stage.PAUSED;
        if (!f.isReleased(f.me())) {
            return Optional.of(f.run(RestoreStep.RELEASE))
                    .filter(any -> leaderIsBack || !isPaused || leaders.contains(f.me()));
        }
        return leaderIsBack && isPaused
                ? Optional.of(f.record(f.cutover().in(Cutover.Stage.PLANNED)).pausing(false))
                : Optional.empty();
    }

    /** A member is still held here if it has missed the end of a cutover. */
    private static Optional<Directive> remove(RestoreFacts f) {
        if (!f.isReleased(f.me())) {
            return f.order().goal() == RestoreOrder.Goal.ABANDON
                    ? Optional.of(f.run(RestoreStep.RELEASE))
                    : CutoverSteps.rejoin(f);
        }
        return Optional.of(f.run(RestoreStep.REMOVE)).filter(any -> f.states().containsKey(f.me()));
    }
}
