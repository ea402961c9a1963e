package io.matriarch.conformance;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The words of the rules, from the contract that the kit was built with. */
final class Contract {
    private static final String FILE = "CONTRACT.md";

    private Contract() {}

    /** What a rule demands; empty if there is no such rule. */
    static Optional<String> rule(String id) {
        Matcher rule = Pattern.compile("(?m)^- \\*\\*" + id + "\\*\\* (.+)$").matcher(text());
        return rule.find() ? Optional.of(rule.group(1)) : Optional.empty();
    }

    private static String text() {
        try (InputStream file = Contract.class.getResourceAsStream(FILE)) {
            if (file == null) {
                throw new IllegalStateException(
                        "the jar of the conformance suite does not contain " + FILE);
            }
            return new String(file.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
