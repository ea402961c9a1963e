package io.matriarch.engine.config.declared;

import java.util.Arrays;
import java.util.Locale;

/**
 * One setting.
 *
 * @param key its name in its section
 * @param required a member cannot start without it
 * @param usual what holds without it, as text; empty = nothing does, or it depends
 * @param meaning one sentence; of one without effect what happens instead
 */
public record Setting(
        String key, Type type, boolean required, String usual, InForce inForce, String meaning) {
    private static final String REQUIRED = "required";
    private static final int COLUMNS = 5;

    /** When a change is in force. */
    public enum InForce {
        ONCE("immediately"),
        RELOAD("on reload"),
        SERVER("on PostgreSQL restart"),
        RESTART("on daemon restart"),
        /** Read by what makes a new cluster, and never again. */
        FOUNDING("at bootstrap only"),
        COPY("at the next clone"),
        /** Understood, and nothing comes of it. */
        NEVER("**no effect**"),
        /** Of a section: each of its settings says it. */
        EACH("");

        private final String told;

        InForce(String told) {
            this.told = told;
        }

        /** As a part of a sentence. */
        public String told() {
            return told;
        }
    }

    /** A row of a table: {@code key | type | usual | in force | meaning}. */
    static Setting parse(String row) {
        String[] cells = row.split("\\|", -1);
        if (cells.length != COLUMNS) {
            throw new IllegalStateException("a setting needs " + COLUMNS + " cells: " + row);
        }
        String[] words = Arrays.stream(cells).map(String::strip).toArray(String[]::new);
        boolean required = words[2].equals(REQUIRED);
        return new Setting(
                words[0],
                Type.parse(words[1]),
                required,
                required ? "" : words[2],
                InForce.valueOf(words[3].toUpperCase(Locale.ROOT)),
                words[4]);
    }

    public boolean works() {
        return inForce != InForce.NEVER;
    }
}
