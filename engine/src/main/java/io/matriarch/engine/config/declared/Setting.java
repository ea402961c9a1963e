package io.matriarch.engine.config.declared;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The declaration of one setting.
 *
 * @param key its name in its section
 * @param required a member cannot start without it
 * @param defaultValue as text; empty if there is none, or if it depends on other settings
 * @param rules each rule with its argument, which is empty for most rules
 * @param description for the manual; for a setting without effect, what happens instead
 */
public record Setting(
        String key,
        Type type,
        boolean required,
        String defaultValue,
        Effect effect,
        Map<Rule, String> rules,
        String description) {
    /** Stands in for a section whose name the operator chooses, such as a clone method. */
    public static final Setting CUSTOM_SECTION = parse("custom | mapping | | each |");

    private static final String REQUIRED = "required";
    private static final int COLUMNS = 5;

    /** When a change takes effect. */
    public enum Effect {
        IMMEDIATE("immediately"),
        RELOAD("on reload"),
        SERVER("on PostgreSQL restart"),
        RESTART("on daemon restart"),
        BOOTSTRAP("at bootstrap only"),
        CLONE("at the next clone"),
        /** The setting is accepted and ignored. */
        NEVER("**no effect**"),
        /** For a section: each of its settings has its own effect. */
        EACH("");

        private final String text;

        Effect(String text) {
            this.text = text;
        }

        /** Completes "A change takes effect". */
        public String text() {
            return text;
        }
    }

    /** What is special about a setting. A table has these words after the effect. */
    public enum Rule {
        /** In {@code postgresql}: the setting is read only from the member's file. */
        LOCAL,
        /** In {@code postgresql}: the setting is read only from the dynamic configuration. */
        DYNAMIC,
        /** An invalid value gives the default and a warning. Otherwise it is refused. */
        LENIENT,
        /** A value outside the range or the list of words fails validation, but is used. */
        ADVISORY,
        /** For a string: false and 0 mean "not set", as in Patroni. */
        FALSE_IS_UNSET,
        /** For an integer: it has only the forms of {@code ttl} that Patroni members can read. */
        LEASE,
        /** For an address: the port is required, and an empty host means all addresses. */
        BIND,
        /** {@code port=N}: the default port of an address. */
        PORT,
        /** {@code sets=NAME}: the PostgreSQL parameter that follows from it; * for its keys. */
        SETS
    }

    public Setting {
        rules = Map.copyOf(rules);
    }

    /** Parses a row of a table: {@code key | type | default | effect and rules | description}. */
    static Setting parse(String row) {
        String[] cells =
                Arrays.stream(row.split("\\|", -1)).map(String::strip).toArray(String[]::new);
        if (cells.length != COLUMNS) {
            throw new IllegalStateException("a setting needs " + COLUMNS + " cells: " + row);
        }
        String[] words = cells[3].split(" ");
        Map<Rule, String> rules = new HashMap<>();
        for (int i = 1; i < words.length; i++) {
            String[] rule = words[i].split("=");
            rules.put(
                    Rule.valueOf(rule[0].toUpperCase(Locale.ROOT)), rule.length > 1 ? rule[1] : "");
        }
        boolean required = cells[2].equals(REQUIRED);
        return new Setting(
                cells[0],
                Type.parse(cells[1]),
                required,
                required ? "" : cells[2],
                Effect.valueOf(words[0].toUpperCase(Locale.ROOT)),
                rules,
                cells[4]);
    }

    public boolean has(Rule rule) {
        return rules.containsKey(rule);
    }

    public Optional<String> argument(Rule rule) {
        return Optional.ofNullable(rules.get(rule));
    }
}
