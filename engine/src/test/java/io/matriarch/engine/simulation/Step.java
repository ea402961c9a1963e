package io.matriarch.engine.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * One fault or operator action of a scenario, such as {@code at 30s: power-off a for 20s}.
 *
 * @param duration empty if the fault lasts until the end of all faults, or has no duration
 */
record Step(Trigger trigger, FaultKind kind, List<String> arguments, Optional<Duration> duration) {
    /** Stands for the member that is the primary when the step happens. */
    static final String PRIMARY = "primary";

    static Step parse(String line) {
        String[] parts = String.join(" ", ScenarioText.words(line)).split(" ?: ?", 2);
        if (parts.length < 2 || parts[1].isEmpty()) {
            throw ScenarioText.expected("a step, such as \"at 30s: power-off a for 20s\"", line);
        }
        Trigger trigger = Trigger.parse(parts[0]);
        List<String> words = ScenarioText.words(parts[1]);
        FaultKind kind = FaultKinds.named(words.get(0));
        int count = words.size();
        boolean timed = count > 2 && words.get(count - 2).equals("for");
        List<String> arguments = words.subList(1, timed ? count - 2 : count);
        if (!kind.accepts(arguments) || timed && kind.end().isEmpty()) {
            throw ScenarioText.expected("\"" + kind.usage() + "\"", parts[1]);
        }
        Optional<Duration> duration =
                timed ? Optional.of(ScenarioText.seconds(words.get(count - 1))) : Optional.empty();
        return new Step(trigger, kind, arguments, duration);
    }

    /** The arguments that are given for parameters of this type. */
    List<String> arguments(FaultKind.Parameter type) {
        return IntStream.range(0, arguments.size())
                .filter(index -> kind.parameter(index) == type)
                .mapToObj(arguments::get)
                .toList();
    }

    boolean isEnd() {
        return kind.name().equals(FaultKinds.END);
    }

    /** The step without its trigger. */
    String action() {
        List<String> words = new ArrayList<>(List.of(kind.name()));
        words.addAll(arguments);
        duration.ifPresent(time -> words.add("for " + ScenarioText.seconds(time)));
        return String.join(" ", words);
    }

    @Override
    public String toString() {
        return trigger + ": " + action();
    }
}
