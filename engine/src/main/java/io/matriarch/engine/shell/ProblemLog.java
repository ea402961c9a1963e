package io.matriarch.engine.shell;

import io.matriarch.engine.decide.problems.PlannedChanges;
import io.matriarch.engine.decide.problems.Problems;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Problem;
import io.matriarch.engine.model.ProblemCode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs when a problem begins and when it ends. A problem that a planned change explains becomes a
 * warning only if the change fails or takes too long.
 */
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
    private PlannedChanges planned = PlannedChanges.NONE;
    private List<Entry> logged = List.of();

    private record Entry(Problem problem, long loggedAt, boolean warned) {}

    /** A first start begins without data, and ends when the cluster looks healthy. */
    synchronized void observe(Situation s) {
        planned = planned.next(s);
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
     * @return the open problems that the log has warned of
     */
    synchronized List<Problem> update(List<Problem> problems, long now, Instant wall) {
        boolean quiet = now - quietUntil.orElse(now) < 0;
        List<Problem> next =
                problems.stream()
                        .filter(it -> !quiet || NORMAL_AT_FIRST_START.stream().noneMatch(it::is))
                        .toList();
        for (Entry entry : logged) {
            Problem problem = entry.problem();
            if (next.stream().noneMatch(problem::isSameAs)) {
                LOG.info(
                        "problem {} has ended after {} s",
                        title(problem),
                        Math.max(0, Duration.between(problem.since(), wall).toSeconds()));
            }
        }
        logged = next.stream().map(problem -> log(problem, now)).toList();
        return logged.stream().filter(Entry::warned).map(Entry::problem).toList();
    }

    private Entry log(Problem problem, long now) {
        Optional<Entry> before =
                logged.stream().filter(entry -> entry.problem().isSameAs(problem)).findFirst();
        if (before.filter(Entry::warned).isPresent()) {
            return before.get();
        }
        long loggedAt = before.map(Entry::loggedAt).orElse(now);
        boolean expected = planned.explains(problem, Duration.ofNanos(now - loggedAt));
        String text =
                problem.summary()
                        + (problem.evidence().isEmpty() ? "" : " (" + problem.evidence() + ")");
        if (!expected) {
            LOG.warn(
                    "problem {} has begun: {}. Remedy: {}", title(problem), text, problem.advice());
        } else if (before.isEmpty()) {
            LOG.info(
                    "problem {} is expected during a switchover, restart or stop: {}",
                    title(problem),
                    text);
        }
        return new Entry(problem, loggedAt, !expected);
    }

    private static String title(Problem problem) {
        return problem.code() + problem.member().map(name -> " of " + name).orElse("");
    }
}
