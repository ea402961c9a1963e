package io.matriarch.engine.shell;

import io.matriarch.engine.decide.problems.Problems;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Problem;
import io.matriarch.engine.model.ProblemCode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs one line when a problem begins, and one when it ends. */
final class ProblemLog {
    private static final Logger LOG = LoggerFactory.getLogger(ProblemLog.class);

    /** The DCS and the other members may need this long to start. */
    static final Duration STARTUP = Duration.ofMinutes(1);

    private static final List<ProblemCode> NORMAL_AT_FIRST_START =
            List.of(
                    ProblemCode.DCS_NO_QUORUM,
                    ProblemCode.DCS_UNREACHABLE,
                    ProblemCode.NO_PRIMARY,
                    ProblemCode.POSTGRES_DOWN);

    private OptionalLong quietUntil = OptionalLong.empty();
    private List<Problem> logged = List.of();

    /** A first start begins without data, and ends when the cluster looks healthy. */
    synchronized void observe(Situation s) {
        if (quietUntil.isEmpty()) {
            quietUntil =
                    OptionalLong.of(
                            s.now() + (s.local().systemId().isEmpty() ? STARTUP.toNanos() : 0));
        } else if (s.now() - quietUntil.getAsLong() < 0 && Problems.looksHealthy(s)) {
            quietUntil = OptionalLong.of(s.now());
        }
    }

    /**
     * What is normal at a first start is logged only if it outlasts {@link #STARTUP}.
     *
     * @return the problems that the log now shows as open
     */
    synchronized List<Problem> update(List<Problem> problems, long now, Instant wall) {
        boolean quiet = now - quietUntil.orElse(now) < 0;
        List<Problem> next =
                problems.stream()
                        .filter(it -> !quiet || NORMAL_AT_FIRST_START.stream().noneMatch(it::is))
                        .toList();
        changes(logged, next, wall);
        logged = next;
        return next;
    }

    private static void changes(List<Problem> before, List<Problem> after, Instant now) {
        for (Problem problem : before) {
            if (after.stream().noneMatch(problem::isSameAs)) {
                LOG.info(
                        "problem {} has ended after {} s",
                        title(problem),
                        Math.max(0, Duration.between(problem.since(), now).toSeconds()));
            }
        }
        for (Problem problem : after) {
            if (before.stream().noneMatch(problem::isSameAs)) {
                LOG.warn(
                        "problem {} has begun: {}{}. Remedy: {}",
                        title(problem),
                        problem.summary(),
                        problem.evidence().isEmpty() ? "" : " (" + problem.evidence() + ")",
                        problem.advice());
            }
        }
    }

    private static String title(Problem problem) {
        return problem.code() + problem.member().map(name -> " of " + name).orElse("");
    }
}
