package io.matriarch.postgres.server;

import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.os.ProcFs;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs {@code matriarch-relay}, which keeps a log reader that hangs from blocking PostgreSQL and
 * the callbacks; see {@code relay.c}. A distribution that was built without a C compiler lacks it.
 */
public final class LogRelay {
    private static final Logger LOG = LoggerFactory.getLogger(LogRelay.class);
    private static final String PROGRAM = "matriarch-relay";
    private static final Path STANDARD_ERROR = Path.of("/proc/self/fd/2");
    private static final Duration LIMIT = Duration.ofSeconds(5);

    private LogRelay() {}

    /** Sends the standard error of the command to PostgreSQL's log. */
    public static void redirect(ProcessBuilder builder, LocalPostgresSetup setup) {
        builder.redirectError(setup.serverOutput());
        // A file has no reader to wait for, and the daemon reads errors from it.
        if (isStream(setup.serverLog().orElse(STANDARD_ERROR))) {
            program(setup).ifPresent(relay -> builder.command().add(0, relay));
        }
    }

    /** Limits each write of a server that logs directly to journald, as in earlier releases. */
    public static void protectRunning(Installation installation, ServerProcess postmaster) {
        Optional<String> relay = program(installation.setup());
        if (relay.isEmpty() || !target(postmaster.pid(), 2).startsWith("socket:")) {
            return;
        }
        try {
            List<String> words = List.of(relay.get(), "--running", Long.toString(postmaster.pid()));
            Commands.Result result = installation.commands().run(words, Map.of(), LIMIT);
            if (!result.ok()) {
                LOG.info(
                        "could not set a timeout on the log output of the running PostgreSQL: {}; until its next restart, a hung journald can block it",
                        result.lastLine());
            }
        } catch (IOException e) {
            LOG.info("could not run {}: {}", PROGRAM, ErrorText.of(e));
        }
    }

    /** The PID of the relay that reads the output of this server. Searches all processes. */
    public static Optional<Long> of(ServerProcess postmaster) {
        String pipe = target(postmaster.pid(), 2);
        if (!pipe.startsWith("pipe:")) {
            return Optional.empty();
        }
        return ProcFs.all().stream()
                .filter(pid -> ProcFs.executable(pid).filter(PROGRAM::equals).isPresent())
                .filter(pid -> target(pid, 0).equals(pipe))
                .findFirst();
    }

    private static String target(long pid, int descriptor) {
        try {
            return Files.readSymbolicLink(ProcFs.of(pid, "fd/" + descriptor)).toString();
        } catch (IOException e) {
            return ""; // The process has exited, or /proc hides it.
        }
    }

    private static boolean isStream(Path destination) {
        return Files.exists(destination) && !Files.isRegularFile(destination);
    }

    private static Optional<String> program(LocalPostgresSetup setup) {
        return setup.guardian()
                .map(guardian -> guardian.resolveSibling(PROGRAM))
                .filter(Files::isExecutable)
                .map(Path::toString);
    }
}
