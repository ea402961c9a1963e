package io.matriarch.engine.decide.loop;

import io.matriarch.engine.decide.rules.Effect;
import io.matriarch.engine.decide.state.Memory;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What follows from an event.
 *
 * @param memory the state for the next event
 * @param effects for the shell to carry out in order, including those of the decision
 * @param decision present if a rule has decided
 */
public record Step(Memory memory, List<Effect> effects, Optional<Decision> decision) {

    static Step of(Memory memory, Effect... effects) {
        return new Step(memory, List.of(effects), Optional.empty());
    }

    static Step of(Decision decision) {
        return new Step(decision.memory(), decision.effects(), Optional.of(decision));
    }

    /** This step, followed by one that starts from its memory. The later decision counts. */
    Step then(Function<Memory, Step> more) {
        Step next = more.apply(memory);
        if (effects.isEmpty() && decision.isEmpty()) {
            return next;
        }
        List<Effect> both = Stream.concat(effects.stream(), next.effects.stream()).toList();
        return new Step(next.memory, both, next.decision.or(() -> decision));
    }
}
