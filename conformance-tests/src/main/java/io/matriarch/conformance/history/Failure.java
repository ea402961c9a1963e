package io.matriarch.conformance.history;

import java.util.List;

/**
 * A history that broke a rule.
 *
 * @param seed of the plan
 * @param found what it broke, for the plan as shrunk
 * @param steps the plan as shrunk
 * @param original how many steps it had
 * @param tries how many smaller plans were played
 * @param excerpt the calls around the breach
 * @param timeline every call, fault, hint and stall of the history
 */
public record Failure(
        HistoryCheck check,
        long seed,
        Finding found,
        List<Step> steps,
        int original,
        int tries,
        String excerpt,
        String timeline) {
    /** A failure of which only the excerpt is known. */
    public Failure(
            HistoryCheck check,
            long seed,
            Finding found,
            List<Step> steps,
            int original,
            int tries,
            String excerpt) {
        this(check, seed, found, steps, original, tries, excerpt, excerpt);
    }
}
