package io.matriarch.cli.apply;

import io.matriarch.cli.client.AtOnce;
import io.matriarch.cli.client.Surroundings;
import io.matriarch.cli.generate.ClusterSpec;
import io.matriarch.cli.generate.SshOptions;
import io.matriarch.cli.maintenance.StepFailure;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Runs the system's {@code ssh}, with one connection for each host. A firewall or sshd can limit
 * the rate of new connections.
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

    /** For a host that has not been reached yet, and so is probably down. */
    private static final Duration FIRST_RETRIES = Duration.ofSeconds(3);

    /** Longer than the 30 s in which ufw counts connections. */
    private static final Duration LATER_RETRIES = Duration.ofSeconds(70);

    private static final Duration RELEASE = Duration.ofSeconds(5);

    private final List<String> options;
    private final Surroundings.Nap nap;
    private final Map<String, Object> turns = new ConcurrentHashMap<>();
    private final Map<String, HostConnection> connections = new ConcurrentHashMap<>();

    /** With these options, followed by those of the section {@code ssh}. */
    static SshConnections of(ClusterSpec cluster, List<String> options, Surroundings.Nap nap) {
        Stream<String> ofFile =
                cluster.section(SshOptions.class).stream().flatMap(it -> it.arguments().stream());
        return new SshConnections(Stream.concat(options.stream(), ofFile).toList(), nap);
    }

    SshConnections(List<String> options, Surroundings.Nap nap) {
        this.options = Stream.concat(options.stream(), DEFAULTS.stream()).toList();
        this.nap = nap;
    }

    /**
     * The connection to the host's agent. One that was lost is replaced.
     *
     * @throws StepFailure if the agent could not be started
     */
    HostConnection to(String host, Duration timeout) {
        synchronized (turns.computeIfAbsent(host, _ -> new Object())) {
            HostConnection known = connections.get(host);
            if (known == null || !known.isOpen()) {
                connections.put(
                        host,
                        connect(host, timeout, known == null ? FIRST_RETRIES : LATER_RETRIES));
            }
            return connections.get(host);
        }
    }

    private HostConnection connect(String host, Duration timeout, Duration retries) {
        long giveUpAt = System.nanoTime() + retries.toNanos();
        for (Duration pause = Duration.ofSeconds(1); ; pause = pause.multipliedBy(2)) {
            HostConnection connection = new HostConnection(host, shell(host));
            try {
                connection.awaitAgent(timeout);
                return connection;
            } catch (StepFailure e) {
                connection.close(Duration.ZERO);
                if (!connection.hasFailedBeforeLogin()
                        || System.nanoTime() + pause.toNanos() - giveUpAt > 0) {
                    throw e;
                }
            }
            try {
                nap.take(pause);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new StepFailure("interrupted while connecting to " + host, e);
            }
        }
    }

    /**
     * Runs a short script as root on a connection of its own, and returns what it and ssh have
     * printed by the timeout.
     */
    String run(String host, String script, Duration timeout) throws InterruptedException {
        Process ssh = shell(host);
        try (OutputStream input = ssh.getOutputStream()) {
            input.write((script + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException _) {
            // ssh has exited, and its output says why.
        }
        if (!ssh.waitFor(timeout)) {
            ssh.toHandle().destroyForcibly();
        }
        try {
            // A shared connection of the operator can keep the pipe open.
            return new String(
                    ssh.getInputStream().readNBytes(ssh.getInputStream().available()),
                    StandardCharsets.UTF_8);
        } catch (IOException e) {
            return ErrorText.of(e);
        }
    }

    /**
     * Starts a root shell on the host. The caller writes its script, so no secret is on a command
     * line.
     */
    private Process shell(String host) {
        List<String> command = new ArrayList<>(List.of("ssh", "-T"));
        options.forEach(option -> command.addAll(List.of("-o", option)));
        command.addAll(List.of("--", host, ROOT_SHELL));
        try {
            return new ProcessBuilder(command).redirectErrorStream(true).start();
        } catch (IOException e) {
            throw new StepFailure(
                    "could not run ssh for %s: %s".formatted(host, ErrorText.of(e)), e);
        }
    }

    @Override
    public void close() {
        AtOnce.each(List.copyOf(connections.values()), connection -> connection.close(RELEASE));
    }
}
