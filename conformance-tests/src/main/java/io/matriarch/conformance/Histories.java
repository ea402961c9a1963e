package io.matriarch.conformance;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.conformance.history.Action;
import io.matriarch.conformance.history.Campaign;
import io.matriarch.conformance.history.Failure;
import io.matriarch.conformance.history.History;
import io.matriarch.conformance.history.HistoryCheck;
import io.matriarch.conformance.history.HistoryEvidence;
import io.matriarch.conformance.history.Reply;
import io.matriarch.conformance.history.Step;
import io.matriarch.conformance.property.RandomPlans;
import io.matriarch.conformance.report.NotKept;
import io.matriarch.conformance.report.ReportFiles;
import io.matriarch.spi.DcsTraits;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Ticker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/** The random histories of one test class, and what they have shown. */
final class Histories implements Campaign.Observer {
    private static final int SHRINKING_SECONDS = 60;
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(10);

    /** For extra histories, if the planned ones have left a check without evidence. */
    private static final Duration EXTRA_TIME = Duration.ofMinutes(2);

    private final Bench bench;
    private final LongFunction<String> replay;
    private final Run run;
    private final Deadline lastStart;
    private final Map<HistoryCheck, Failure> unconfirmed = new EnumMap<>(HistoryCheck.class);
    private final Set<Action> faults;
    private final Duration ttl;
    private final Campaign.Size planned;
    private final HistoryEvidence evidence;
    private final Map<HistoryCheck, Failure> failures = new EnumMap<>(HistoryCheck.class);
    private final Map<Reply.Result, Long> calls = new EnumMap<>(Reply.Result.class);
    private Optional<DcsTraits> traits = Optional.empty();
    private Deadline nextProgress = Deadline.after(Ticker.system(), PROGRESS_INTERVAL);
    private int started;
    private int completed;
    private int omitted;

    /** A failed history, whose message already names the rule. */
    static final class Violation extends AssertionError {
        private static final long serialVersionUID = 1L;

        Violation(String message) {
            super(message);
        }
    }

    /**
     * The system properties override the count and the concurrency.
     *
     * @param replay returns the command that runs the history of a seed again
     */
    Histories(
            Bench bench,
            int count,
            int together,
            Duration ttl,
            LongFunction<String> replay,
            Run run) {
        this.bench = bench;
        this.replay = replay;
        this.run = run;
        this.lastStart = run.budget(ttl).forHistories();
        this.ttl = ttl;
        faults = RealWorld.faults(bench.control());
        planned =
                new Campaign.Size(
                        Long.getLong(
                                "conformance.seed",
                                ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE)),
                        Integer.getInteger("conformance.histories", count),
                        Math.max(1, Integer.getInteger("conformance.together", together)),
                        Duration.ofSeconds(
                                Integer.getInteger("conformance.shrinking", SHRINKING_SECONDS)));
        evidence = new HistoryEvidence(planned.count());
    }

    /** Runs the histories, and returns this object. */
    Histories run() {
        run.progress()
                .print(
                        "running %d random histories from seed %d"
                                .formatted(planned.count(), seed()));
        run(planned.count(), planned.together());
        // With a seed or a count, the user asks for exactly these histories.
        if (Long.getLong("conformance.seed") == null
                && Integer.getInteger("conformance.histories") == null
                && isJudged()) {
            runExtra();
        }
        return this;
    }

    private void runExtra() {
        Deadline end = lastStart.atMost(EXTRA_TIME);
        int usual = Math.min(planned.count(), planned.together());
        int together = evidence.overload().isPresent() ? (usual + 3) / 4 : usual;
        while (failures.isEmpty() && lacksEvidence() && !end.passed()) {
            run.progress().print("too little evidence so far; running %d more".formatted(together));
            run(together, together);
        }
    }

    private boolean lacksEvidence() {
        return evidence.overload().isPresent()
                || Arrays.stream(HistoryCheck.values())
                        .filter(this::applies)
                        .map(evidence::of)
                        .anyMatch(count -> count.seen() < count.needed());
    }

    private boolean applies(HistoryCheck check) {
        return !check.needsFaults() || !faults.isEmpty();
    }

    private void run(int count, int together) {
        Campaign.Size size =
                new Campaign.Size(seed() + started, count, together, planned.shrinking());
        started += count;
        try (RandomPlans plans = new RandomPlans(faults)) {
            Campaign.Result result =
                    Campaign.run(size, plans, () -> new RealWorld(bench.another(ttl)), this);
            failures.putAll(result.failures());
            result.failures().values().forEach(this::save);
            result.calls().forEach((outcome, number) -> calls.merge(outcome, number, Long::sum));
        }
    }

    @Override
    public void played(History history) {
        evidence.add(history);
        traits = Optional.of(history.traits());
        completed++;
        if (nextProgress.passed()) {
            nextProgress = Deadline.after(Ticker.system(), PROGRESS_INTERVAL);
            run.progress().print("%d of %d histories done".formatted(completed, started));
        }
    }

    @Override
    public boolean hasTime() {
        boolean late = lastStart.passed();
        omitted += late ? 1 : 0;
        return !late;
    }

    @Override
    public void violated(Failure failure) {
        save(failure);
        run.progress().print(headline(failure) + "; replay: " + replay.apply(failure.seed()));
        run.provisional(RuleTests.ofHistories(failure.check()), message(failure));
    }

    @Override
    public void unconfirmed(Failure failure) {
        save(failure);
        unconfirmed.put(failure.check(), failure);
    }

    /** A replay on a real DCS has other timing, so this file may be the only record. */
    private void save(Failure failure) {
        ReportFiles.writeFile(
                historyFile(failure.check()),
                "%s\n\ntimes in ms since the start of the history:\n%s\n"
                        .formatted(headline(failure), failure.timeline()));
    }

    private Path historyFile(HistoryCheck check) {
        return run.attachment(check.rule() + "-history.txt");
    }

    @Override
    public void shrinking() {
        run.progress()
                .print(
                        "looking for shorter histories with the same violations, for up to %d s"
                                .formatted(planned.shrinking().toSeconds()));
    }

    long seed() {
        return planned.seed();
    }

    /** Whether any history ran to its end. */
    private boolean isJudged() {
        return completed > 0;
    }

    /** What the clients declared; empty if no history ran to its end. */
    Optional<DcsTraits> traits() {
        return traits;
    }

    /** Ends the test as not kept if the backend declares this weakness. */
    void requireFullLeases(String consequence) {
        if (traits.filter(DcsTraits::mayEndEarly).isPresent()) {
            throw new NotKept("declared: leases may end early; " + consequence);
        }
    }

    /** Fails if a history violates the check, and otherwise adds what the histories have shown. */
    void verify(HistoryCheck check, Evidence ofTest) {
        if (failures.containsKey(check)) {
            throw new Violation(message(failures.get(check)));
        }
        assumeTrue(
                !unconfirmed.containsKey(check),
                () ->
                        "not tested: too little evidence: a second run did not confirm that %s; see %s"
                                .formatted(headline(unconfirmed.get(check)), historyFile(check)));
        assumeTrue(omitted < started, "not tested: no time was left for histories");
        assumeTrue(
                isJudged(),
                "not tested: in every history a client threw an exception on open or close, see O1");
        assumeTrue(
                applies(check),
                () -> "not tested: " + bench.control().whyNot(StoreControl.Ability.LINK));
        Optional<String> overload = evidence.overload();
        assumeTrue(overload.isEmpty(), () -> "not tested: too little evidence: " + overload.get());
        HistoryEvidence.Count count = evidence.of(check);
        ofTest.add(count.what(), count.seen(), count.needed());
    }

    private static String headline(Failure failure) {
        return "%s is violated in the history of seed %d: %s"
                .formatted(failure.check().rule(), failure.seed(), failure.found().sentence());
    }

    private String message(Failure failure) {
        return """
                %s

                steps, %d of %d left after %d shrinking attempts:
                %s
                calls around the violation, in ms since the start of the history:
                %s

                complete history: %s
                replay: %s"""
                .formatted(
                        headline(failure),
                        failure.steps().size(),
                        failure.original(),
                        failure.tries(),
                        Step.timetable(failure.steps(), ttl),
                        failure.excerpt(),
                        historyFile(failure.check()),
                        replay.apply(failure.seed()));
    }

    @Override
    public String toString() {
        return "%d%s, %swith %s, under %s"
                .formatted(
                        started - omitted,
                        omitted > 0 ? " (no time for " + omitted + " more)" : "",
                        completed < started - omitted
                                ? "of which "
                                        + completed
                                        + " could be checked (a client threw on open or close), "
                                : "",
                        calls.isEmpty()
                                ? "no calls"
                                : calls.entrySet().stream()
                                        .map(each -> each.getValue() + " calls " + each.getKey())
                                        .collect(Collectors.joining(", ")),
                        faults.isEmpty()
                                ? "no faults"
                                : faults.stream()
                                        .sorted()
                                        .map(Enum::name)
                                        .collect(Collectors.joining(", ")));
    }
}
