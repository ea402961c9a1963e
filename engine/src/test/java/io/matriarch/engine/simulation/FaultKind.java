package io.matriarch.engine.simulation;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * A kind of fault or operator action: its syntax, its effect, and how often seeds choose it.
 *
 * @param end undoes the fault; empty if it has no duration
 */
record FaultKind(
        String name,
        List<Parameter> parameters,
        Consumer<Call> begin,
        Optional<Consumer<Call>> end,
        Frequency frequency) {

    /** The type of an argument. */
    enum Parameter {
        MEMBER,
        SECONDS,
        MEGABYTES,
        /** A name that the step gives to a backup. */
        NEW_BACKUP,
        BACKUP,
        /** Any number of words such as {@code synchronous_mode=quorum}. */
        SETTINGS
    }

    /** The weight among the ordinary faults of a seed, and the range of the duration. */
    record Frequency(int weight, long leastMillis, long mostMillis) {}

    /** What the effect of one step works on. */
    record Call(Cluster cluster, Faults faults, List<String> arguments) {
        Node node() {
            return cluster.find(arguments.get(0)).orElseThrow();
        }

        Node secondNode() {
            return cluster.find(arguments.get(1)).orElseThrow();
        }

        Server server() {
            return node().server();
        }

        PermanentSlots slots() {
            return cluster.fleet().permanentSlots();
        }

        StoreService dcs() {
            return cluster.store();
        }

        Expectations expectations() {
            return faults.expectations();
        }

        /** The last argument. */
        Duration seconds() {
            return ScenarioText.seconds(arguments.get(arguments.size() - 1));
        }

        String argument() {
            return arguments.get(0);
        }
    }

    /**
     * @param syntax the name, followed by names of {@link Parameter}
     */
    static FaultKind of(String syntax, Consumer<Call> begin) {
        List<String> words = ScenarioText.words(syntax);
        List<Parameter> parameters = words.stream().skip(1).map(Parameter::valueOf).toList();
        return new FaultKind(
                words.get(0), parameters, begin, Optional.empty(), new Frequency(0, 0, 0));
    }

    FaultKind endedBy(Consumer<Call> undo) {
        return new FaultKind(name, parameters, begin, Optional.of(undo), frequency);
    }

    /** Seeds inject it on random members. A fault of average frequency has weight 30. */
    FaultKind inSeeds(int weight, long leastMillis, long mostMillis) {
        return new FaultKind(
                name, parameters, begin, end, new Frequency(weight, leastMillis, mostMillis));
    }

    Parameter parameter(int index) {
        return parameters.get(Math.min(index, parameters.size() - 1));
    }

    boolean accepts(List<String> arguments) {
        return parameters.equals(List.of(Parameter.SETTINGS))
                || arguments.size() == parameters.size();
    }

    String usage() {
        return name
                + parameters.stream().map(type -> " " + type).collect(Collectors.joining())
                + (end.isPresent() ? " [for SECONDS]" : "");
    }
}
