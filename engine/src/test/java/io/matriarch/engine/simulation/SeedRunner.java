package io.matriarch.engine.simulation;

import io.matriarch.engine.decide.loop.Decider;
import java.io.PrintStream;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Runs a range of seeds on all CPUs. For a failing seed it prints the trace and the scenario. */
final class SeedRunner {
    private static final int HIGHEST_RULE = 1000;

    /** A reduction takes dozens of runs, and a broken engine can fail every seed. */
    private static final int MAX_REDUCTIONS = 20;

    private final Cluster.Wrapping wrapping;
    private final int traceLines;
    private final PrintStream out;
    private final AtomicLong failures = new AtomicLong();
    private final Map<Long, String> reports = new TreeMap<>();
    private final BitSet rules = new BitSet();
    private final RunSummary summary = new RunSummary();
    private long done;
    private long helplessNanos;
    private long leftForOperator;

    SeedRunner(Cluster.Wrapping wrapping, int traceLines, PrintStream out) {
        this.wrapping = wrapping;
        this.traceLines = traceLines;
        this.out = out;
    }

    /** Returns the report of each failing seed, and one if too many needed the operator. */
    List<String> run(long first, long seeds) {
        Quiet.engine();
        long begun = System.nanoTime();
        AtomicLong next = new AtomicLong();
        // Seeds differ tenfold in their cost, so each CPU takes the next seed when it is free.
        Runnable work =
                () -> {
                    for (long i = next.getAndIncrement(); i < seeds; i = next.getAndIncrement()) {
                        Simulation.Result result =
                                Simulation.ofSeed(first + i, traceLines, wrapping).run();
                        result.violation().ifPresent(violation -> report(result, violation));
                        count(result, seeds);
                    }
                };
        IntStream.range(0, Runtime.getRuntime().availableProcessors())
                .parallel()
                .forEach(cpu -> work.run());
        out.printf(
                "seeds %d to %d in %d s; two primaries while a daemon could not act: %d ms in all;"
                        + " members left for an operator: %d%n",
                first,
                first + seeds - 1,
                (System.nanoTime() - begun) / 1_000_000_000,
                helplessNanos / 1_000_000,
                leftForOperator);
        out.println("rules that decided nothing in these seeds: " + unusedRules());
        summary.print(out);
        return Stream.concat(reports.values().stream(), summary.tooMuchHelp().stream()).toList();
    }

    private synchronized void count(Simulation.Result result, long seeds) {
        done++;
        if (done % Math.max(1, seeds / 10) == 0) {
            out.println(done + " of " + seeds);
        }
        helplessNanos += result.helplessOverlapNanos();
        leftForOperator += result.leftForOperator();
        rules.or(result.rules());
        summary.add(result);
    }

    private void report(Simulation.Result result, Violation violation) {
        String scenario =
                failures.incrementAndGet() <= MAX_REDUCTIONS
                        ? reducedScenario(result, violation)
                        : "To print its scenario, run: ./test simulation --seeds 1 --first "
                                + result.seed();
        String report =
                "seed %d: %s%n%s%n%s"
                        .formatted(
                                result.seed(),
                                violation,
                                String.join("\n", result.trace()),
                                scenario);
        synchronized (this) {
            reports.put(result.seed(), report);
            out.println();
            out.println(report);
        }
    }

    private String reducedScenario(Simulation.Result result, Violation violation) {
        Scenario reduced =
                ScenarioReducer.reduce(result.scenario(), violation.invariant(), wrapping);
        return """
                ----- scenario
                # Seed %d, reduced from %d to %d steps. It violates %s.
                %s----- end of scenario
                Save the lines between the markers as engine/src/test/resources/scenarios/NAME.scenario.
                To replay that file, run: ./test simulation --scenario FILE --trace 400
                """
                .formatted(
                        result.seed(),
                        result.scenario().steps().size(),
                        reduced.steps().size(),
                        violation.invariant(),
                        reduced.text());
    }

    private String unusedRules() {
        String unused =
                IntStream.range(1, HIGHEST_RULE)
                        .filter(number -> !Decider.because(number).isEmpty() && !rules.get(number))
                        .mapToObj(Integer::toString)
                        .collect(Collectors.joining(", "));
        return unused.isEmpty() ? "none" : unused;
    }
}
