package io.matriarch.engine.config.schema;

import io.matriarch.engine.config.LogFormat;
import io.matriarch.engine.config.declared.Setting;
import io.matriarch.engine.config.declared.Setting.Rule;
import io.matriarch.engine.config.declared.Type;
import io.matriarch.engine.config.declared.Type.Kind;
import io.matriarch.engine.config.value.GucNumber;
import io.matriarch.engine.config.value.HostPort;
import io.matriarch.engine.config.value.Words;
import io.matriarch.engine.model.EmptyValue;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The result of parsing one value according to its declaration. This is the only place that knows
 * the forms of each type.
 *
 * <p>As in Patroni, validation and startup do not always agree. For example, {@code tags: []} fails
 * validation, but a member starts with it. So a result can have both a value and an error.
 *
 * @param usable whether a member can run with what is written
 * @param value a Boolean, Long, Double, String, HostPort, LogFormat, List or Map; empty if the
 *     setting is not set or not usable
 * @param error what validation reports, in Patroni's words
 */
public record ParsedValue(boolean usable, Optional<?> value, Optional<String> error) {
    private static final String FAILED = "didn't pass validation: ";
    private static final String WRONG_VALUE = FAILED + "Wrong value";
    private static final String NO_STRING = "is not a string";
    private static final String NO_INTEGER = "is not an integer";
    private static final String NO_ARRAY = "is not an array";

    /**
     * @param written as YAML or JSON has it; null if the setting is not set
     */
    public static ParsedValue of(Setting setting, Object written) {
        if (written == null) {
            return new ParsedValue(true, Optional.empty(), Optional.empty());
        }
        ParsedValue parsed = parse(setting, written);
        if (!isEmpty(setting, written)) {
            return parsed;
        }
        boolean flag = setting.type().kind() == Kind.BOOLEAN;
        return new ParsedValue(true, flag ? Optional.of(false) : Optional.empty(), parsed.error);
    }

    /** Whether the value is one of the many ways to write "none"; see {@link EmptyValue}. */
    private static boolean isEmpty(Setting setting, Object written) {
        boolean empty = EmptyValue.is(written) && !setting.has(Rule.LENIENT);
        boolean blank = written.equals("") || empty && !Words.isScalar(written);
        return switch (setting.type().kind()) {
            case INTEGER, NUMBER, FORMAT, OPTIONS, ANY -> false;
            case TEXT, SECRET, FILE -> setting.has(Rule.FALSE_IS_UNSET) ? empty : blank;
            case ADDRESS, TIME, SIZE -> empty && blank;
            case WORD -> setting.has(Rule.ADVISORY) ? blank : empty;
            case BOOLEAN, LINES, TEXTS, LIST, MAPPING, SECTION, STORE -> empty;
        };
    }

    private static ParsedValue parse(Setting setting, Object written) {
        boolean scalar = Words.isScalar(written);
        String text = written.toString();
        return switch (setting.type().kind()) {
            case TEXT, SECRET, FILE -> validIf(scalar, text, NO_STRING);
            case ADDRESS -> scalar ? address(setting, text) : invalid(NO_STRING);
            case INTEGER -> integer(setting, written);
            case NUMBER -> inRange(setting, GucNumber.real(text, ""), "is not a number");
            case TIME -> amount(text, "s");
            case SIZE -> amount(text, "B");
            case BOOLEAN ->
                    Words.flag(written)
                            .map(ParsedValue::valid)
                            .orElseGet(() -> word(setting, written, "is not a boolean"));
            case WORD -> word(setting, written, WRONG_VALUE);
            case LINES -> lines(written);
            case TEXTS -> scalar ? valid(Words.split(text)) : lines(written);
            case LIST -> validIf(written instanceof List, written, NO_ARRAY);
            case MAPPING, SECTION, STORE ->
                    validIf(written instanceof Map, written, "is not a dictionary");
            case OPTIONS -> validIf(!scalar, written, NO_ARRAY);
            case FORMAT -> format(written);
            case ANY -> valid(written);
        };
    }

    private static ParsedValue valid(Object value) {
        return new ParsedValue(true, Optional.of(value), Optional.empty());
    }

    private static ParsedValue invalid(String error) {
        return new ParsedValue(false, Optional.empty(), Optional.of(error));
    }

    private static ParsedValue validIf(boolean condition, Object value, String error) {
        return condition ? valid(value) : invalid(error);
    }

    /** The same result for validation, with another value for a member; none if it is unusable. */
    private ParsedValue usedAs(Optional<?> used) {
        return new ParsedValue(used.isPresent(), used, error);
    }

    private static ParsedValue integer(Setting setting, Object written) {
        ParsedValue rounded = inRange(setting, Words.rounded(written), NO_INTEGER);
        if (!setting.has(Rule.LEASE)) {
            return rounded;
        }
        Optional<Long> seconds = Words.truncated(written);
        return (seconds.isEmpty() && rounded.usable ? invalid(NO_INTEGER) : rounded)
                .usedAs(seconds.filter(number -> Math.abs(number) <= Integer.MAX_VALUE));
    }

    private static ParsedValue inRange(
            Setting setting, Optional<? extends Number> number, String error) {
        if (number.isEmpty()) {
            return invalid(error);
        }
        boolean inRange = setting.type().contains(number.get().doubleValue());
        ParsedValue parsed = validIf(inRange, number.get(), WRONG_VALUE);
        return setting.has(Rule.ADVISORY) ? parsed.usedAs(number) : parsed;
    }

    private static ParsedValue amount(String text, String unit) {
        long amount = GucNumber.integer(text, unit).orElse(-1L);
        return validIf(amount >= 0, amount, WRONG_VALUE);
    }

    /** Ignores case. YAML reads an unquoted {@code off} as false. */
    private static ParsedValue word(Setting setting, Object written, String error) {
        List<String> words = setting.type().words();
        boolean hasOff = words.contains("off");
        String text = hasOff && written.equals(false) ? "off" : written.toString();
        boolean known = words.stream().anyMatch(text::equalsIgnoreCase);
        boolean off = hasOff && Words.flag(written).equals(Optional.of(false));
        boolean usable = known || setting.has(Rule.ADVISORY) && Words.isScalar(written);
        return validIf(known || off || text.isEmpty(), text, error)
                .usedAs(Optional.of(text).filter(word -> usable));
    }

    private static ParsedValue lines(Object written) {
        return written instanceof List<?> items && items.stream().allMatch(Words::isScalar)
                ? valid(items.stream().filter(Objects::nonNull).map(String::valueOf).toList())
                : invalid(NO_ARRAY);
    }

    private static ParsedValue address(Setting setting, String text) {
        try {
            int port = setting.argument(Rule.PORT).map(Integer::parseInt).orElse(0);
            HostPort address = HostPort.parseListen(text, port);
            boolean complete =
                    setting.has(Rule.BIND) ? text.contains(":") : text.lastIndexOf(':') != 0;
            return complete ? valid(address) : valid(address).usedAs(Optional.empty());
        } catch (IllegalArgumentException e) {
            return invalid(FAILED + "contains a wrong value");
        }
    }

    private static ParsedValue format(Object written) {
        try {
            return valid(LogFormat.parse(written));
        } catch (IllegalArgumentException e) {
            return invalid(FAILED + e.getMessage());
        }
    }

    /** Completes "must be", for a value that is not usable. */
    String expected(Setting setting, Object written) {
        Type type = setting.type();
        return switch (type.kind()) {
            case TEXT, SECRET, FILE -> "a string";
            case ADDRESS -> "host:port";
            case INTEGER -> "a whole number" + type.range();
            case TIME -> "seconds or a time such as 30min";
            case BOOLEAN -> "a boolean";
            case LINES -> "a list of strings";
            case TEXTS -> written instanceof List ? "a list of strings" : "a string";
            case MAPPING, SECTION, STORE -> "a mapping of keys";
            case WORD -> "one of " + String.join(", ", type.words());
            case FORMAT -> "a valid log format (" + error.orElseThrow().replace(FAILED, "") + ")";
            case NUMBER, SIZE, LIST, OPTIONS, ANY -> type.allowed().replace("`", "");
        };
    }
}
