package io.matriarch.postgres.archive;

import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.os.SignedProcesses;
import io.matriarch.postgres.server.Installation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs archive_command and restore_command as PostgreSQL does: by a shell in the data directory, to
 * which they may name places relative.
 */
public final class WalCommand {
    private static final Pattern PLACEHOLDER = Pattern.compile("%([%pfr])");
    private static final String FIRST_SEGMENT = "000000010000000000000001";

    private static final String VARIABLE = "MATRIARCH_WAL_COMMAND";

    private WalCommand() {}

    /**
     * A command that is cancelled or too slow has the code -1.
     *
     * @param file to be archived, or to be written
     * @param name of the file in the archive
     */
    static Commands.Result run(
            Installation installation,
            String command,
            Path file,
            String name,
            Duration limit,
            Cancellation cancellation)
            throws IOException {
        Path data = installation.dataPath().toAbsolutePath();
        // As PostgreSQL names it: a space in the path of the directory breaks no command.
        String line = fill(command, data.relativize(file.toAbsolutePath()).toString(), name);
        // Commands for other files may run at the same time, and must not be ended with this one.
        String signature = file.toAbsolutePath().toString();
        Commands.Result result =
                installation
                        .commands()
                        .run(
                                List.of(
                                        "/bin/sh",
                                        "-c",
                                        "cd \"$0\" || exit\n" + line,
                                        data.toString()),
                                Map.of(VARIABLE, signature),
                                limit,
                                cancellation);
        if (result.code() < 0) {
            // The shell does not pass the signal on to its children.
            new SignedProcesses(VARIABLE + "=" + signature).end();
        }
        return result;
    }

    public static String fill(String command, String path, String name) {
        return PLACEHOLDER
                .matcher(command)
                .replaceAll(
                        match ->
                                Matcher.quoteReplacement(
                                        switch (match.group(1)) {
                                            case "p" -> path;
                                            case "f" -> name;
                                            case "r" -> FIRST_SEGMENT;
                                            default -> "%";
                                        }));
    }
}
