package io.matriarch.engine.metrics;

import io.matriarch.engine.port.StoreAnswer;
import io.matriarch.engine.port.StorePort;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsTraits;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Scope;
import io.matriarch.spi.Ticker;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * The store as this member meets it: how long calls take, what comes of them, and how much of the
 * lease was left when it was renewed. Counted on the decision lane, read by any thread.
 */
final class StoreCalls implements StorePort {
    private static final List<Duration> BOUNDS =
            LongStream.of(1, 2, 5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10_000)
                    .mapToObj(Duration::ofMillis)
                    .toList();

    /** What came of a call. */
    private enum Result {
        APPLIED,
        REFUSED,
        /** No answer, and nothing was changed. */
        FAILED,
        /** No answer, and it may have taken effect. */
        UNKNOWN
    }

    /** The calls of one lane: by result, by duration, and nanoseconds in all. */
    private static final class Tally {
        private final AtomicLongArray results = new AtomicLongArray(Result.values().length);
        private final AtomicLongArray durations = new AtomicLongArray(BOUNDS.size() + 1);
        private final AtomicLong nanos = new AtomicLong();

        void count(Result result) {
            results.incrementAndGet(result.ordinal());
        }

        void time(long took) {
            int bucket = 0;
            while (bucket < BOUNDS.size() && took > BOUNDS.get(bucket).toNanos()) {
                bucket++;
            }
            durations.incrementAndGet(bucket);
            nanos.addAndGet(took);
        }

        List<Long> buckets() {
            Long[] counts = new Long[durations.length()];
            Arrays.setAll(counts, durations::get);
            return List.of(counts);
        }
    }

    /**
     * One call on its way. It is timed where it runs, so that waiting for a turn does not count.
     */
    private static final class Trip {
        private volatile Optional<Long> begunAt = Optional.empty();
        private volatile Optional<Long> endedAt = Optional.empty();

        /** A call that has not come back yet has taken until now; one that never began, no time. */
        Optional<Long> nanos(long now) {
            return begunAt.map(begun -> endedAt.orElse(now) - begun);
        }
    }

    private final StorePort store;
    private final Ticker ticker;
    private final Map<Lane, Tally> tallies = new EnumMap<>(Lane.class);

    private Optional<Lease> proof = Optional.empty();
    private volatile Optional<Duration> margin = Optional.empty();

    StoreCalls(StorePort store, Ticker ticker) {
        this.store = store;
        this.ticker = ticker;
        for (Lane lane : Lane.values()) {
            tallies.put(lane, new Tally());
        }
    }

    @Override
    public DcsTraits traits() {
        return store.traits();
    }

    @Override
    public Scope scope() {
        return store.scope();
    }

    @Override
    public <T> void submit(
            Lane lane,
            Duration budget,
            BiFunction<Dcs, Deadline, T> call,
            Consumer<StoreAnswer<T>> to) {
        Trip trip = new Trip();
        store.submit(
                lane,
                budget,
                (dcs, deadline) -> {
                    trip.begunAt = Optional.of(ticker.nanos());
                    try {
                        return call.apply(dcs, deadline);
                    } finally {
                        trip.endedAt = Optional.of(ticker.nanos());
                    }
                },
                answer -> {
                    long now = ticker.nanos();
                    // The lease hangs on this answer: counting comes after it.
                    to.accept(answer);
                    tallies.get(lane).count(result(answer));
                    trip.nanos(now).ifPresent(tallies.get(lane)::time);
                    answer.answer().ifPresent(value -> learn(value, now));
                });
    }

    private static Result result(StoreAnswer<?> answer) {
        if (answer instanceof StoreAnswer.Failed<?> failed) {
            return failed.kind() == StoreAnswer.Kind.OUTCOME_UNKNOWN
                    ? Result.UNKNOWN
                    : Result.FAILED;
        }
        return answer.answer().orElseThrow() instanceof Outcome.Refused
                ? Result.REFUSED
                : Result.APPLIED;
    }

    /** An epoch is never used again: a proof of the same one prolongs what was held. */
    private void learn(Object answer, long now) {
        if (answer instanceof Outcome.Applied<?> applied
                && applied.value() instanceof Lease lease) {
            margin =
                    proof.filter(last -> last.epoch() == lease.epoch())
                            .map(last -> Duration.ofNanos(last.validUntil() - now));
            proof = Optional.of(lease);
        }
    }

    /**
     * What was left of the lease when it was last renewed; negative if it had run out. Empty before
     * the first renewal.
     */
    Optional<Duration> margin() {
        return margin;
    }

    void write(MetricsText text) {
        MetricsText.Family calls =
                text.counter(
                        "matriarch_store_calls_total",
                        "DCS requests by outcome: applied, refused (a condition was not met),"
                                + " failed (nothing was changed) or unknown (the request may have taken"
                                + " effect).");
        tallies.forEach(
                (lane, tally) -> {
                    for (Result result : Result.values()) {
                        calls.sample(
                                tally.results.get(result.ordinal()),
                                "lane",
                                word(lane),
                                "outcome",
                                word(result));
                    }
                });
        MetricsText.Family durations =
                text.histogram(
                        "matriarch_store_call_duration_seconds",
                        "Latency of DCS requests in seconds. The lane label is lease for requests"
                                + " about the leader lease, view for all others.");
        tallies.forEach(
                (lane, tally) ->
                        durations.series(
                                BOUNDS,
                                tally.buckets(),
                                Duration.ofNanos(tally.nanos.get()),
                                "lane",
                                word(lane)));
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
