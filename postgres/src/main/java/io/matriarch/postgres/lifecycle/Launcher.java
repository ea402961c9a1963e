package io.matriarch.postgres.lifecycle;

import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.LogRelay;
import io.matriarch.postgres.server.MemberFiles;
import io.matriarch.postgres.server.PostmasterTracker;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the postmaster so that it outlives the daemon: in a session of its own, adopted by init,
 * and with none of its streams connected to the JVM.
 *
 * <p>A fence must end also a start that hangs at any of its steps. So what is to become the server
 * tells its pid first and then waits for one word, which is not given after a fence has begun.
 */
public final class Launcher {
    private static final Logger log = LoggerFactory.getLogger(Launcher.class);

    /**
     * The shell passes its words on unchanged and tells the pid. It stays until the word was given,
     * because the JDK closes the pipe when it ends. If the daemon ends before, there is nothing to
     * read, and nothing is started.
     */
    private static final String SCRIPT =
            "umask 077; exec 3<&0; { read -r go <&3 && exec setsid \"$@\" 3<&- </dev/null >&2; } &"
                    + " echo $!; read -r go";

    /** A line for each of the two that wait: it does not matter who reads which part. */
    private static final byte[] GO = "go\ngo\n".getBytes(StandardCharsets.US_ASCII);

    /** The shell takes a few milliseconds, of which a failover should not wait for many. */
    private static final Duration LOOK = Duration.ofMillis(1);

    private final Supplier<Installation> installation;
    private final PostmasterTracker tracker;
    private final MemberFiles memberFiles;

    public Launcher(
            Supplier<Installation> installation,
            PostmasterTracker tracker,
            MemberFiles memberFiles) {
        this.installation = installation;
        this.tracker = tracker;
        this.memberFiles = memberFiles;
    }

    /**
     * Starts it unless the action is cancelled, which also ends the wait for a shell that hangs. A
     * fence that cancels first and then calls {@link #settle()} therefore sees every server that
     * was started.
     */
    Optional<ServerProcess> launch(List<String> words, Cancellation cancellation)
            throws IOException {
        Process shell = shell(words);
        try (OutputStream word = shell.getOutputStream();
                BufferedReader output =
                        new BufferedReader(
                                new InputStreamReader(
                                        shell.getInputStream(), StandardCharsets.US_ASCII))) {
            Optional<String> pid = pid(shell, output, cancellation);
            if (pid.isEmpty()) {
                shell.destroyForcibly();
                return Optional.empty();
            }
            Optional<ServerProcess> process = ServerProcess.of(Long.parseLong(pid.get().trim()));
            if (process.isEmpty() || !permit(process.get(), word, cancellation)) {
                return Optional.empty();
            }
            log.info("postmaster pid={}", process.get().pid());
            return process;
        }
    }

    /** Held for a moment only: nothing in it waits for a disk or another process. */
    private synchronized boolean permit(
            ServerProcess process, OutputStream word, Cancellation cancellation)
            throws IOException {
        if (cancellation.cancelled()) {
            return false;
        }
        tracker.launched(process);
        word.write(GO);
        word.flush();
        return true;
    }

    /**
     * After this every start whose action was cancelled before has either become a server that the
     * tracker knows, or never will.
     */
    synchronized void settle() {
        // Whoever gave the word has left the lock.
    }

    private Process shell(List<String> words) throws IOException {
        List<String> all = new ArrayList<>(List.of("/bin/sh", "-c", SCRIPT, "sh"));
        all.addAll(words);
        Map<String, String> environment = new HashMap<>(tracker.staleOwner());
        environment.putAll(Commands.forPostmaster());
        environment.putAll(memberFiles.passwords().serverEnvironment());
        ProcessBuilder builder = installation.get().commands().builder(all, environment);
        LogRelay.redirect(builder, installation.get().setup());
        return builder.start();
    }

    /** Empty if the action was cancelled. */
    private static Optional<String> pid(
            Process shell, BufferedReader output, Cancellation cancellation) throws IOException {
        while (!output.ready() && shell.isAlive()) {
            if (!cancellation.pause(LOOK)) {
                return Optional.empty();
            }
        }
        String line = output.readLine();
        if (line == null) {
            throw new IOException(
                    "the shell that launches PostgreSQL exited without reporting a PID");
        }
        return Optional.of(line);
    }
}
