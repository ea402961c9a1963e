package io.matriarch.engine.decide.loop;

import io.matriarch.engine.decide.rules.Effect;
import io.matriarch.engine.decide.rules.Maintenance;
import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.decide.state.Vacancy;
import io.matriarch.engine.model.Reason;
import io.matriarch.engine.port.PostgresAction;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The outcome of one cycle.
 *
 * @param state the state in which the rule decided
 * @param message the log line
 * @param result logged once the action, fence, lease operation or write of {@code /sync} among the
 *     effects has succeeded
 * @param nextWake the longest time until the next cycle
 * @param reasons why this member does not lead, if the rule is about that
 */
public record Decision(
        HaState state,
        int rule,
        String message,
        Optional<String> result,
        List<Effect> effects,
        Memory memory,
        Duration nextWake,
        List<Reason> reasons) {

    /** Before the first cycle. */
    public static final Decision NONE =
            new Decision(
                    HaState.WITHOUT_DCS,
                    0,
                    "starting",
                    Optional.empty(),
                    List.of(),
                    Memory.START,
                    Duration.ZERO,
                    List.of());

    public Decision {
        effects = List.copyOf(effects);
        reasons = List.copyOf(reasons);
    }

    /** Whether one of the effects is of this kind. */
    public boolean has(Class<? extends Effect> kind) {
        return effects.stream().anyMatch(kind::isInstance);
    }

    /** This member has won the election, and first fetches the WAL that it lacks. */
    public boolean fetchesWal() {
        return walFetch().isPresent();
    }

    /** The catch-up that this decision starts. */
    public Optional<PostgresAction.FetchWal> walFetch() {
        for (Effect effect : effects) {
            if (effect instanceof Effect.Start start
                    && start.action() instanceof PostgresAction.FetchWal fetch) {
                return Optional.of(fetch);
            }
        }
        return Optional.empty();
    }

    /**
     * This member cannot use its data directory. Or the cluster has had no leader for longer than a
     * failover takes, and this member can do nothing about that. Another member's start and
     * maintenance mode are no such wait.
     */
    public boolean waitsForOperator(Situation observed) {
        Situation s = observed.withMemory(memory);
        if (s.view().isEmpty() || Maintenance.leavesPostgresToOperator(s)) {
            return false;
        }
        if (!Vacancy.isOverdue(s)) {
            return state == HaState.WITHOUT_DATA
                    && effects.isEmpty()
                    && DataDirectoryChecks.hasLostData(s);
        }
        return state == HaState.WITHOUT_DATA
                ? effects.isEmpty() && !WithoutData.awaitsOtherMember(s)
                : reasons.stream().anyMatch(Reason::needsOperator);
    }

    /** This member has won the election. */
    public boolean takesOver() {
        return state == HaState.CAMPAIGNING
                && (has(Effect.Acquire.class) || fetchesWal() && reasons.isEmpty());
    }
}
