package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * One numbered row.
 *
 * @param number rises through the table
 * @param because one sentence why
 * @param when whether the row matches
 * @param then what it does; an empty move lets the next rows try
 */
public record Rule(
        int number,
        String because,
        Predicate<Situation> when,
        Function<Situation, Optional<Move>> then) {
    static Rule rule(
            int number, String because, Predicate<Situation> when, Function<Situation, Move> then) {
        return new Rule(number, because, when, s -> Optional.of(then.apply(s)));
    }

    static Rule maybe(
            int number,
            String because,
            Predicate<Situation> when,
            Function<Situation, Optional<Move>> then) {
        return new Rule(number, because, when, then);
    }

    /**
     * What a row does, before its number is put to it.
     *
     * @param reasons why this member does not lead, for people who ask; none if that is not what
     *     the row is about
     * @param result see {@link Decision#result}
     */
    public record Move(
            String message,
            Optional<String> result,
            List<Effect> effects,
            Memory memory,
            Optional<Duration> nextWake,
            List<Reason> reasons) {
        static Move say(Situation s, String message) {
            return new Move(
                    message, Optional.empty(), List.of(), s.memory(), Optional.empty(), List.of());
        }

        Move then(Effect effect) {
            List<Effect> all = new ArrayList<>(effects);
            all.add(effect);
            return new Move(message, result, all, memory, nextWake, reasons);
        }

        Move onSuccess(String text) {
            return new Move(message, Optional.of(text), effects, memory, nextWake, reasons);
        }

        Move remembering(Memory next) {
            return new Move(message, result, effects, next, nextWake, reasons);
        }

        Move lookAgainAfter(Duration nap) {
            return new Move(message, result, effects, memory, Optional.of(nap), reasons);
        }

        Move because(List<Reason> why) {
            return new Move(message, result, effects, memory, nextWake, why);
        }

        Move because(Reason why) {
            return because(List.of(why));
        }
    }
}
