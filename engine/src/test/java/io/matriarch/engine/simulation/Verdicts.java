package io.matriarch.engine.simulation;

import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;

/** Counts the assumptions that a run used, and records why it needed the operator. */
final class Verdicts {
    private final Map<Assumption, Long> assumptions = new EnumMap<>(Assumption.class);

    private final Set<OperatorCause> causes = EnumSet.noneOf(OperatorCause.class);

    private final World world;

    Verdicts(World world) {
        this.world = world;
    }

    void neededOperator(OperatorCause cause) {
        causes.add(cause);
    }

    Set<OperatorCause> operatorCauses() {
        return Collections.unmodifiableSet(causes);
    }

    void assumed(Assumption assumption) {
        world.trace("##", "excused by " + assumption);
        assumptions.merge(assumption, 1L, Long::sum);
    }

    Map<Assumption, Long> assumptions() {
        return Collections.unmodifiableMap(assumptions);
    }
}
