package io.matriarch.cli;

import io.matriarch.cli.terminal.Suggestion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Describes an invalid command line, with a suggestion if a word looks misspelled. */
final class UsageErrors {
    private UsageErrors() {}

    static String message(ParameterException error) {
        CommandLine command = error.getCommandLine();
        if (error instanceof UnmatchedArgumentException unmatched) {
            String word = unmatched.getUnmatched().get(0);
            if (unmatched.isUnknownOption()) {
                return unknownOption(command.getCommandSpec(), word);
            }
            return command.getSubcommands().isEmpty()
                    ? "Got unexpected extra argument (" + word + ")"
                    : unknownCommand(word);
        }
        if (error instanceof MissingParameterException missing
                && !missing.getMissing().isEmpty()
                && missing.getMissing().get(0).isPositional()) {
            // picocli reports a missing argument even if it has also seen an unknown option.
            return command.getUnmatchedArguments().stream()
                    .filter(word -> word.startsWith("-"))
                    .findFirst()
                    .map(word -> unknownOption(command.getCommandSpec(), word))
                    .orElse("Missing argument '" + missing.getMissing().get(0).paramLabel() + "'.");
        }
        ArgSpec argument = error.getArgSpec();
        if (argument != null && argument.isPositional() && argument.type().isEnum()) {
            return unknownSubcommand(argument, error.getValue());
        }
        return error.getMessage();
    }

    /** The parser in use may hold only some commands, so this looks at the complete model. */
    private static String unknownCommand(String word) {
        Optional<String> hint = Suggestion.of(word, Ctl.described().getSubcommands().keySet());
        return "No such command '" + word + "'." + hint.orElse("");
    }

    private static String unknownSubcommand(ArgSpec argument, String word) {
        List<String> known = new ArrayList<>();
        argument.completionCandidates().forEach(known::add);
        String expected = " Expected '" + String.join("' or '", known) + "'.";
        return "No such subcommand '" + word + "'." + Suggestion.of(word, known).orElse(expected);
    }

    private static String unknownOption(CommandSpec command, String word) {
        String message = "No such option: " + word;
        String name = word.split("=", 2)[0];
        if (command.parent() != null && command.parent().optionsMap().containsKey(name)) {
            return message + ". Put it before the command.";
        }
        // Any one-letter option is similar to any other, so only long names are suggested.
        List<String> known =
                command.optionsMap().keySet().stream()
                        .filter(option -> option.startsWith("--"))
                        .toList();
        return Suggestion.of(name, known).map(hint -> message + "." + hint).orElse(message);
    }
}
