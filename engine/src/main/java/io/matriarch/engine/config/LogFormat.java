package io.matriarch.engine.config;

import io.matriarch.engine.config.declared.Declarations;
import io.matriarch.engine.config.value.NearMiss;
import java.util.ArrayList;
import java.util.IllegalFormatException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a line of the log holds, written in the peer's way: {@code %(levelname)s: %(message)s}, or
 * as a list of names for JSON.
 *
 * @param parts in order
 */
public record LogFormat(List<Part> parts) {
    private static final Pattern FIELD =
            Pattern.compile("%(?:\\((\\w+)\\)([-+ #0]*[0-9]*(?:\\.[0-9]+)?)([sdifrx])|(%)|)");

    /** What is known of a record, each with a value of its type. */
    private static final Map<String, Object> KNOWN =
            Map.ofEntries(
                    Map.entry("asctime", ""),
                    Map.entry("created", 0.5),
                    Map.entry("filename", ""),
                    Map.entry("funcName", ""),
                    Map.entry("levelname", ""),
                    Map.entry("levelno", 1L),
                    Map.entry("lineno", 1L),
                    Map.entry("message", ""),
                    Map.entry("module", ""),
                    Map.entry("msecs", 1L),
                    Map.entry("name", ""),
                    Map.entry("pathname", ""),
                    Map.entry("process", 1L),
                    Map.entry("processName", ""),
                    Map.entry("relativeCreated", 1L),
                    Map.entry("thread", 1L),
                    Map.entry("threadName", ""));

    public LogFormat {
        parts = List.copyOf(parts);
    }

    /**
     * One attribute of a record.
     *
     * @param before text in front of it
     * @param attribute empty behind the last one
     * @param print how it is shown, as {@link String#format} takes it
     * @param name of the field in JSON
     */
    public record Part(String before, String attribute, String print, String name) {
        /** The attribute's value as this part shows it. */
        public String shown(Object value) {
            if (print.equals("%s")) {
                return value.toString();
            }
            char type = print.charAt(print.length() - 1);
            Object typed = value;
            if (type == 'd' || type == 'x') {
                typed = ((Number) value).longValue();
            } else if (type == 'f') {
                typed = ((Number) value).doubleValue();
            }
            return String.format(Locale.ROOT, print, typed);
        }
    }

    /** The names that a format may use. */
    public static Set<String> attributes() {
        return KNOWN.keySet();
    }

    /**
     * @param written text, or a list of names, each alone or as {@code name: other name}
     * @throws IllegalArgumentException with the reason, if it is neither
     */
    public static LogFormat parse(Object written) {
        if (written instanceof List<?> items) {
            return new LogFormat(items.stream().map(LogFormat::field).toList());
        }
        if (!(written instanceof String text)) {
            throw new IllegalArgumentException("expected a string or a list");
        }
        List<Part> parts = new ArrayList<>();
        StringBuilder before = new StringBuilder();
        Matcher field = FIELD.matcher(text);
        int end = 0;
        while (field.find()) {
            before.append(text, end, field.start());
            end = field.end();
            if (field.group(1) != null) {
                parts.add(part(before.toString(), field.group(1), field.group(2), field.group(3)));
                before.setLength(0);
            } else if (field.group(4) != null) {
                before.append('%');
            } else {
                throw new IllegalArgumentException(
                        "% must begin a field such as %(name)s; write %% for a percent sign");
            }
        }
        parts.add(new Part(before + text.substring(end), "", "", ""));
        return new LogFormat(parts);
    }

    /** The default of {@code log.format}. */
    public static LogFormat usual() {
        return parse(Declarations.at("log.format").orElseThrow().defaultValue());
    }

    private static Part field(Object item) {
        if (item instanceof Map<?, ?> pair && pair.size() == 1) {
            Map.Entry<?, ?> renamed = pair.entrySet().iterator().next();
            return new Part(
                    "",
                    known(String.valueOf(renamed.getKey())),
                    "%s",
                    String.valueOf(renamed.getValue()));
        }
        return new Part("", known(String.valueOf(item)), "%s", String.valueOf(item));
    }

    private static Part part(String before, String name, String flags, String type) {
        String print = "%" + flags + (type.equals("i") ? "d" : type.equals("r") ? "s" : type);
        Part part = new Part(before, known(name), print, name);
        try {
            part.shown(KNOWN.get(name));
            return part;
        } catch (IllegalFormatException | ClassCastException e) {
            throw new IllegalArgumentException(
                    "%(" + name + ")" + flags + type + " is not a valid format for field " + name,
                    e);
        }
    }

    private static String known(String name) {
        if (!KNOWN.containsKey(name)) {
            throw new IllegalArgumentException(
                    "unknown field "
                            + name
                            + NearMiss.nearest(name, KNOWN.keySet())
                                    .map(meant -> ", did you mean " + meant + "?")
                                    .orElse(""));
        }
        return name;
    }
}
