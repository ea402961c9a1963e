package io.matriarch.engine.simulation;

import java.io.PrintStream;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Totals the violations, the assumptions and the needs for the operator over many seeds. */
final class RunSummary {
    /** A product that asks for help in more of the seeds has become less available. */
    private static final double OPERATOR_LIMIT = 0.10;

    /** With fewer seeds, a share says too little. */
    private static final int ENOUGH_SEEDS = 200;

    private final Map<String, Long> violations = new TreeMap<>();
    private final Map<String, Long> assumptions = new TreeMap<>();
    private final Map<String, Long> causes = new TreeMap<>();
    private long seeds;
    private long setBack;
    private long neededOperator;

    void add(Simulation.Result result) {
        Verdicts verdicts = result.verdicts();
        seeds++;
        setBack += result.setBack() ? 1 : 0;
        neededOperator += verdicts.operatorCauses().isEmpty() ? 0 : 1;
        result.violation().ifPresent(found -> violations.merge(found.invariant(), 1L, Long::sum));
        verdicts.assumptions()
                .forEach((name, count) -> assumptions.merge(name.name(), count, Long::sum));
        verdicts.operatorCauses().forEach(cause -> causes.merge(cause.name(), 1L, Long::sum));
    }

    /** A report if too many seeds needed the operator. */
    Optional<String> tooMuchHelp() {
        return Optional.of(
                        "%d of %d seeds needed the operator, which is more than %.0f%%"
                                .formatted(neededOperator, seeds, 100 * OPERATOR_LIMIT))
                .filter(any -> seeds >= ENOUGH_SEEDS && neededOperator > OPERATOR_LIMIT * seeds);
    }

    void print(PrintStream out) {
        out.println("seeds that were set back: " + setBack);
        out.println(
                "seeds that needed the operator: "
                        + neededOperator
                        + "; by cause: "
                        + list(causes));
        out.println("assumptions used: " + list(assumptions));
        out.println("violations by check: " + list(violations));
        tooMuchHelp().ifPresent(out::println);
    }

    private static String list(Map<String, Long> counts) {
        return counts.isEmpty()
                ? "none"
                : counts.entrySet().stream()
                        .map(count -> count.getKey() + " " + count.getValue())
                        .collect(Collectors.joining(", "));
    }
}
