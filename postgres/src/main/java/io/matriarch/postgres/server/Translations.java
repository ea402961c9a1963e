package io.matriarch.postgres.server;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Recognizes the lines of PostgreSQL's log in English, and in the languages of {@link
 * MessageCatalogs}.
 */
public final class Translations {

    /** A severity is translated without its colon, and a label such as HINT with it. */
    private static final Pattern LABEL =
            Pattern.compile("DEBUG|LOG|INFO|NOTICE|WARNING|ERROR|FATAL|PANIC|[A-Z]+: {2}");

    /**
     * Also a label that cannot be translated ends the prefix, or a statement could pass for an
     * error.
     */
    private static final String ANY_LABEL =
            "(?<![\\p{L}?\\uFFFD])[\\p{Lu}\\p{Lo}?\\uFFFD]++[1-5]? ?: {2}";

    private static final Pattern PLACEHOLDER = Pattern.compile("%[\\d$.*]*[lz]*[a-zA-Z]");
    private static final Pattern SQLSTATE = Pattern.compile("^[0-9A-Z]{5}: ");

    /**
     * A line without its prefix.
     *
     * @param level in English
     */
    record Message(String level, String text) {
        String line() {
            return level + ": " + text;
        }
    }

    private record Format(Pattern translated, String english) {}

    private final Map<String, String> levels = new HashMap<>();
    private final List<Format> formats = new ArrayList<>();
    private final Pattern linePattern;

    /**
     * @param originals the English format string for each translated one
     */
    Translations(Map<String, String> originals) {
        originals.forEach(this::add);
        String labels =
                levels.keySet().stream()
                        .map(it -> Pattern.quote(it) + "|")
                        .collect(Collectors.joining());
        // A line that begins with a tab continues a message.
        linePattern = Pattern.compile("(?!\\t).*?(" + labels + ANY_LABEL + ") *(.*)");
    }

    private void add(String translated, String english) {
        if (isLabel(english)) {
            levels.put(english.contains(":") ? translated : translated + ":  ", english);
        } else {
            String pattern =
                    Stream.of(PLACEHOLDER.split(translated, -1))
                            .map(Pattern::quote)
                            .collect(Collectors.joining("(.*)"));
            formats.add(new Format(Pattern.compile(pattern), english));
        }
    }

    static boolean isLabel(String english) {
        return LABEL.matcher(english).matches();
    }

    Optional<Message> parse(String line) {
        Matcher parts = linePattern.matcher(line);
        if (!parts.matches()) {
            return Optional.empty();
        }
        String label = levels.getOrDefault(parts.group(1), parts.group(1));
        return Optional.of(new Message(label.replace(":", "").strip(), parts.group(2)));
    }

    /** Whether the pattern is found in the English original of the message. */
    boolean matches(Message message, Pattern english) {
        String text = SQLSTATE.matcher(message.text()).replaceFirst("");
        return Stream.concat(
                        Stream.of(text),
                        formats.stream().flatMap(it -> original(it, text).stream()))
                .anyMatch(english.asPredicate());
    }

    /** The arguments keep the order that they have in the translation. */
    private static Optional<String> original(Format format, String text) {
        Matcher arguments = format.translated().matcher(text);
        if (!arguments.matches()) {
            return Optional.empty();
        }
        String english = format.english();
        for (int i = 1; i <= arguments.groupCount(); i++) {
            english =
                    PLACEHOLDER
                            .matcher(english)
                            .replaceFirst(Matcher.quoteReplacement(arguments.group(i)));
        }
        return Optional.of(english);
    }
}
