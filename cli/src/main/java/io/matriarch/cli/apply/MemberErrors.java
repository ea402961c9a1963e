package io.matriarch.cli.apply;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.Problem;
import io.matriarch.engine.model.ProblemCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The errors of the members during one wait, and whether waiting can still help. Pure. */
final class MemberErrors {
    /** Longer than the daemon's longest pause before a retry, so the error has happened again. */
    private static final Duration REPEATED = Duration.ofSeconds(75);

    /** One exit can be from before the operator's fix. */
    private static final int REPEATED_EXITS = 2;

    private static final List<ProblemCode> CODES =
            List.of(
                    ProblemCode.POSTGRES_DOWN,
                    ProblemCode.AUTHENTICATION_FAILED,
                    ProblemCode.DIVERGED,
                    ProblemCode.WAL_GONE,
                    ProblemCode.NOT_STREAMING);

    private static final List<String> WITHOUT_SERVER =
            List.of(MemberState.STOPPED.text(), MemberState.START_FAILED.text());

    /**
     * What systemd knows about a daemon.
     *
     * @param count the automatic restarts since it was started
     * @param error the last fatal error in its journal; empty text if there is none
     */
    record Exits(String node, int count, String error) {}

    /**
     * @param repeated whether the member keeps getting this error
     */
    record MemberError(String text, boolean repeated) {}

    private final Map<String, Integer> firstCounts = new HashMap<>();
    private Map<String, Duration> firstSeen = Map.of();

    /**
     * @param elapsed since the wait began
     * @param problems of the members that the wait is for
     */
    List<MemberError> update(
            Duration elapsed,
            List<Exits> exits,
            List<Problem> problems,
            Optional<ClusterView> view) {
        List<MemberError> errors = new ArrayList<>();
        for (Exits daemon : exits) {
            int times =
                    daemon.count() - firstCounts.merge(daemon.node(), daemon.count(), Math::min);
            if (times > 0) {
                String error = daemon.error().isEmpty() ? "see its journal" : daemon.error();
                errors.add(
                        new MemberError(
                                "the daemon of %s has exited: %s".formatted(daemon.node(), error),
                                times >= REPEATED_EXITS));
            }
        }
        Map<String, Duration> seen = new HashMap<>();
        for (Problem problem : problems) {
            if (CODES.stream().anyMatch(problem::is)
                    && !problem.evidence().isEmpty()
                    && !problem.isOnlyState()) {
                String text = problem.summary() + ": " + problem.evidence();
                // The summary changes during each retry.
                String key = problem.member().orElse("") + ": " + problem.evidence();
                seen.put(key, firstSeen.getOrDefault(key, elapsed));
                errors.add(
                        new MemberError(
                                text + "; " + problem.advice(),
                                elapsed.minus(seen.get(key)).compareTo(REPEATED) >= 0
                                        && isIdle(problem, view)));
            }
        }
        firstSeen = seen;
        return errors;
    }

    /** A member still reports its last error during a long base backup, bootstrap or recovery. */
    private static boolean isIdle(Problem problem, Optional<ClusterView> view) {
        return problem.is(ProblemCode.POSTGRES_DOWN)
                && view.filter(it -> it.systemId().isPresent())
                        .flatMap(it -> problem.member().map(it.members()::get))
                        .map(Member::state)
                        .filter(WITHOUT_SERVER::contains)
                        .isPresent();
    }
}
