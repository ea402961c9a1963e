package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.state.Situation;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * One numbered row of a rule table. The number appears in logs and JSON, and is never reused.
 *
 * @param because "condition: action", for {@code docs/rules.md}
 * @param then returns no move to let the next rule decide
 * @param inMaintenance whether the rule also applies in maintenance mode
 */
public record Rule(
        int number,
        String because,
        Predicate<Situation> when,
        Function<Situation, Optional<Move>> then,
        boolean inMaintenance) {

    /** A rule that decides whenever its condition holds. */
    public static Rule rule(
            int number, String because, Predicate<Situation> when, Function<Situation, Move> then) {
        return maybe(number, because, when, s -> Optional.of(then.apply(s)));
    }

    /** The last rule of a table, which always decides. */
    public static Rule rule(int number, String because, Function<Situation, Move> then) {
        return rule(number, because, s -> true, then);
    }

    /** A rule that may leave the decision to the next one although its condition holds. */
    public static Rule maybe(
            int number,
            String because,
            Predicate<Situation> when,
            Function<Situation, Optional<Move>> then) {
        return new Rule(number, because, when, then, true);
    }

    /** A rule that decides if it returns a move. */
    public static Rule maybe(int number, String because, Function<Situation, Optional<Move>> then) {
        return maybe(number, because, s -> true, then);
    }

    /** The same rule, suspended in maintenance mode. */
    public Rule unlessInMaintenance() {
        return new Rule(number, because, when, then, false);
    }
}
