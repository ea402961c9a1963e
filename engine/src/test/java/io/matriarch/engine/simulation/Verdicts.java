package io.matriarch.engine.simulation;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;

/** Counts the assumptions that a run used. */
final class Verdicts {
    private final Map<Assumption, Long> assumptions = new EnumMap<>(Assumption.class);

    void assumed(Assumption assumption) {
        assumptions.merge(assumption, 1L, Long::sum);
    }

    Map<Assumption, Long> assumptions() {
        return Collections.unmodifiableMap(assumptions);
    }
}
