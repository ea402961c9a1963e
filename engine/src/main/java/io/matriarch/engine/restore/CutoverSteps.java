package io.matriarch.engine.restore;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.procedure.Directive;
import java.util.Optional;

/**
 * The steps of {@code --promote} and {@code --rollback}, which differ only in the incoming data.
 */
final class CutoverSteps {
    private CutoverSteps() {}

    /** Empty if this member waits. */
    static Optional<Directive> next(RestoreFacts f) {
        boolean isHost = f.me().equals(f.host());
        return switch (f.cutover().stage()) {
            case PLANNED -> isHost ? prepare(f) : Optional.empty();
            case PAUSED -> f.firstOpen(RestoreStep.HOLD).or(() -> stop(f, isHost));
            case COMMITTED -> isHost ? start(f) : Optional.empty();
            case RESUMED ->
                    isHost
                                    || f.hasDone(f.me(), RestoreStep.REJOIN)
                                    || f.hasDone(f.me(), RestoreStep.RELEASE)
                            ? verify(f)
                            : rejoin(f);
        };
    }

    private static Optional<Directive> prepare(RestoreFacts f) {
        return RestoreProcedure.recover(f)
                .or(() -> f.firstOpen(RestoreStep.PREPARE))
                .or(
                        () ->
                                Optional.of(
                                                f.record(f.cutover().in(Cutover.Stage.PAUSED))
                                                        .pausing(true))
                                        .filter(any -> f.raw().unreachable().isEmpty()));
    }

    /** Once all members are held, none can be promoted, so their states name every primary. */
    private static Optional<Directive> stop(RestoreFacts f, boolean isHost) {
        if (!f.allAreHeld()) {
            return Optional.empty();
        }
        boolean stopped = f.hasDone(f.me(), RestoreStep.STOP);
        if (f.primaries().contains(f.me()) && !stopped) {
            return Optional.of(f.run(RestoreStep.STOP));
        }
        if (!isHost
                || !f.primaries().stream().allMatch(name -> f.hasDone(name, RestoreStep.STOP))) {
            return Optional.empty();
        }
        if (stopped) {
            boolean mustCompare =
                    f.order().restoresToEnd()
                            && !f.order().acceptsDataLoss()
                            && !f.hasDone(f.me(), RestoreStep.COMPARE);
            return Optional.of(
                    mustCompare ? f.run(RestoreStep.COMPARE) : f.record(f.cutover().committed()));
        }
        return Optional.of(
                f.order().needsAllCommits()
                        ? RestoreTask.stopAfter(
                                f.states().get(f.primaries().get(0)).checkpoint().orElseThrow(),
                                f.order())
                        : f.run(RestoreStep.STOP));
    }

    private static Optional<Directive> start(RestoreFacts f) {
        if (!f.hasDone(f.me(), RestoreStep.SWITCH)) {
            return Optional.of(RestoreTask.switchAbove(f.highestTimeline(), f.order()));
        }
        int timeline = f.states().get(f.me()).timeline();
        if (f.isReleased(f.me())) {
            return Optional.of(f.record(f.cutover().resumedOn(timeline)).pausing(false));
        }
        if (!f.hasDone(f.me(), RestoreStep.START) || !f.raw().serverRuns()) {
            return Optional.of(f.run(RestoreStep.START));
        }
        if (f.leaderSince(timeline).filter(f.me()::equals).isEmpty()) {
            return Optional.empty();
        }
        // No election may run while the DCS has the timeline or the position that was given up.
        ClusterView view = f.raw().view();
        return view.timeline() == timeline && !view.status().optime().after(f.raw().position())
                ? f.firstOpen(RestoreStep.RESUME_POOLERS, RestoreStep.RELEASE)
                : f.firstOpen(RestoreStep.RESUME_POOLERS);
    }

    private static Optional<Directive> verify(RestoreFacts f) {
        return f.isVerifying() && f.leaderSince(f.cutover().timeline()).equals(Optional.of(f.me()))
                ? f.firstOpen(RestoreStep.VERIFY)
                : Optional.empty();
    }

    /** A member keeps its data until there is a primary to replace it from. */
    static Optional<Directive> rejoin(RestoreFacts f) {
        return f.leaderSince(f.cutover().timeline())
                .map(
                        leader ->
                                leader.equals(f.me())
                                        ? f.run(RestoreStep.RELEASE)
                                        : RestoreTask.rejoin(leader, f.order()));
    }
}
