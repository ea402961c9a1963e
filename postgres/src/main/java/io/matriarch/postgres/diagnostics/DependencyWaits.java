package io.matriarch.postgres.diagnostics;

import io.matriarch.engine.port.Fault;
import io.matriarch.postgres.os.ProcFs;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.server.LogRelay;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds processes of PostgreSQL that wait for something outside the server. It sends no query,
 * because such a server may not respond. It finds nothing if the kernel hides {@code wchan}.
 */
final class DependencyWaits {
    /** PostgreSQL waits in these kernel functions for clients, latches and its own locks. */
    private static final Pattern OWN_WAIT = Pattern.compile("0|.*(epoll|ep_poll|futex).*");

    /** What a process waits for. */
    enum Dependency {
        STDERR(Fault.Kind.BLOCKED_LOG_WRITE, 2, "journald to read standard error"),
        SYSLOG(Fault.Kind.BLOCKED_LOG_WRITE, 2, "syslog"),
        LOG_PIPE(Fault.Kind.BLOCKED_LOG_WRITE, 2, "the logging collector or another log reader"),
        RELAYED_LOG(Fault.Kind.STALLED_LOG, 5, "journald or another reader of standard error"),
        AUTHENTICATION(Fault.Kind.BLOCKED_LOGIN, 2, "its authentication method"),
        PASSPHRASE(Fault.Kind.HANGING_COMMAND, 5, "ssl_passphrase_command"),
        RECOVERY_END(Fault.Kind.HANGING_RECOVERY_END, 5, "recovery_end_command"),
        CLEANUP(Fault.Kind.HANGING_COMMAND, 60, "archive_cleanup_command");

        private final Fault.Kind kind;
        private final Duration tolerated;
        private final String text;

        Dependency(Fault.Kind kind, int toleratedSeconds, String text) {
            this.kind = kind;
            this.tolerated = Duration.ofSeconds(toleratedSeconds);
            this.text = text;
        }
    }

    /**
     * @param command the child process that it waits for; a new one is a new wait
     * @param written how much it has written; a process that gets its lines out is not blocked
     */
    private record Wait(long pid, Dependency dependency, Optional<Long> command, long written) {}

    private Map<Wait, Long> since = Map.of();
    private Optional<ServerProcess> server = Optional.empty();
    private Optional<Long> relay = Optional.empty();

    /** The waits that every call has seen for longer than they are tolerated. */
    List<Fault> run(Optional<ServerProcess> postmaster, long now) {
        if (!postmaster.equals(server)) {
            relay = postmaster.flatMap(LogRelay::of);
            server = postmaster;
        }
        Map<Wait, Long> next = new HashMap<>();
        Stream.concat(
                        postmaster.stream().flatMap(DependencyWaits::find),
                        relay.flatMap(DependencyWaits::waitOfRelay).stream())
                .forEach(wait -> next.put(wait, since.getOrDefault(wait, now)));
        since = next;
        List<Fault> faults = new ArrayList<>();
        for (Dependency dependency : Dependency.values()) {
            List<Wait> waits =
                    next.keySet().stream()
                            .filter(wait -> wait.dependency() == dependency)
                            .filter(wait -> now - next.get(wait) >= dependency.tolerated.toNanos())
                            .toList();
            if (!waits.isEmpty()) {
                faults.add(Fault.of(dependency.kind, evidence(waits)));
            }
        }
        return faults;
    }

    /** Omits the command line, which can contain a secret. */
    private static String evidence(List<Wait> waits) {
        Wait first = waits.get(0);
        return "process %d (%s) waits for %s%s%s"
                .formatted(
                        first.pid(),
                        ProcFs.executable(first.pid()).orElse("postgres"),
                        first.dependency().text,
                        first.command().map(pid -> " (process " + pid + ")").orElse(""),
                        waits.size() > 1 ? "; processes that wait for it: " + waits.size() : "");
    }

    private static Stream<Wait> find(ServerProcess postmaster) {
        return Stream.concat(
                        Stream.of(postmaster.pid()), ProcFs.children(postmaster.pid()).stream())
                .flatMap(pid -> waitOf(pid, pid == postmaster.pid()).stream());
    }

    private static Optional<Wait> waitOfRelay(long pid) {
        return read(pid, "wchan")
                .filter(function -> !OWN_WAIT.matcher(function.strip()).matches())
                .map(
                        any ->
                                new Wait(
                                        pid,
                                        Dependency.RELAYED_LOG,
                                        Optional.empty(),
                                        ProcFs.bytesWritten(pid)));
    }

    private static Optional<Wait> waitOf(long pid, boolean postmaster) {
        String function = read(pid, "wchan").orElse("0").strip();
        if (OWN_WAIT.matcher(function).matches() || postmaster && function.contains("select")) {
            return Optional.empty();
        }
        Optional<Long> command =
                ProcFs.children(pid).stream()
                        .filter(child -> !postmaster || runsOtherProgram(child, pid))
                        .findFirst();
        return classify(postmaster, ProcFs.title(pid), function, command.isPresent())
                .filter(
                        dependency ->
                                dependency != Dependency.RECOVERY_END || hasEndedRecovery(pid))
                .map(dependency -> new Wait(pid, dependency, command, ProcFs.bytesWritten(pid)));
    }

    /** Until PostgreSQL removes the signal file, the startup process runs restore_command. */
    private static boolean hasEndedRecovery(long startup) {
        return Stream.of("cwd/standby.signal", "cwd/recovery.signal")
                .allMatch(file -> Files.notExists(ProcFs.of(startup, file)));
    }

    private static boolean runsOtherProgram(long child, long parent) {
        Optional<String> program = ProcFs.executable(child);
        return program.isPresent() && !program.equals(ProcFs.executable(parent));
    }

    private static Optional<String> read(long pid, String file) {
        return ProcFs.optionalText(ProcFs.of(pid, file));
    }

    /**
     * @param function the kernel function in which the process sleeps
     */
    static Optional<Dependency> classify(
            boolean postmaster, String title, String function, boolean runsCommand) {
        if (!postmaster && !title.startsWith("postgres: ")) {
            return Optional.empty();
        }
        // The sockets of clients never block, so a blocked send is one to the log.
        if (function.startsWith("sock_alloc_send_pskb")) {
            return Optional.of(Dependency.STDERR);
        }
        if (function.startsWith("unix_wait_for_peer")) {
            return Optional.of(Dependency.SYSLOG);
        }
        // COPY TO PROGRAM also writes to a pipe.
        if (function.contains("pipe_write") && !runsCommand) {
            return Optional.of(Dependency.LOG_PIPE);
        }
        if (title.endsWith(" authentication")) {
            return Optional.of(Dependency.AUTHENTICATION);
        }
        if (runsCommand && postmaster) {
            return Optional.of(Dependency.PASSPHRASE);
        }
        if (runsCommand && title.contains(": startup")) {
            return Optional.of(Dependency.RECOVERY_END);
        }
        return Optional.of(Dependency.CLEANUP)
                .filter(any -> runsCommand && title.contains(": checkpointer"));
    }
}
