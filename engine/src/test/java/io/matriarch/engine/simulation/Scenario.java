package io.matriarch.engine.simulation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A cluster and what happens to it. {@code dev/docs/simulator.md} describes the file format.
 *
 * @param ending the assumptions that the run must use, and every cause that needs the operator
 */
record Scenario(List<String> ending, ClusterSetup setup, List<Step> steps) {

    /** The word in an ending for a run that is {@linkplain World#setBack set back}. */
    static final String SET_BACK = "SET_BACK";

    /**
     * @throws IllegalArgumentException with the file, the line and what was expected there
     */
    static Scenario read(Path file) throws IOException {
        return ScenarioParser.parse(file.toString(), Files.readString(file));
    }

    Scenario withSteps(List<Step> others) {
        return new Scenario(ending, setup, List.copyOf(others));
    }

    /** Why this run is not what the file expects; empty if it is. */
    Optional<String> mismatch(Simulation.Result result) {
        if (result.violation().isPresent()) {
            return Optional.of("the scenario violates " + result.violation().get());
        }
        Stream<String> causes = result.verdicts().operatorCauses().stream().map(Enum::name);
        return result.ending().containsAll(ending) && causes.allMatch(ending::contains)
                ? Optional.empty()
                : Optional.of(
                        "the scenario ends with "
                                + result.ending()
                                + ", but its line \"ends-with\" expects "
                                + ending);
    }

    String text() {
        List<String> lines = new ArrayList<>();
        if (!ending.isEmpty()) {
            lines.add("ends-with " + String.join(" ", ending));
        }
        lines.addAll(setup.lines());
        lines.add("");
        steps.forEach(step -> lines.add(step.toString()));
        return String.join("\n", lines) + "\n";
    }
}
