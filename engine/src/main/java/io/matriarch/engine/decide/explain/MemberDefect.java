package io.matriarch.engine.decide.explain;

import io.matriarch.engine.model.Problem;
import io.matriarch.engine.model.ProblemCode;
import io.matriarch.engine.model.Reason;
import io.matriarch.engine.model.Reason.Kind;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The problem that makes a member a bad candidate. The election sees only its effects, such as lag,
 * and the advice for those would be wrong.
 */
final class MemberDefect {
    private static final Set<ProblemCode> CAUSES =
            Set.of(
                    ProblemCode.AUTHENTICATION_FAILED,
                    ProblemCode.DIVERGED,
                    ProblemCode.WAL_GONE,
                    ProblemCode.POSTGRES_DOWN,
                    ProblemCode.POSTGRES_NOT_RESPONDING,
                    ProblemCode.NOT_STREAMING,
                    ProblemCode.REPLAY_PAUSED,
                    ProblemCode.REPLAY_BLOCKED,
                    ProblemCode.REPLICA_LAGGING);

    /** These reasons hold whatever the state of the member's PostgreSQL is. */
    private static final Set<Kind> INDEPENDENT =
            Set.of(
                    Kind.STORE,
                    Kind.PAUSE,
                    Kind.NOFAILOVER,
                    Kind.PROTECTION,
                    Kind.PRIMARY,
                    Kind.SECOND);

    private final Optional<Problem> problem;

    /** While the leader has this problem, it lists no new synchronous standby. */
    private final Optional<Problem> unconfirmedSync;

    MemberDefect(String member, List<Problem> problems) {
        this.problem =
                problems.stream()
                        .filter(it -> it.isAbout(member) && CAUSES.stream().anyMatch(it::is))
                        .min(Problem.ORDER);
        this.unconfirmedSync =
                problems.stream().filter(it -> it.is(ProblemCode.COMMITS_NOT_WAITING)).findFirst();
    }

    /** The reason with the problem as its cause and the problem's remedy. */
    Reason applyTo(Reason reason) {
        Optional<Problem> found =
                problem.or(() -> unconfirmedSync.filter(any -> reason.kind() == Kind.SYNCHRONOUS));
        if (found.isEmpty() || INDEPENDENT.contains(reason.kind())) {
            return reason;
        }
        String cause = found.get().summary();
        boolean informative =
                Set.of(Kind.LAG, Kind.TIMELINE, Kind.SYNCHRONOUS).contains(reason.kind());
        return new Reason(
                reason.kind(),
                reason.words(),
                informative ? reason.sentence() + "; " + cause : cause,
                found.get().advice());
    }

    /** For a member whose reasons do not name the problem, such as one that would take over. */
    Optional<Reason> warning(List<Reason> reasons) {
        return problem.filter(
                        any -> reasons.stream().map(Reason::kind).allMatch(INDEPENDENT::contains))
                .map(it -> new Reason(Kind.OTHER, it.summary(), it.summary(), it.advice()));
    }
}
