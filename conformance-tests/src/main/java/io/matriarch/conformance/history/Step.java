package io.matriarch.conformance.history;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One step of a plan.
 *
 * @param pause how long after the step before it is due, in twentieths of a ttl
 * @param seat whose client or link it is, from 0 to {@link #SEATS} - 1
 * @param choice which entry a write is about, and whether it is guarded; or which server has a
 *     fault
 */
public record Step(int pause, int seat, Action action, int choice) {
    /** Members a, b and c, and a read-only client. */
    public static final int SEATS = 4;

    /** Choices that differ. */
    public static final int CHOICES = 8;

    private static final List<String> NAMES = List.of("a", "b", "c");

    /** The name of the member in a seat; empty for the read-only client. */
    public static Optional<String> member(int seat) {
        return seat < NAMES.size() ? Optional.of(NAMES.get(seat)) : Optional.empty();
    }

    static String name(int seat) {
        return member(seat).orElse("reader");
    }

    /** When each step is due, counted from the start of the history. */
    static List<Duration> offsets(List<Step> plan, Duration ttl) {
        List<Duration> offsets = new ArrayList<>();
        int pauses = 0;
        for (Step step : plan) {
            pauses += step.pause;
            offsets.add(ttl.dividedBy(20).multipliedBy(pauses));
        }
        return offsets;
    }

    /** A line for each step with its time, and one for what follows every plan. */
    public static String timetable(List<Step> plan, Duration ttl) {
        List<Duration> offsets = offsets(plan, ttl);
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < plan.size(); i++) {
            lines.append(
                    "%8d ms  %s\n".formatted(offsets.get(i).toMillis(), plan.get(i).describe()));
        }
        return lines
                + "  then all faults end, each client reads and writes, and each member touches and renews\n";
    }

    /** Which of the first three servers has the fault, from 0. */
    public int server() {
        return choice % 3;
    }

    @Override
    public String toString() {
        return "+" + pause + " " + describe();
    }

    private String describe() {
        String whom =
                switch (action.target()) {
                    case CLIENT -> name(seat) + " ";
                    case LINK -> "link of " + name(seat) + " ";
                    case SERVER -> "servers ";
                };
        boolean entry = action == Action.WRITE || action == Action.DELETE;
        if (entry) {
            return whom + action + " " + Change.describe(choice);
        }
        boolean readsInstead =
                action.target() == Action.Target.CLIENT
                        && action != Action.RESTART
                        && member(seat).isEmpty();
        return whom
                + (readsInstead ? Action.READ : action)
                + (action.concernsOneServer() ? " " + (server() + 1) : "");
    }
}
