package io.matriarch.cli.terminal;

import io.matriarch.engine.config.value.NearMiss;
import java.util.Collection;
import java.util.Optional;

/** The hint that follows the error message for a misspelled word. */
public final class Suggestion {
    private Suggestion() {}

    /** A sentence to append, with its leading space; empty if no known word is similar. */
    public static Optional<String> of(String typed, Collection<String> known) {
        return NearMiss.nearest(typed, known).map(word -> " Did you mean '" + word + "'?");
    }
}
