package io.matriarch.cli.apply;

import io.matriarch.cli.maintenance.StepFailure;
import io.matriarch.cli.terminal.YamlText;
import io.matriarch.engine.host.HostProtocol;
import io.matriarch.engine.host.HostProtocol.Call;
import io.matriarch.engine.host.HostProtocol.Response;
import io.matriarch.engine.host.HostRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One {@code ssh} process, at whose other end the host agent runs as root. */
final class HostConnection {
    private static final String NOT_INSTALLED = "the package matriarch is not installed";

    /** In braces, so that the shell reads all of it before the agent reads from the same input. */
    private static final String START =
            """
            { trap '' HUP; umask 077; cd /
              export PATH="$PATH:/usr/local/bin:/usr/sbin:/sbin" LC_ALL=C.UTF-8
              command -v matriarch >/dev/null || { echo '%s'; exit; }
              matriarch host-agent --protocol %s
              [ $? != %d ] || echo "other release: $(matriarch --version)"
              exit; }
            """
                    .formatted(NOT_INSTALLED, HostProtocol.VERSION, HostProtocol.OTHER_VERSION);

    private static final Pattern OTHER_RELEASE = Pattern.compile("other release: (\\S* ?\\S*)");

    /** The connection has failed before the login. */
    private static final Pattern NOT_CONNECTED =
            Pattern.compile(
                    "ssh: connect to host|_exchange_identification|banner exchange|Connection (closed|reset) by \\S+ port");

    private static final int KEPT_OUTPUT = 10_000;

    private final String host;
    private final Process ssh;
    private final AtomicLong calls = new AtomicLong();
    private final Map<Long, CompletableFuture<Response>> responses = new ConcurrentHashMap<>();

    /** What ssh, sudo and the login scripts have printed. It is complete when ssh has exited. */
    private final CompletableFuture<String> otherOutput = new CompletableFuture<>();

    /**
     * @param ssh runs a root shell, and has one stream for its output and its errors
     */
    HostConnection(String host, Process ssh) {
        this.host = host;
        this.ssh = ssh;
        Thread.ofPlatform().daemon().name("ssh").start(this::read);
        Thread.ofVirtual().start(this::keepAlive);
        send(START);
    }

    private CompletableFuture<Response> response(long number) {
        return responses.computeIfAbsent(number, _ -> new CompletableFuture<>());
    }

    private void read() {
        StringBuilder other = new StringBuilder();
        try {
            for (String line :
                    (Iterable<String>) ssh.inputReader(StandardCharsets.UTF_8).lines()::iterator) {
                Optional<Response> response = Response.parse(line);
                response.ifPresent(it -> response(it.number()).complete(it));
                if (response.isEmpty() && !line.isBlank()) {
                    other.append(line)
                            .append('\n')
                            .delete(0, Math.max(0, other.length() - KEPT_OUTPUT));
                }
            }
        } catch (UncheckedIOException | IllegalArgumentException e) {
            other.append("could not read the agent's response: ")
                    .append(e.getClass().getSimpleName());
            ssh.destroy();
        }
        otherOutput.complete(other.toString());
    }

    private void keepAlive() {
        try {
            while (!ssh.waitFor(HostProtocol.SILENCE.dividedBy(6))) {
                send("\n");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void send(String text) {
        try {
            ssh.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
            ssh.getOutputStream().flush();
        } catch (IOException _) {
            // ssh has exited, and its output says why.
        }
    }

    boolean isOpen() {
        return !otherOutput.isDone();
    }

    /** Whether another attempt can succeed. */
    boolean hasFailedBeforeLogin() {
        return NOT_CONNECTED.matcher(otherOutput.getNow("")).find();
    }

    /**
     * @throws StepFailure unless the agent has started
     */
    void awaitAgent(Duration timeout) {
        await(0, timeout);
    }

    Map<String, String> call(
            String cluster, Path configDir, HostRequest request, Duration timeout) {
        long number = calls.incrementAndGet();
        // A large request blocks while the host reads nothing, which must not outlast the timeout.
        Thread.ofVirtual()
                .start(() -> send(new Call(number, cluster, configDir.toString(), request).line()));
        Response response = await(number, timeout);
        if (response.error().isPresent()) {
            throw new StepFailure(host + ": " + YamlText.oneLine(response.error().get()));
        }
        return response.facts();
    }

    private Response await(long number, Duration timeout) {
        CompletableFuture<Response> response = response(number);
        try {
            CompletableFuture.anyOf(response, otherOutput)
                    .get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StepFailure("interrupted while waiting for " + host, e);
        } catch (ExecutionException | TimeoutException e) {
            throw new StepFailure(
                    "%s: no result after %d s".formatted(host, timeout.toSeconds()), e);
        }
        responses.remove(number);
        if (!response.isDone()) {
            throw new StepFailure(host + ": " + reason(otherOutput.join(), host));
        }
        return response.join();
    }

    /** Why ssh has ended, and the remedy. */
    static String reason(String output, String host) {
        Matcher release = OTHER_RELEASE.matcher(output);
        if (release.find()) {
            return "it has another release (%s); install the same release on all hosts and here"
                    .formatted(release.group(1));
        }
        if (output.contains("Host key verification failed")) {
            String state = output.contains("HAS CHANGED") ? "has changed" : "is unknown";
            return "its SSH host key %s; run \"ssh %s\" to check the key".formatted(state, host);
        }
        String text = output.isBlank() ? "ssh ended without a result" : YamlText.oneLine(output);
        if (output.contains("sudo:")) {
            return text + "; log in as root, or allow sudo without a password or a terminal";
        }
        return output.contains("Permission denied (")
                ? text
                        + "; check your SSH key, or name the user in cluster.yml, as \"ssh: {user: deploy}\""
                : text;
    }

    /** Ends the agent's input, and gives it a moment to release its lock. */
    void close(Duration patience) {
        try {
            Thread.ofVirtual().start(this::endInput);
            ssh.waitFor(patience);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            ssh.toHandle().destroy();
        }
    }

    private synchronized void endInput() {
        try {
            ssh.getOutputStream().close();
        } catch (IOException _) {
            // ssh has exited already.
        }
    }
}
