package io.matriarch.cli.apply;

import io.matriarch.cli.maintenance.StepFailure;
import io.matriarch.cli.terminal.YamlText;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Calls the functions of {@code host.sh} through the system's {@code ssh}. */
record Ssh(List<String> options, Path configDir, Duration timeout) {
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
    private static final Pattern FACT = Pattern.compile("(?m)^fact (\\w+) (\\S*)$");

    /** For a function that can take longer, such as a backup. */
    Ssh withTimeout(Duration longer) {
        return new Ssh(options, configDir, longer);
    }

    /**
     * @return the facts that the function has reported
     * @throws StepFailure unless the function has succeeded
     */
    Map<String, String> call(String host, String function, List<String> arguments) {
        return call(host, List.of(), function, arguments);
    }

    /**
     * @param scripts resources with more functions, which are read after {@code host.sh}
     */
    Map<String, String> call(
            String host, List<String> scripts, String function, List<String> arguments) {
        String output;
        try {
            output = run(host, script(scripts, function, arguments));
        } catch (IOException | CompletionException e) {
            String reason =
                    e.getCause() instanceof TimeoutException
                            ? "no result after " + timeout.toSeconds() + " s"
                            : ErrorText.of(e);
            throw new StepFailure("could not run ssh for %s: %s".formatted(host, reason), e);
        }
        Map<String, String> facts = new HashMap<>();
        for (MatchResult fact : FACT.matcher(output).results().toList()) {
            byte[] value = Base64.getDecoder().decode(fact.group(2));
            facts.merge(
                    fact.group(1),
                    new String(value, StandardCharsets.UTF_8).strip(),
                    (first, second) -> first + "\n" + second);
        }
        if (!facts.containsKey("finished")) {
            throw new StepFailure(host + ": " + reason(FACT.matcher(output).replaceAll(""), host));
        }
        return facts;
    }

    /** In braces, so that a call that arrives in part does not run. */
    private String script(List<String> scripts, String function, List<String> arguments)
            throws IOException {
        StringBuilder text = new StringBuilder();
        for (String name : Stream.concat(Stream.of("host.sh"), scripts.stream()).toList()) {
            try (InputStream functions = Ssh.class.getResourceAsStream(name)) {
                text.append(new String(functions.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return text
                + Stream.concat(Stream.of(configDir.toString(), function), arguments.stream())
                        .map(word -> "'" + word.replace("'", "'\\''") + "'")
                        .collect(Collectors.joining(" ", "{ main ", "; exit; } </dev/null\n"));
    }

    private String run(String host, String script) throws IOException {
        List<String> command = new ArrayList<>(List.of("ssh", "-T"));
        Stream.concat(options.stream(), DEFAULTS.stream())
                .forEach(option -> command.addAll(List.of("-o", option)));
        command.addAll(List.of("--", host, ROOT_SHELL));
        Process ssh = new ProcessBuilder(command).redirectErrorStream(true).start();
        try {
            return CompletableFuture.supplyAsync(
                            () -> exchange(ssh, script), task -> new Thread(task, "ssh").start())
                    .orTimeout(timeout.toSeconds(), TimeUnit.SECONDS)
                    .join();
        } finally {
            ssh.destroy();
        }
    }

    private static String exchange(Process ssh, String script) {
        try (OutputStream input = ssh.getOutputStream()) {
            input.write(script.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            // ssh has exited without reading the script. Its output says why.
        }
        return ssh.inputReader(StandardCharsets.UTF_8).lines().collect(Collectors.joining("\n"));
    }

    private static String reason(String output, String host) {
        if (output.contains("Host key verification failed")) {
            String state = output.contains("HAS CHANGED") ? "has changed" : "is unknown";
            return "its SSH host key %s; run \"ssh %s\" to check the key".formatted(state, host);
        }
        String text = output.isBlank() ? "ssh ended without a result" : YamlText.oneLine(output);
        return output.contains("sudo:")
                ? text + "; log in as root, or allow sudo without a password or a terminal"
                : output.contains("ssh: ")
                        ? text + "; if this host is lost, remove or replace it in cluster.yml"
                        : text;
    }
}
