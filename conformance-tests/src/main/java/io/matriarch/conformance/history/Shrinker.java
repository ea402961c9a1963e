package io.matriarch.conformance.history;

import io.matriarch.spi.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Looks for a short plan that violates the same check as a failed one. Each attempt takes seconds
 * on a real DCS. So it first tries the steps that the violation points to, and runs several plans
 * at a time.
 */
final class Shrinker {
    /** A plan of more steps is hard to read. */
    private static final int READABLE = 10;

    /** A race does not show in every run, so a plan that stays long gets this many passes. */
    private static final int PASSES = 3;

    private static final Set<Action> ON_ENTRIES =
            EnumSet.of(Action.READ, Action.WRITE, Action.DELETE);
    private static final Set<Action> ON_LEASE =
            EnumSet.of(Action.ACQUIRE, Action.RENEW, Action.RELEASE, Action.RESTART);

    private final HistoryCheck check;
    private final Campaign.Size size;
    private final Supplier<World> worlds;
    private final Set<List<Step>> tried = new HashSet<>();
    private Trial best;
    private int attempts;

    Shrinker(HistoryCheck check, Trial failed, Campaign.Size size, Supplier<World> worlds) {
        this.check = check;
        this.best = failed;
        this.size = size;
        this.worlds = worlds;
    }

    /**
     * Starts an attempt only if it is expected to end in time.
     *
     * @param share no attempt starts after this time
     * @param end the end of the time for all violations
     */
    Failure shrink(Duration share, Deadline end) {
        int original = steps(best);
        Deadline lastStart = end.atMost(share);
        Duration expected = best.took();
        for (int pass = 0; pass == 0 || pass < PASSES && steps(best) > READABLE; pass++) {
            tried.clear();
            for (List<Candidate> batch = nextBatch();
                    !batch.isEmpty()
                            && !lastStart.passed()
                            && end.remaining().compareTo(expected) > 0;
                    batch = nextBatch()) {
                long start = System.nanoTime();
                run(batch);
                expected = Duration.ofNanos(System.nanoTime() - start);
            }
        }
        return best.failure(check, original, attempts);
    }

    private static int steps(Trial trial) {
        return trial.candidate().plan().size();
    }

    private Finding violation() {
        return best.violation(check).orElseThrow();
    }

    private List<Candidate> nextBatch() {
        List<Candidate> all =
                Stream.concat(guesses().stream(), best.candidate().smaller())
                        .filter(candidate -> candidate.plan().size() < steps(best))
                        .sorted(Comparator.comparing(Trial::mustRunAlone))
                        .toList();
        List<Candidate> batch = new ArrayList<>();
        for (Candidate candidate : all) {
            int width = Trial.mustRunAlone(candidate) ? 1 : size.together();
            if (batch.size() < width && tried.add(candidate.plan())) {
                batch.add(candidate);
            }
        }
        return batch;
    }

    private void run(List<Candidate> batch) {
        attempts += batch.size();
        List<Callable<Trial>> runs = new ArrayList<>();
        batch.forEach(candidate -> runs.add(() -> Trial.run(best.seed(), candidate, worlds)));
        best =
                Lanes.all(runs).stream()
                        .filter(trial -> trial.violation(check).isPresent())
                        .min(Comparator.comparingInt(Shrinker::steps))
                        .orElse(best);
    }

    /** The last steps before the violation that concern its clients, or its kind of call. */
    private List<Candidate> guesses() {
        Finding violation = violation();
        Set<Action> actions = EnumSet.noneOf(Action.class);
        violation.calls().forEach(call -> actions.add(call.action()));
        actions.addAll(ON_ENTRIES.containsAll(actions) ? ON_ENTRIES : ON_LEASE);
        Predicate<Step> related = step -> actions.contains(step.action());
        Predicate<Step> fault = step -> step.action().target() != Action.Target.CLIENT;
        Predicate<Step> involved =
                step -> violation.calls().stream().anyMatch(call -> call.seat() == step.seat());

        Candidate start = best.upTo(violation);
        List<Candidate> guesses = new ArrayList<>();
        for (Predicate<Step> wanted :
                List.of(
                        related.and(involved),
                        related,
                        related.or(fault).and(involved),
                        related.or(fault),
                        fault)) {
            Candidate filtered = start.keeping(index -> wanted.test(start.plan().get(index)));
            guesses.add(filtered.keeping(index -> index >= filtered.plan().size() - READABLE / 2));
            guesses.add(filtered);
        }
        guesses.add(start);
        return guesses;
    }
}
