package io.matriarch.engine.config.declared;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * What a value may be.
 *
 * @param least smallest number; minus infinity = no bound
 * @param most largest number; infinity = no bound
 * @param unit of the number, for people; may be empty
 * @param words all that is allowed of a {@link Kind#WORD}; what else is allowed of a {@link
 *     Kind#BOOLEAN}
 */
public record Type(Kind kind, double least, double most, String unit, List<String> words) {
    /** The form of a value. */
    public enum Kind {
        TEXT("string"),
        /** Like a text, but never shown. */
        SECRET("string"),
        /** The path of a file that must be there to be read. */
        FILE("file"),
        ADDRESS("`host:port`"),
        INTEGER("whole number"),
        NUMBER("number"),
        /** Seconds, or a number with a unit. */
        TIME("seconds, or a time such as `30min`"),
        /** Bytes, or a number with a unit. */
        SIZE("bytes, or a size such as `10GB`"),
        BOOLEAN("`on` or `off`"),
        WORD("one of"),
        /** A list of texts. */
        LINES("list"),
        /** Likewise, or one text with commas. */
        TEXTS("list, or comma-separated string"),
        /** A list of anything. */
        LIST("list"),
        MAPPING("mapping"),
        /** Of a PostgreSQL tool. */
        OPTIONS("list or mapping"),
        /** Of a line of the log. */
        FORMAT("string or list"),
        /** A mapping whose keys are declared. */
        SECTION("section"),
        /** Likewise, of a store. */
        STORE("section"),
        ANY("any");

        private final String told;

        Kind(String told) {
            this.told = told;
        }
    }

    public Type {
        words = List.copyOf(words);
    }

    /**
     * As tables write it: {@code integer 20.. s}, {@code word plain json}, {@code boolean quorum}.
     */
    static Type parse(String text) {
        List<String> rest = new ArrayList<>(Arrays.asList(text.split(" ")));
        Kind kind = Kind.valueOf(rest.remove(0).toUpperCase(Locale.ROOT));
        double least = Double.NEGATIVE_INFINITY;
        double most = Double.POSITIVE_INFINITY;
        int dots = rest.isEmpty() ? -1 : rest.get(0).indexOf("..");
        if (dots >= 0) {
            String range = rest.remove(0);
            least = bound(range.substring(0, dots), least);
            most = bound(range.substring(dots + 2), most);
        }
        boolean worded = kind == Kind.WORD || kind == Kind.BOOLEAN;
        return new Type(
                kind, least, most, worded ? "" : String.join(" ", rest), worded ? rest : List.of());
    }

    private static double bound(String text, double otherwise) {
        return text.isEmpty() ? otherwise : Double.parseDouble(text);
    }

    /** Whether the value is a mapping whose keys are declared, too. */
    public boolean isSection() {
        return kind == Kind.SECTION || kind == Kind.STORE;
    }

    /** Whether the value is a mapping, with declared keys or not. */
    public boolean isMapping() {
        return kind == Kind.MAPPING || isSection();
    }

    public boolean contains(double number) {
        return number >= least && number <= most;
    }

    /** What is allowed, as a part of a sentence. */
    public String allowed() {
        StringBuilder text = new StringBuilder(kind.told);
        if (kind == Kind.WORD) {
            text.append(" `").append(String.join("`, `", words)).append('`');
        } else if (!words.isEmpty()) {
            text.append(", or `").append(String.join("`, `", words)).append('`');
        }
        return text + range() + (unit.isEmpty() ? "" : " (" + unit + ")");
    }

    /** The bounds of a number, to follow the name of its type; empty if there are none. */
    public String range() {
        if (least == Double.NEGATIVE_INFINITY) {
            return "";
        }
        return most == Double.POSITIVE_INFINITY
                ? ", " + shown(least) + " or more"
                : " from " + shown(least) + " to " + shown(most);
    }

    private static String shown(double bound) {
        return bound == Math.rint(bound) ? Long.toString((long) bound) : Double.toString(bound);
    }
}
