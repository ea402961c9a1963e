package io.matriarch.daemon.host;

import io.matriarch.engine.host.Fact;
import java.util.Map;
import java.util.TreeMap;

/** The facts of one response. */
final class Report {
    private final Map<String, String> facts = new TreeMap<>();

    /** Empty text adds nothing. */
    void add(Fact fact, String text) {
        if (!text.isBlank()) {
            facts.merge(fact.key(), text.strip(), (first, second) -> first + "\n" + second);
        }
    }

    void add(Fact fact, boolean holds) {
        add(fact, holds ? "yes" : "");
    }

    Map<String, String> facts() {
        return facts;
    }
}
