package io.matriarch.conformance.history;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * One run of a plan.
 *
 * @param history empty if a client threw when it was opened or closed
 * @param abort what it threw
 */
record Trial(long seed, Candidate candidate, Optional<History> history, Optional<Finding> abort) {
    /**
     * An exception that does not come from a client is no verdict on the backend, and is thrown.
     */
    static Trial run(long seed, Candidate candidate, Supplier<World> worlds) {
        try (World world = worlds.get()) {
            return new Trial(
                    seed,
                    candidate,
                    Optional.of(Player.play(candidate.plan(), world)),
                    Optional.empty());
        } catch (ClientBroken e) {
            return new Trial(
                    seed,
                    candidate,
                    Optional.empty(),
                    Optional.of(new Finding(e.getMessage(), List.of())));
        } catch (RuntimeException e) {
            throw new IllegalStateException(
                    "could not run the history of seed " + seed + ": " + e, e);
        }
    }

    /** Faults of all servers would disturb other histories. */
    static boolean mustRunAlone(Candidate candidate) {
        return candidate.plan().stream()
                .anyMatch(step -> step.action().target() == Action.Target.SERVER);
    }

    /** The first violation of this check. An aborted history violates only O1. */
    Optional<Finding> violation(HistoryCheck check) {
        return abort.filter(any -> check == HistoryCheck.KNOWN_ENDINGS)
                .or(() -> history.flatMap(played -> check.findings(played).stream().findFirst()));
    }

    /** The plan without the steps that were due after the calls of a violation had ended. */
    Candidate upTo(Finding violation) {
        if (violation.calls().isEmpty()) {
            return candidate;
        }
        History played = history.orElseThrow();
        long last =
                violation.calls().stream()
                        .mapToLong(call -> call.completed() - played.began())
                        .max()
                        .orElseThrow();
        List<Duration> due = Step.offsets(candidate.plan(), played.timing().ttl());
        return candidate.keeping(index -> due.get(index).toNanos() <= last);
    }
}
