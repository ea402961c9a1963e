package io.matriarch.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Calls that start at the same moment, of which exactly one must be applied.
 *
 * @param winner the index of that call
 * @param overlapped whether at least two calls were in progress at the same time
 */
record Race(int winner, Ending won, boolean overlapped) {
    /** For the replies to the clients of a race. It is short, because there are many rounds. */
    static final Duration DELAY = Duration.ofMillis(5);

    private static final int ROUNDS = 20;
    private static final int OVERLAPS = 5;

    /** Repeats a round until enough of its races had real contention. */
    static void repeat(Bench bench, Supplier<Race> round) {
        bench.evidence()
                .gather(
                        "races with overlapping calls",
                        OVERLAPS,
                        ROUNDS,
                        n -> round.get().overlapped ? 1 : 0);
    }

    static Race of(Bench bench, List<Call> calls) {
        AtomicInteger running = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        List<Callable<Ending>> runs = new ArrayList<>();
        for (Call call : calls) {
            runs.add(
                    () -> {
                        most.accumulateAndGet(running.incrementAndGet(), Math::max);
                        Ending ending = call.by(bench.soon());
                        running.decrementAndGet();
                        return ending;
                    });
        }
        List<Ending> endings = RealTime.together(runs);
        endings.forEach(Ending::rethrow);
        assertThat(endings)
                .filteredOn(Ending::applied)
                .as("applied calls of %s", endings)
                .hasSize(1);
        Ending won = endings.stream().filter(Ending::applied).findAny().orElseThrow();
        return new Race(endings.indexOf(won), won, most.get() > 1);
    }
}
