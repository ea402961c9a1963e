package io.matriarch.engine.simulation;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/** Counts the assumptions that a run used, and applies the strict switch to violations. */
final class Verdicts {
    private final World world;
    private final boolean strict;
    private final Map<Assumption, Long> assumptions = new EnumMap<>(Assumption.class);
    private final SortedSet<String> unreported = new TreeSet<>();

    Verdicts(World world, boolean strict) {
        this.world = world;
        this.strict = strict;
    }

    boolean isStrict() {
        return strict;
    }

    void assumed(Assumption assumption) {
        assumptions.merge(assumption, 1L, Long::sum);
    }

    /** A violation that is a known defect of the product. It fails only a strict run. */
    void violatedIfStrict(String check, String detail) {
        if (strict) {
            world.violated(check, detail);
        } else {
            unreported.add(check);
        }
    }

    Map<Assumption, Long> assumptions() {
        return Collections.unmodifiableMap(assumptions);
    }

    /** The checks that would have failed this run if it were strict. */
    SortedSet<String> unreported() {
        return Collections.unmodifiableSortedSet(unreported);
    }
}
