package io.matriarch.postgres.conf;

import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.server.Installation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Has the installed PostgreSQL parse a {@code pg_hba.conf} or {@code pg_ident.conf}.
 *
 * <p>Only a postmaster parses these files, and the valid syntax depends on its version and build
 * options. So a {@link ScratchPostmaster} loads them.
 */
final class AuthFileCheck {
    private static final Pattern MESSAGE = Pattern.compile("\\b(LOG|FATAL|CONTEXT): +(.*)");
    private static final Pattern LINE = Pattern.compile("\\bline (\\d+)");

    /** The last message before the files are loaded. */
    private static final String LISTENING = "listening on Unix socket";

    /** Before version 16, these errors in pg_ident.conf have no CONTEXT line. */
    private static final Pattern IDENT_ERROR =
            Pattern.compile("missing entry|multiple values|invalid regular expression");

    private final Supplier<Installation> installation;

    AuthFileCheck(Supplier<Installation> installation) {
        this.installation = installation;
    }

    /**
     * An error in a file.
     *
     * @param line starts at 1; 0 if PostgreSQL names none
     */
    record SyntaxError(String message, int line) {}

    /**
     * @return the first error; empty if the content is valid
     * @throws IOException if the check could not be made
     */
    Optional<SyntaxError> firstError(AuthFile file, String content) throws IOException {
        // Files that it includes are relative to its directory.
        Path candidate =
                Path.of(installation.get().configured().configDir(), file.fileName() + ".check");
        try {
            installation.get().files().write(candidate, content);
            return firstError(
                    file,
                    ScratchPostmaster.run(installation.get(), file.parameter() + "=" + candidate));
        } finally {
            Files.deleteIfExists(candidate);
        }
    }

    private static Optional<SyntaxError> firstError(AuthFile file, Commands.Result result)
            throws IOException {
        int start = result.output().indexOf(LISTENING);
        if (start < 0 || result.code() < 0) {
            throw new IOException(
                    result.output()
                            .lines()
                            .filter(line -> line.contains("FATAL:"))
                            .findFirst()
                            .orElse(result.lastLine()));
        }
        String output = result.output().substring(start);
        if (file == AuthFile.HBA && !output.contains("could not load")) {
            return Optional.empty();
        }
        List<String> messages = new ArrayList<>();
        Matcher matcher = MESSAGE.matcher(output);
        while (matcher.find()) {
            if (matcher.group(1).equals("CONTEXT") && !messages.isEmpty()) {
                int last = messages.size() - 1;
                messages.set(last, messages.get(last) + "\n" + matcher.group(2));
            } else {
                messages.add(matcher.group(2));
            }
        }
        return messages.stream()
                .filter(message -> isError(file, message))
                .findFirst()
                .map(AuthFileCheck::parse);
    }

    private static boolean isError(AuthFile file, String message) {
        if (file == AuthFile.IDENT) {
            return message.contains("configuration file") || IDENT_ERROR.matcher(message).find();
        }
        // "hostssl record cannot match because SSL is disabled" is only a warning.
        return !message.contains("cannot match because");
    }

    private static SyntaxError parse(String message) {
        Matcher line = LINE.matcher(message);
        // A line of an included file is not one of the configured rules.
        boolean numbered = message.contains(".check\"") && line.find();
        return new SyntaxError(
                message.lines().findFirst().orElse("").replaceFirst(" in file \".*", ""),
                numbered ? Integer.parseInt(line.group(1)) : 0);
    }
}
