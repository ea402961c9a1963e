package io.matriarch.postgres.archive;

import io.matriarch.engine.replication.ArchiveWait;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.os.SignedProcesses;
import io.matriarch.postgres.os.StallTimer;
import io.matriarch.postgres.server.Installation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
     * @param patience may end a command that has stalled
     */
    static Commands.Result run(
            Installation installation,
            String command,
            Path file,
            String name,
            Duration limit,
            Optional<WalArchive.Patience> patience,
            Cancellation cancellation)
            throws IOException {
        Path data = installation.dataPath().toAbsolutePath();
        // As PostgreSQL names it: a space in the path of the directory breaks no command.
        String line = fill(command, data.relativize(file.toAbsolutePath()).toString(), name);
        // Commands for other files may run at the same time, and must not be ended with this one.
        String signature = file.toAbsolutePath().toString();
        SignedProcesses processes = new SignedProcesses(VARIABLE + "=" + signature);
        StallCheck check = new StallCheck(processes, name, patience);
        Commands.Result result =
                installation
                        .commands()
                        .run(
                                List.of(
                                        "/bin/sh",
                                        "-c",
                                        // The shell stays, and can be killed if a mount hangs.
                                        "cd \"$0\" || exit\n" + line + "\nexit",
                                        data.toString()),
                                environment(command, signature),
                                limit,
                                cancellation,
                                check);
        if (check.killed && !result.ok()) {
            return new Commands.Result(-1, "the command has stalled");
        }
        if (result.code() < 0) {
            // The shell does not pass the signal on to its children.
            processes.end();
        }
        return result;
    }

    /**
     * pgBackRest's asynchronous mode would wait for PostgreSQL's own backlog, and would report any
     * file as archived whose name is in its spool. A spool on the command line requires that mode.
     */
    private static Map<String, String> environment(String command, String signature) {
        return command.contains("--spool-path")
                ? Map.of(VARIABLE, signature)
                : Map.of(VARIABLE, signature, "PGBACKREST_ARCHIVE_ASYNC", "n");
    }

    /** Kills a command when the caller's patience with it has ended. */
    private static final class StallCheck implements Runnable {
        /** Each check reads the environment of all processes. */
        private static final Duration INTERVAL = Duration.ofMillis(100);

        private final SignedProcesses processes;
        private final String name;
        private final Optional<WalArchive.Patience> patience;
        private final StallTimer timer = new StallTimer();
        private Duration checkedAt = Duration.ZERO;
        private boolean killed;

        StallCheck(SignedProcesses processes, String name, Optional<WalArchive.Patience> patience) {
            this.processes = processes;
            this.name = name;
            this.patience = patience;
        }

        @Override
        public void run() {
            if (patience.isEmpty() || timer.age().minus(checkedAt).compareTo(INTERVAL) < 0) {
                return;
            }
            Duration stalled =
                    timer.stalledFor(processes.alive().stream().map(ServerProcess::pid).toList());
            checkedAt = timer.age();
            if (killed
                    || patience.get()
                            .givesUp(name, new ArchiveWait.Request(0, stalled, checkedAt))) {
                killed = true;
                processes.alive().forEach(ServerProcess::kill);
            }
        }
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
