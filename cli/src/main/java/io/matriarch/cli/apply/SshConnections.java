package io.matriarch.cli.apply;

import io.matriarch.cli.client.Surroundings;
import io.matriarch.cli.generate.ClusterSpec;
import io.matriarch.cli.generate.SshOptions;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.engine.codec.FileErrors;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs a script as root through the system's {@code ssh}, on one connection for each host. A
 * firewall or sshd can limit the rate of new connections.
 */
final class SshConnections implements AutoCloseable {
    /** The operator's options come first, and so win. */
    private static final List<String> DEFAULTS =
            List.of(
                    "BatchMode=yes",
                    "ConnectTimeout=10",
                    "ServerAliveInterval=10",
                    "RemoteCommand=none",
                    "ClearAllForwardings=yes");

    private static final String ROOT_SHELL =
            "sh -c '[ $(id -u) = 0 ] && exec sh || exec sudo -n sh'";

    /** The connection has failed before the login, so the script has not run. */
    private static final Pattern NOT_CONNECTED =
            Pattern.compile(
                    "ssh: connect to host|_exchange_identification|banner exchange|Connection (closed|reset) by \\S+ port");

    private static final int SSH_FAILED = 255;
    private static final Duration LOCAL_TIMEOUT = Duration.ofSeconds(10);

    /** For a host that has not been reached yet, and so is probably down. */
    private static final Duration FIRST_RETRIES = Duration.ofSeconds(3);

    /** Longer than the 30 s in which ufw counts connections. */
    private static final Duration LATER_RETRIES = Duration.ofSeconds(70);

    private record Result(int code, String output) {}

    private final List<String> options;
    private final Surroundings.Nap nap;
    private final Path sockets;
    private final Map<String, List<String>> sharing = new ConcurrentHashMap<>();
    private final Set<String> reached = ConcurrentHashMap.newKeySet();

    /** With these options, followed by those of the section {@code ssh}. */
    static SshConnections of(ClusterSpec cluster, List<String> options, Surroundings.Nap nap) {
        Stream<String> ofFile =
                cluster.section(SshOptions.class).stream().flatMap(it -> it.arguments().stream());
        return new SshConnections(Stream.concat(options.stream(), ofFile).toList(), nap);
    }

    SshConnections(List<String> options, Surroundings.Nap nap) {
        this.options = Stream.concat(options.stream(), DEFAULTS.stream()).toList();
        this.nap = nap;
        try {
            this.sockets = Files.createTempDirectory("matriarch");
        } catch (IOException e) {
            throw new CtlError(
                    "Could not create a temporary directory: " + FileErrors.reason(e), e);
        }
    }

    /**
     * @return the output of the script, and of ssh
     * @throws CompletionException after the timeout
     */
    String run(String host, String script, Duration timeout)
            throws IOException, InterruptedException {
        if (!sharing.containsKey(host)) {
            sharing.put(host, sharingOptions(host));
        }
        List<String> command = command("-T", sharing.get(host), host, ROOT_SHELL);
        long giveUpAt =
                System.nanoTime()
                        + (reached.contains(host) ? LATER_RETRIES : FIRST_RETRIES).toNanos();
        for (Duration pause = Duration.ofSeconds(1); ; pause = pause.multipliedBy(2)) {
            Result result = execute(command, script, timeout);
            if (result.code() != SSH_FAILED || !NOT_CONNECTED.matcher(result.output()).find()) {
                reached.add(host);
                return result.output();
            }
            if (System.nanoTime() + pause.toNanos() - giveUpAt > 0) {
                return result.output();
            }
            nap.take(pause);
        }
    }

    /** Starts a root shell on a host that has been reached. The caller writes its script. */
    Process shell(String host) throws IOException {
        return new ProcessBuilder(command("-T", sharing.get(host), host, ROOT_SHELL))
                .redirectErrorStream(true)
                .start();
    }

    /**
     * A shared connection of the operator stays in use, because it can have needed a second factor.
     */
    private List<String> sharingOptions(String host) throws IOException {
        String config = execute(command("-G", List.of(), host), "", LOCAL_TIMEOUT).output();
        return config.lines().anyMatch(line -> line.startsWith("controlpath "))
                ? List.of()
                : List.of(
                        "ControlMaster=auto",
                        "ControlPath=" + sockets.resolve("%C"),
                        "ControlPersist=120");
    }

    private List<String> command(String mode, List<String> more, String... operands) {
        List<String> command = new ArrayList<>(List.of("ssh", mode));
        Stream.concat(options.stream(), more.stream())
                .forEach(option -> command.addAll(List.of("-o", option)));
        command.add("--");
        command.addAll(List.of(operands));
        return command;
    }

    private static Result execute(List<String> command, String input, Duration timeout)
            throws IOException {
        Process ssh = new ProcessBuilder(command).redirectErrorStream(true).start();
        try {
            return within(timeout, () -> exchange(ssh, input));
        } finally {
            ssh.destroy();
        }
    }

    /**
     * Sends a script to a {@link #shell}, and leaves its input open.
     *
     * @return the output up to the first line that begins so, or all of it
     * @throws CompletionException after the timeout
     */
    static String readUntil(Process shell, String script, String last, Duration timeout) {
        return within(
                timeout,
                () -> {
                    send(shell, script);
                    StringBuilder output = new StringBuilder();
                    Iterator<String> lines =
                            shell.inputReader(StandardCharsets.UTF_8).lines().iterator();
                    for (String line = ""; !line.startsWith(last) && lines.hasNext(); ) {
                        line = lines.next();
                        output.append(line).append('\n');
                    }
                    return output.toString();
                });
    }

    static void send(Process ssh, String text) {
        try {
            ssh.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
            ssh.getOutputStream().flush();
        } catch (IOException _) {
            // ssh has exited, which its output and its process show.
        }
    }

    private static <T> T within(Duration timeout, Supplier<T> task) {
        return CompletableFuture.supplyAsync(task, it -> new Thread(it, "ssh").start())
                .orTimeout(timeout.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    private static Result exchange(Process ssh, String script) {
        try (OutputStream input = ssh.getOutputStream()) {
            input.write(script.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            // ssh has exited without reading the script. Its output says why.
        }
        String output =
                ssh.inputReader(StandardCharsets.UTF_8).lines().collect(Collectors.joining("\n"));
        return new Result(ssh.onExit().join().exitValue(), output);
    }

    @Override
    public void close() {
        try (Stream<Path> open = Files.list(sockets)) {
            for (Path socket : open.toList()) {
                execute(
                        List.of(
                                "ssh",
                                "-F",
                                "/dev/null",
                                "-S",
                                socket.toString(),
                                "-O",
                                "exit",
                                "host"),
                        "",
                        LOCAL_TIMEOUT);
                Files.deleteIfExists(socket);
            }
            Files.delete(sockets);
        } catch (IOException | CompletionException e) {
            // The run's result stands. An idle connection ends by itself, after ControlPersist.
        }
    }
}
