package io.matriarch.conformance;

import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Ticker;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/**
 * What a test has observed. A test that finds no violation passes only if it has observed enough
 * situations in which a violation would have shown. Thread-safe.
 */
final class Evidence {
    private record Count(long seen, long needed) {}

    private final Map<String, Count> observations = new LinkedHashMap<>();
    private final Map<String, Long> calls = new TreeMap<>();
    private final Duration patience;

    /**
     * @param patience how long {@link #gather} runs extra rounds
     */
    Evidence(Duration patience) {
        this.patience = patience;
    }

    /**
     * Adds observations of one kind.
     *
     * @param what a plural noun phrase
     * @param needed how many the whole test needs
     */
    synchronized void add(String what, long seen, long needed) {
        observations.merge(
                what, new Count(seen, needed), (old, any) -> new Count(old.seen + seen, needed));
    }

    /**
     * Runs at least this many rounds, and more while observations are missing.
     *
     * @param round gets its number, from 1, and returns how many observations it has made
     */
    void gather(String what, int needed, int rounds, IntUnaryOperator round) {
        long seen = IntStream.rangeClosed(1, rounds).map(round).sum();
        Deadline end = Deadline.after(Ticker.system(), patience);
        for (int n = rounds + 1; seen < needed && !end.passed(); n++) {
            seen += round.applyAsInt(n);
        }
        add(what, seen, needed);
    }

    /** Counts what a call has returned or thrown. */
    synchronized void count(Object result) {
        if (result instanceof Outcome.Applied || result instanceof Snapshot) {
            calls.merge("applied", 1L, Long::sum);
        } else if (result instanceof Outcome.Refused) {
            calls.merge("refused", 1L, Long::sum);
        } else if (result instanceof DcsException) {
            calls.merge("unanswered", 1L, Long::sum);
        }
    }

    /** The first kind of observation of which there are too few. */
    synchronized Optional<String> shortfall() {
        return observations.entrySet().stream()
                .filter(each -> each.getValue().seen < each.getValue().needed)
                .findFirst()
                .map(
                        each ->
                                "%d %s, but at least %d needed"
                                        .formatted(
                                                each.getValue().seen,
                                                each.getKey(),
                                                each.getValue().needed));
    }

    /** All counts, by what they count. */
    synchronized Map<String, Long> counts() {
        Map<String, Long> counts = new LinkedHashMap<>();
        observations.forEach((what, count) -> counts.put(what, count.seen));
        calls.forEach((outcome, count) -> counts.put("calls " + outcome, count));
        return counts;
    }
}
