package io.matriarch.chains;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Events that follow each other within seconds.
 *
 * @param name also the name of the directory with the logs of a failure
 */
record Chain(String name, Mode mode, List<Event> events) {
    /** Reads {@code MODE-SEED}, which is the name of a random chain, or a {@link #text}. */
    static Chain parse(String text) {
        if (text.matches("[a-z]+-[0-9]+")) {
            String[] parts = text.split("-");
            return ChainGenerator.generate(
                    Keywords.parse(Mode.class, parts[0]), Long.parseLong(parts[1]));
        }
        String[] parts = text.split(":", 2);
        if (parts.length < 2) {
            throw new IllegalArgumentException(
                    "cannot read the chain \"%s\"; use MODE-SEED or MODE:EVENT,EVENT"
                            .formatted(text));
        }
        return new Chain("replay", Keywords.parse(Mode.class, parts[0]), events(parts[1]));
    }

    /** Reads events that are separated by commas. */
    static List<Event> events(String text) {
        return Stream.of(text.split(",")).map(String::strip).map(Event::parse).toList();
    }

    /** Has no spaces, so that it needs no quotes in a shell. */
    String text() {
        return events.stream()
                .map(Event::text)
                .collect(Collectors.joining(",", Keywords.of(mode) + ":", ""));
    }
}
