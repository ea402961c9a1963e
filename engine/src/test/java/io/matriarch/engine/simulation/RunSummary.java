package io.matriarch.engine.simulation;

import java.io.PrintStream;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Totals the violations by check, and the assumptions, over many seeds. */
final class RunSummary {
    private final Map<String, Long> violations = new TreeMap<>();
    private final Map<String, Long> assumptions = new TreeMap<>();

    void add(Simulation.Result result) {
        result.violation().ifPresent(found -> violations.merge(found.invariant(), 1L, Long::sum));
        result.verdicts()
                .assumptions()
                .forEach((name, count) -> assumptions.merge(name.name(), count, Long::sum));
    }

    void print(PrintStream out) {
        out.println("assumptions used: " + list(assumptions));
        out.println("violations by check: " + list(violations));
    }

    private static String list(Map<String, Long> counts) {
        return counts.isEmpty()
                ? "none"
                : counts.entrySet().stream()
                        .map(count -> count.getKey() + " " + count.getValue())
                        .collect(Collectors.joining(", "));
    }
}
