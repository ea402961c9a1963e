package io.matriarch.engine.config.schema;

import io.matriarch.engine.config.LogFormat;
import io.matriarch.engine.config.declared.Type;
import io.matriarch.engine.config.value.GucNumber;
import io.matriarch.engine.config.value.HostPort;
import io.matriarch.engine.config.value.Words;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Whether a value is what its declaration allows. */
final class ValueCheck {
    private static final String WRONG = "didn't pass validation: Wrong value";

    private ValueCheck() {}

    /** What is wrong, in the peer's words, and what is allowed; nothing is wrong with no value. */
    static Optional<String> objection(Type type, Object value) {
        return Optional.ofNullable(value)
                .flatMap(given -> found(type, given))
                .map(wrong -> wrong + ", allowed: " + type.allowed().replace("`", ""));
    }

    private static Optional<String> found(Type type, Object value) {
        boolean scalar = Words.isScalar(value);
        return switch (type.kind()) {
            case TEXT, SECRET, FILE -> unless(scalar, "is not a string");
            case ADDRESS -> scalar ? address(value.toString()) : Optional.of("is not a string");
            case INTEGER ->
                    within(type, Words.rounded(value).map(Long::doubleValue), "is not an integer");
            case NUMBER -> within(type, GucNumber.real(value.toString(), ""), "is not a number");
            case TIME -> amount(value, "s");
            case SIZE -> amount(value, "B");
            case BOOLEAN ->
                    unless(
                            Words.flag(value).isPresent() || isWord(type, value),
                            "is not a boolean");
            case WORD -> unless(isWord(type, value), WRONG);
            case LINES -> unless(isLines(value), "is not an array");
            case TEXTS -> unless(scalar || isLines(value), "is not an array");
            case LIST -> unless(value instanceof List, "is not an array");
            case MAPPING, SECTION, STORE -> unless(value instanceof Map, "is not a dictionary");
            case OPTIONS -> unless(!scalar, "is not an array");
            case FORMAT -> format(value);
            case ANY -> Optional.empty();
        };
    }

    private static Optional<String> unless(boolean right, String otherwise) {
        return right ? Optional.empty() : Optional.of(otherwise);
    }

    private static Optional<String> within(Type type, Optional<Double> number, String otherwise) {
        return number.isEmpty()
                ? Optional.of(otherwise)
                : unless(type.contains(number.get()), WRONG);
    }

    private static Optional<String> amount(Object value, String unit) {
        return unless(
                GucNumber.integer(value.toString(), unit).filter(n -> n >= 0).isPresent(), WRONG);
    }

    /** In any case; YAML makes a boolean of {@code off}, and nothing is as good as no value. */
    private static boolean isWord(Type type, Object value) {
        return value.equals("")
                || type.words().stream().anyMatch(value.toString()::equalsIgnoreCase)
                || type.words().contains("off") && Words.flag(value).filter(on -> !on).isPresent();
    }

    private static boolean isLines(Object value) {
        return value instanceof List<?> items && items.stream().allMatch(Words::isScalar);
    }

    /** No host means all of them. */
    private static Optional<String> address(String text) {
        try {
            HostPort.parseListen(text, 0);
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.of("didn't pass validation: contains a wrong value");
        }
    }

    private static Optional<String> format(Object value) {
        try {
            LogFormat.parse(value);
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.of("didn't pass validation: " + e.getMessage());
        }
    }
}
