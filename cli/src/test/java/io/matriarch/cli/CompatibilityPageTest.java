package io.matriarch.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.cli.client.ConfiguredSessions;
import io.matriarch.cli.client.Surroundings;
import io.matriarch.cli.command.RootCommand;
import io.matriarch.cli.terminal.Console;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** The page that compares with the peer has a row for each command and for each option. */
class CompatibilityPageTest {
    private static final Path PAGE = Path.of("..", "docs", "compatibility.md");

    /** The same word may stand in the table of another one. */
    private static final String SECTION = "Command-line tool\n";

    @Test
    void eachCommandAndOptionHasARow() throws IOException {
        Set<String> rows =
                Arrays.stream(Files.readString(PAGE).split("(?m)^## "))
                        .filter(text -> text.startsWith(SECTION))
                        .flatMap(String::lines)
                        .filter(line -> line.startsWith("| `"))
                        .flatMap(line -> subjects(line).stream())
                        .collect(Collectors.toSet());
        CommandLine tool = new RootCommand(surroundings()).line(List.of());
        assertThat(rows).containsAll(tool.getSubcommands().keySet());
        tool.getCommandSpec().options().forEach(option -> hasRow("", option, rows));
        tool.getSubcommands()
                .forEach(
                        (name, command) ->
                                command.getCommandSpec()
                                        .options()
                                        .forEach(option -> hasRow(name + " ", option, rows)));
    }

    /** The names in a row's first cell. An option there belongs to the command before it. */
    private static List<String> subjects(String row) {
        List<String> subjects = new ArrayList<>();
        String command = "";
        for (String quoted : row.split("\\|")[1].split(",")) {
            String name = quoted.replace("`", "").strip();
            if (name.startsWith("-")) {
                subjects.add(command + name);
            } else {
                subjects.add(name);
                command = name.split(" ")[0] + " ";
            }
        }
        return subjects;
    }

    /** Under one of its names. */
    private static void hasRow(String command, OptionSpec option, Set<String> rows) {
        if (option.usageHelp()) {
            return;
        }
        assertThat(Arrays.stream(option.names()).map(name -> command + name))
                .as("the row of one of these")
                .anyMatch(rows::contains);
    }

    static Surroundings surroundings() {
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
        Console console = new Console(InputStream.nullInputStream(), nowhere, nowhere, false);
        return new Surroundings(
                Surroundings.OWN_NAME,
                console,
                Map.of(),
                Clock.systemUTC(),
                new ConfiguredSessions(Map.of(), console, Optional.empty()),
                duration -> {});
    }
}
