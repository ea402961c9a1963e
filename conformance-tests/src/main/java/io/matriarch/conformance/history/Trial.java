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
 * @param took the real time that it needed
 */
record Trial(
        long seed,
        Candidate candidate,
        Optional<History> history,
        Optional<Finding> abort,
        Duration took) {
    private static final String ABORTED = "  none: the history was aborted";

    /**
     * An exception that does not come from a client is no verdict on the backend, and is thrown.
     */
    static Trial run(long seed, Candidate candidate, Supplier<World> worlds) {
        long start = System.nanoTime();
        try (World world = worlds.get()) {
            History history = Player.play(candidate.plan(), world);
            return new Trial(
                    seed,
                    candidate,
                    Optional.of(history),
                    Optional.empty(),
                    Duration.ofNanos(System.nanoTime() - start));
        } catch (ClientBroken e) {
            return new Trial(
                    seed,
                    candidate,
                    Optional.empty(),
                    Optional.of(new Finding(e.getMessage(), List.of())),
                    Duration.ofNanos(System.nanoTime() - start));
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

    /** A remark if a slow machine can explain a violation of this check, or an empty string. */
    String slowness(HistoryCheck check) {
        return history.filter(any -> check.hasTimeLimit()).map(History::slowness).orElse("");
    }

    /**
     * The violation of this check, with the steps up to it.
     *
     * @param original how many steps the plan had before it was shrunk
     */
    Failure failure(HistoryCheck check, int original, int attempts) {
        Finding found = violation(check).orElseThrow();
        return new Failure(
                check,
                seed,
                new Finding(found.sentence() + slowness(check), found.calls()),
                upTo(found).plan(),
                original,
                attempts,
                history.map(played -> Excerpt.of(played, found.calls())).orElse(ABORTED),
                history.map(played -> Excerpt.complete(played, found.calls())).orElse(ABORTED));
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
