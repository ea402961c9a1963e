package io.matriarch.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The messages on the troubleshooting page exist in the product. This covers each table whose first
 * column is named "Message". The page marks a variable part of a message with an ellipsis.
 */
class TroubleshootingPageTest {
    private static final Path TOP = Path.of("..").toAbsolutePath().normalize();
    private static final Pattern MODULE =
            Pattern.compile("cli|daemon|engine|postgres|spi|dcs-[a-z]+");
    private static final Pattern CONCATENATION = Pattern.compile("\"\\s*\\+\\s*\"");

    /** Also matches comments and character literals, so that quotes inside them are skipped. */
    private static final Pattern TOKEN =
            Pattern.compile("//[^\n]*|/\\*(?s:.*?)\\*/|'\\\\?.'|\"(?:[^\"\\\\\n]++|\\\\.)*+\"");

    @Test
    void eachMessageExistsInTheSources() throws IOException {
        List<String> messages = messages();
        List<String> sources = stringsOfEachSourceFile();
        assertThat(messages).hasSizeGreaterThan(40);
        assertThat(messages)
                .filteredOn(message -> sources.stream().noneMatch(file -> contains(file, message)))
                .as("messages in docs/troubleshooting.md that no source file contains")
                .isEmpty();
    }

    @Test
    void concatenatedLiteralsMatchButCommentsAndRewordedMessagesDoNot() {
        String strings =
                strings(
                        """
                        // "an old text"
                        char quote = '"';
                        /* "another text" */
                        log.warn("could not " + "open \\"" + file + "\\": {}; retrying", why);
                        """);
        assertThat(contains(strings, "could not open \"…\": …; retrying")).isTrue();
        assertThat(contains(strings, "could not open \"…\": …; giving up")).isFalse();
        assertThat(contains(strings, "; retrying…could not open")).isFalse();
        assertThat(contains(strings, "an old text")).isFalse();
        assertThat(contains(strings, "another text")).isFalse();
    }

    private static List<String> messages() throws IOException {
        List<String> messages = new ArrayList<>();
        boolean inTable = false;
        for (String line : Files.readAllLines(TOP.resolve("docs/troubleshooting.md"))) {
            if (line.startsWith("| Message |")) {
                inTable = true;
            } else if (!line.startsWith("|")) {
                inTable = false;
            } else if (inTable && !line.startsWith("|---")) {
                assertThat(line).as("a row starts with one message").matches("\\| `[^`]+` \\|.*");
                messages.add(line.split("`")[1]);
            }
        }
        return messages;
    }

    private static List<String> stringsOfEachSourceFile() throws IOException {
        List<String> sources = new ArrayList<>();
        try (Stream<Path> top = Files.list(TOP)) {
            for (Path module : top.filter(TroubleshootingPageTest::isProductModule).toList()) {
                try (Stream<Path> files = Files.walk(module.resolve("src/main/java"))) {
                    for (Path file : files.filter(Files::isRegularFile).toList()) {
                        sources.add(strings(Files.readString(file)));
                    }
                }
            }
        }
        return sources;
    }

    private static boolean isProductModule(Path directory) {
        return MODULE.matcher(directory.getFileName().toString()).matches();
    }

    /** Returns the string literals of a Java source, one a line, with concatenations joined. */
    private static String strings(String source) {
        return TOKEN.matcher(CONCATENATION.matcher(source).replaceAll(""))
                .results()
                .map(MatchResult::group)
                .filter(token -> token.startsWith("\""))
                .map(literal -> literal.substring(1, literal.length() - 1).replace("\\\"", "\""))
                .collect(Collectors.joining("\n"));
    }

    /** Returns whether all fixed parts of the message occur in the strings, in order. */
    private static boolean contains(String strings, String message) {
        int position = 0;
        for (String part : message.split("…")) {
            int found = strings.indexOf(part, position);
            if (found < 0) {
                return false;
            }
            position = found + part.length();
        }
        return true;
    }
}
