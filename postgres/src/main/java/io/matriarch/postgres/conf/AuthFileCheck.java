package io.matriarch.postgres.conf;

import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.server.DataDirectory;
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
 * options. So a postmaster is started in a temporary directory that holds little more than a copy
 * of {@code pg_control}. It loads the files, and then exits because there is no WAL. It opens no
 * TCP port. This needs no connection, so it also works while the real server is down.
 */
final class AuthFileCheck {
    private static final Pattern MESSAGE = Pattern.compile("\\b(LOG|FATAL|CONTEXT): +(.*)");
    private static final Pattern LINE = Pattern.compile("\\bline (\\d+)");

    /** The last message before the files are loaded. */
    private static final String LISTENING = "listening on Unix socket";

    /** Before version 16, these errors in pg_ident.conf have no CONTEXT line. */
    private static final Pattern IDENT_ERROR =
            Pattern.compile("missing entry|multiple values|invalid regular expression");

    private static final List<String> SETTINGS =
            List.of(
                    "listen_addresses=",
                    "lc_messages=C",
                    "shared_buffers=1MB",
                    "max_connections=10",
                    "huge_pages=off",
                    // At least two segments of the largest possible size.
                    "min_wal_size=2GB",
                    "max_wal_size=2GB");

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
        Path scratch = Files.createTempDirectory("matriarch-hba");
        try {
            installation.get().files().write(candidate, content);
            return firstError(file, run(file, candidate, scratch));
        } finally {
            Files.deleteIfExists(candidate);
            DataDirectory.deleteTree(scratch);
        }
    }

    private Commands.Result run(AuthFile file, Path candidate, Path scratch) throws IOException {
        if (installation.get().commands().hasPrefix()) {
            Files.setOwner(scratch, Files.getOwner(installation.get().dataPath()));
        }
        installation
                .get()
                .files()
                .copy(
                        installation.get().dataPath().resolve("PG_VERSION"),
                        scratch.resolve("PG_VERSION"));
        for (String directory : List.of("global", "base", "pg_tblspc", "pg_notify")) {
            installation.get().files().createDirectory(scratch.resolve(directory));
        }
        Path control = scratch.resolve("pg_control");
        Files.copy(installation.get().dataPath().resolve("global/pg_control"), control);
        installation.get().files().moveDurably(control, scratch.resolve("global/pg_control"));
        installation.get().files().write(scratch.resolve("pg_hba.conf"), "local all all reject\n");
        installation.get().files().write(scratch.resolve("pg_ident.conf"), "");
        installation.get().files().write(scratch.resolve("postgresql.conf"), "");
        List<String> words = new ArrayList<>(List.of("-D", scratch.toString()));
        words.addAll(List.of("-k", scratch.toString(), "-c", file.parameter() + "=" + candidate));
        SETTINGS.forEach(setting -> words.addAll(List.of("-c", setting)));
        return installation.get().runTool("postgres", words);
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
