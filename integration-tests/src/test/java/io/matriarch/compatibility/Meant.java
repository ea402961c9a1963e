package io.matriarch.compatibility;

import java.util.List;
import java.util.regex.Pattern;

/**
 * A difference from the peer that is meant.
 *
 * @param states the only ones in which it may show; empty = in any
 * @param items names of the rows that it may show in
 * @param facts the differing facts, as {@link Differences} writes them
 * @param reason what the page says of it
 */
record Meant(
        Kind kind,
        Section section,
        List<String> states,
        Pattern items,
        Pattern facts,
        String reason) {
    /** In place of the facts: it shows in none of the states that are compared. */
    static final String ELSEWHERE = "";

    /** What it is for somebody who comes from the peer. */
    enum Kind {
        BETTER("improved"),
        ADDED("added"),
        OTHER("different"),
        LATER("not supported"),
        /** In so many rows that it is told once, above them. */
        GENERAL("");

        private final String word;

        Kind(String word) {
            this.word = word;
        }
    }

    static Meant better(Section section, String items, String facts, String reason) {
        return of(Kind.BETTER, section, items, facts, reason);
    }

    static Meant added(Section section, String items, String facts, String reason) {
        return of(Kind.ADDED, section, items, facts, reason);
    }

    static Meant other(Section section, String items, String facts, String reason) {
        return of(Kind.OTHER, section, items, facts, reason);
    }

    static Meant later(Section section, String items, String facts, String reason) {
        return of(Kind.LATER, section, items, facts, reason);
    }

    static Meant general(Section section, String facts, String reason) {
        return of(Kind.GENERAL, section, ".*", facts, reason);
    }

    private static Meant of(Kind kind, Section section, String items, String facts, String reason) {
        return new Meant(
                kind, section, List.of(), Pattern.compile(items), Pattern.compile(facts), reason);
    }

    /** The same, that may show in these states only. */
    Meant in(String... only) {
        return new Meant(kind, section, List.of(only), items, facts, reason);
    }

    boolean explains(String seenIn, Item item, String difference) {
        return (states.isEmpty() || states.contains(seenIn))
                && concerns(item)
                && facts.matcher(difference).matches();
    }

    private boolean concerns(Item item) {
        return item.section() == section && items.matcher(item.name()).matches();
    }

    /** Whether the row has to tell it though it was not seen. */
    boolean isElsewhere(Item item) {
        return facts.pattern().equals(ELSEWHERE) && concerns(item);
    }

    boolean isGeneral() {
        return kind == Kind.GENERAL;
    }

    /** As a row has it. */
    String told() {
        return kind.word + ": " + reason;
    }
}
