package io.matriarch.engine.simulation;

import io.matriarch.engine.decide.rules.Decider;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs many seeds: {@code --seeds N [--first S] [--trace LINES]}. A violation is printed with its
 * seed, what led to it, and how to run it again; the last line is {@code seeds N, violations K}.
 */
public final class SimulationRun {
    private static final int TRACE_LINES = 40;

    private static final int HIGHEST_RULE = 1000;

    /** Other tests go first, and may leave no time at all: these get twice as long. */
    private static final int FEW = 300;

    private SimulationRun() {}

    /** Exit status 1 if there was a violation. */
    public static void main(String[] args) {
        long seeds = option(args, "--seeds").orElse(2_000L);
        long first = option(args, "--first").orElse(1L);
        int trace = option(args, "--trace").orElse((long) TRACE_LINES).intValue();
        long violations = run(seeds, first, Long.MAX_VALUE, trace, System.out).size();
        System.out.println("seeds " + seeds + ", violations " + violations);
        System.exit(violations > 0 ? 1 : 0);
    }

    private static Optional<Long> option(String[] args, String name) {
        for (int i = 0; i + 1 < args.length; i++) {
            if (args[i].equals(name)) {
                return Optional.of(Long.parseLong(args[i + 1]));
            }
        }
        return Optional.empty();
    }

    /**
     * The violations, each printed when it is found. No seed begins after so much time; {@code out}
     * is told how many have been run, which are successive ones.
     */
    static List<Simulation.Result> run(
            long seeds, long first, long nanos, int trace, PrintStream out) {
        Quiet.engine();
        long begun = System.nanoTime();
        Tally tally = new Tally(seeds);
        AtomicLong next = new AtomicLong();
        // Seeds differ tenfold in their cost: each processor takes the next one when it is free.
        Runnable play =
                () -> {
                    while ((System.nanoTime() - begun) / (next.get() < FEW ? 2 : 1) < nanos) {
                        long index = next.getAndIncrement();
                        if (index >= seeds) {
                            return;
                        }
                        tally.add(Simulation.run(first + index, trace), out);
                    }
                };
        IntStream.range(0, Runtime.getRuntime().availableProcessors())
                .parallel()
                .forEach(processor -> play.run());
        out.printf(
                "seeds %d to %d in %d s; two primaries while a daemon could not act: %d ms in all;"
                        + " members left for an operator: %d%n",
                first,
                first + tally.done - 1,
                (System.nanoTime() - begun) / 1_000_000_000,
                tally.helplessNanos / 1_000_000,
                tally.left);
        out.println("rules that decided nothing in these seeds: " + silent(tally.rules));
        tally.summary.print(out);
        return tally.found.stream()
                .sorted(Comparator.comparingLong(Simulation.Result::seed))
                .toList();
    }

    private static String silent(BitSet rules) {
        String silent =
                IntStream.range(1, HIGHEST_RULE)
                        .filter(number -> !Decider.because(number).isEmpty() && !rules.get(number))
                        .mapToObj(Integer::toString)
                        .collect(Collectors.joining(", "));
        return silent.isEmpty() ? "none" : silent;
    }

    /** What came of all seeds so far. */
    private static final class Tally {
        private final List<Simulation.Result> found = new ArrayList<>();
        private long done;
        private long helplessNanos;
        private long left;
        private final BitSet rules = new BitSet();

        private final RunSummary summary = new RunSummary();
        private final long seeds;

        Tally(long seeds) {
            this.seeds = seeds;
        }

        synchronized void add(Simulation.Result result, PrintStream out) {
            done++;
            if (done % Math.max(1, seeds / 10) == 0) {
                out.println(done + " of " + seeds);
            }
            helplessNanos += result.helplessOverlapNanos();
            left += result.leftForOperator();
            rules.or(result.rules());
            summary.add(result);
            result.violation()
                    .ifPresent(
                            violation -> {
                                found.add(result);
                                print(result, violation, out);
                            });
        }
    }

    private static void print(Simulation.Result result, Violation violation, PrintStream out) {
        out.println();
        out.println("seed " + result.seed() + ": " + violation);
        result.trace().forEach(line -> out.println("  " + line));
        out.println(
                "replay: ./test simulation --seeds 1 --first " + result.seed() + " --trace 400");
    }
}
