package io.matriarch.postgres.conf;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A setting in postgresql.conf, with any text as its value. A line break must not stand in one. */
public final class ConfigLine {
    private static final Pattern ESCAPED = Pattern.compile("(?d)\\\\(.)|''");

    private ConfigLine() {}

    public static String write(String name, String value) {
        String quoted =
                value.replace("\\", "\\\\")
                        .replace("'", "''")
                        .replace("\n", "\\n")
                        .replace("\r", "\\r");
        return name + " = '" + quoted + "'\n";
    }

    /** The value of a setting in a file that was written by this class. */
    public static Optional<String> read(String file, String name) {
        Matcher line =
                Pattern.compile(
                                "(?dm)^"
                                        + Pattern.quote(name)
                                        + "\\s*=\\s*'((?:[^'\\\\]|\\\\.|'')*)'")
                        .matcher(file);
        return line.find() ? Optional.of(unescape(line.group(1))) : Optional.empty();
    }

    /** The value of the text between two quotes. */
    static String unescape(String quoted) {
        return ESCAPED.matcher(quoted)
                .replaceAll(found -> Matcher.quoteReplacement(plain(found.group(1))));
    }

    private static String plain(String escaped) {
        return escaped == null
                ? "'"
                : escaped.equals("n") ? "\n" : escaped.equals("r") ? "\r" : escaped;
    }
}
