package io.matriarch.engine.simulation;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The command line of {@link SimulationRun}. */
record SimulationOptions(Optional<Path> scenario, long seeds, long first, int traceLines) {
    static final String USAGE =
            """
            usage: ./test simulation --seeds N [--first SEED] [--trace LINES]
                   ./test simulation --scenario FILE [--trace LINES]""";

    /**
     * @throws IllegalArgumentException with a sentence that says what is wrong
     */
    static SimulationOptions parse(String... args) {
        Map<String, String> given = new HashMap<>();
        for (int i = 0; i < args.length; i += 2) {
            if (!List.of("--seeds", "--first", "--trace", "--scenario").contains(args[i])) {
                throw new IllegalArgumentException("unknown option \"" + args[i] + "\"");
            }
            if (i + 1 == args.length) {
                throw new IllegalArgumentException(args[i] + " needs a value");
            }
            if (given.put(args[i], args[i + 1]) != null) {
                throw new IllegalArgumentException(args[i] + " is given twice");
            }
        }
        Optional<Path> scenario = Optional.ofNullable(given.get("--scenario")).map(Path::of);
        if (scenario.isPresent() == given.containsKey("--seeds")) {
            throw new IllegalArgumentException("give either --seeds or --scenario");
        }
        if (scenario.isPresent() && given.containsKey("--first")) {
            throw new IllegalArgumentException("--first cannot be used with --scenario");
        }
        return new SimulationOptions(
                scenario,
                number("--seeds", given.getOrDefault("--seeds", "1"), 1, Integer.MAX_VALUE),
                number("--first", given.getOrDefault("--first", "1"), 0, 100_000_000_000_000_000L),
                (int) number("--trace", given.getOrDefault("--trace", "40"), 1, Integer.MAX_VALUE));
    }

    private static long number(String option, String text, long least, long most) {
        long value = text.matches("\\d{1,18}") ? Long.parseLong(text) : -1;
        if (value < least || value > most) {
            throw new IllegalArgumentException(
                    "%s needs a number from %d to %d, not \"%s\""
                            .formatted(option, least, most, text));
        }
        return value;
    }
}
