package io.matriarch.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.cli.command.RootCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.ParameterException;

/** What the manual has its readers type is a command, with options that it knows. */
class ManualCommandsTest {
    /** On a line of its own, or within a sentence. */
    private static final Pattern TYPED =
            Pattern.compile("(?m)(^ *|`)(?:\\./)?matriarchctl ([^`\\n]+)");

    /** What begins a comment, or sends the output somewhere. */
    private static final String OF_THE_SHELL = "#<>|";

    private static final Pattern WORD = Pattern.compile("\"([^\"]*)\"|'([^']*)'|([^\\s\"']+)");

    private final CommandLine tool =
            new RootCommand(CompatibilityPageTest.surroundings()).line(List.of());

    @Test
    void eachCommandIsOne() throws IOException {
        List<String> wrong = new ArrayList<>();
        int count = 0;
        try (Stream<Path> files = Files.walk(Path.of("..", "docs"))) {
            for (Path page : files.filter(file -> file.toString().endsWith(".md")).toList()) {
                List<MatchResult> typed = TYPED.matcher(Files.readString(page)).results().toList();
                count += typed.size();
                typed.forEach(found -> wrong.addAll(problems(page.getFileName() + ": ", found)));
            }
        }
        assertThat(wrong).isEmpty();
        assertThat(count).isGreaterThan(40);
    }

    @Test
    void whatIsNoCommandIsSeen() {
        String text =
                """
                By `matriarchctl restart` or `matriarchctl lst`:
                    matriarchctl list -W      # --frce
                matriarchctl query -c "select 1 # one" --frce >rows
                matriarchctl restart
                """;
        assertThat(TYPED.matcher(text).results().flatMap(found -> problems("", found).stream()))
                .satisfiesExactly(
                        first -> assertThat(first).startsWith("lst: "),
                        second -> assertThat(second).startsWith("query").contains("--frce'"),
                        third -> assertThat(third).startsWith("restart: Missing"));
    }

    private List<String> problems(String page, MatchResult found) {
        String line = found.group(2);
        if (line.contains("COMMAND")) {
            return List.of();
        }
        boolean inSentence = found.group(1).equals("`");
        try {
            tool.parseArgs(words(line));
            return List.of();
        } catch (MissingParameterException e) {
            return inSentence ? List.of() : List.of(page + line + ": " + e.getMessage());
        } catch (ParameterException e) {
            return List.of(page + line + ": " + e.getMessage());
        }
    }

    private static String[] words(String line) {
        List<String> words = new ArrayList<>();
        for (MatchResult word : WORD.matcher(line).results().toList()) {
            if (word.group(3) != null && OF_THE_SHELL.indexOf(word.group().charAt(0)) >= 0) {
                break;
            }
            words.add(
                    Stream.of(word.group(1), word.group(2), word.group(3))
                            .filter(text -> text != null)
                            .findFirst()
                            .orElseThrow());
        }
        return words.toArray(String[]::new);
    }
}
