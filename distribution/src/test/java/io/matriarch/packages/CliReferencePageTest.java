package io.matriarch.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.cli.Ctl;
import io.matriarch.daemon.Main;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Generates the command-line reference from the picocli models and compares it with the page. */
class CliReferencePageTest {
    private static final Path PAGE = Path.of("..", "docs", "cli.md");

    private static final String REGENERATE =
            "mvn -pl distribution -am test -Dtest=CliReferencePageTest -Dcli.write=true"
                    + " -Dsurefire.failIfNoSpecifiedTests=false";

    private static final String INTRODUCTION =
            """
            # Command-line reference

            This page lists every command and option of [`matriarchctl`](#matriarchctl), which \
            manages a cluster, and of [`matriarch`](#matriarch), the daemon. Each command prints \
            the same text with `--help`. For examples, see [Using matriarchctl](matriarchctl.md).

            A program's own options go before the command, and the command's options go after \
            it: `matriarchctl -c node1.yml list --format json`. The usage of a command names all its \
            arguments. The [common ones](#common-arguments) are described only once.

            <!-- Generated from the help texts. Do not edit. To regenerate, run: %s -->
            """;

    /** The arguments of these commands are those that many others have too. */
    private static final List<String> TYPICAL = List.of("history", "promote-cluster", "topology");

    @Test
    void pageIsUpToDate() throws IOException {
        StringBuilder page = new StringBuilder(INTRODUCTION.formatted(REGENERATE));
        CommandLine ctl = Ctl.described();
        List<String> common =
                TYPICAL.stream()
                        .flatMap(name -> allRows(ctl.getSubcommands().get(name)).stream())
                        .distinct()
                        .sorted()
                        .toList();
        appendCommand(page, ctl, List.of());
        page.append("\n### Common arguments\n\nThese have the same meaning in every command");
        page.append(" that takes them, unless its own table describes them.\n");
        appendTable(page, "Argument", common);
        appendSubcommands(page, ctl, common);

        CommandLine daemon = new CommandLine(new Main());
        appendCommand(page, daemon, List.of());
        page.append("\nThe commands below describe only the arguments that differ from these.\n");
        appendSubcommands(page, daemon, allRows(daemon));
        if (Boolean.getBoolean("cli.write")) {
            Files.writeString(PAGE, page);
        }
        assertThat(Files.readString(PAGE))
                .as("docs/cli.md is out of date; regenerate it with: " + REGENERATE)
                .isEqualTo(page.toString());
    }

    private static void appendSubcommands(
            StringBuilder page, CommandLine command, List<String> described) {
        for (CommandLine each : subcommands(command)) {
            appendCommand(page, each, described);
            appendSubcommands(page, each, described);
        }
    }

    /** Leaves out the rows in {@code described}, which the page already has. */
    private static void appendCommand(
            StringBuilder page, CommandLine command, List<String> described) {
        command.setColorScheme(Help.defaultColorScheme(Help.Ansi.OFF));
        CommandSpec spec = command.getCommandSpec();
        page.append(spec.parent() == null ? "\n## " : "\n### ").append(spec.qualifiedName());
        page.append("\n\n").append(markdown(spec.usageMessage().description()));
        String usage = "Usage: ";
        String synopsis = command.getHelp().synopsis(usage.length()).strip();
        page.append("\n\n```\n").append(usage).append(synopsis).append("\n```\n");

        appendTable(page, "Argument", argumentRows(spec.positionalParameters(), described));
        appendTable(page, "Option", argumentRows(spec.options(), described));
        appendTable(
                page,
                "Command",
                subcommands(command).stream().map(each -> commandRow(each)).toList());
        Map<String, String> codes = spec.usageMessage().exitCodeList();
        appendTable(
                page,
                "Exit code",
                codes.keySet().stream().map(code -> row(code, codes.get(code))).toList());
    }

    private static List<CommandLine> subcommands(CommandLine command) {
        return command.getSubcommands().values().stream()
                .distinct()
                .filter(each -> !each.getCommandSpec().usageMessage().hidden())
                .toList();
    }

    private static List<String> allRows(CommandLine command) {
        return argumentRows(command.getCommandSpec().args(), List.of());
    }

    private static List<String> argumentRows(
            List<? extends ArgSpec> arguments, List<String> described) {
        return arguments.stream()
                .filter(argument -> !argument.hidden() && !isSubcommandHelp(argument))
                .map(argument -> row("`" + syntax(argument) + "`", argument.description()))
                .filter(row -> !described.contains(row))
                .toList();
    }

    /** Every subcommand has {@code --help}, so the page lists it once for each program. */
    private static boolean isSubcommandHelp(ArgSpec argument) {
        return argument instanceof OptionSpec option
                && option.usageHelp()
                && option.command().parent() != null;
    }

    private static String syntax(ArgSpec argument) {
        if (!(argument instanceof OptionSpec option)) {
            return argument.paramLabel();
        }
        String names = String.join(", ", option.names());
        if (option.negatable()) {
            names += ", --no-" + option.longestName().substring("--".length());
        }
        return option.arity().max() == 0 ? names : names + " " + option.paramLabel();
    }

    private static String commandRow(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        String link = "[`" + spec.name() + "`](#" + spec.qualifiedName("-") + ")";
        return row(link, spec.usageMessage().description()[0]);
    }

    private static String row(String name, String... description) {
        String cells = name.replace("|", "\\|") + " | " + markdown(description).replace("|", "\\|");
        return "| " + cells + " |\n";
    }

    private static void appendTable(StringBuilder page, String heading, List<String> rows) {
        if (!rows.isEmpty()) {
            page.append("\n| ").append(heading).append(" | Description |\n|---|---|\n");
            rows.forEach(page::append);
        }
    }

    /** Joins help lines, and escapes the characters that Markdown would interpret. */
    private static String markdown(String... lines) {
        return String.join(" ", lines)
                .replace("%n", " ")
                .replace("%%", "%")
                .replaceAll("\\s+", " ")
                .replaceAll("[<*]", "\\\\$0")
                .strip();
    }
}
