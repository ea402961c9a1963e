package io.matriarch.cli.apply;

import io.matriarch.cli.generate.Scripts;
import io.matriarch.cli.maintenance.StepFailure;
import io.matriarch.cli.terminal.YamlText;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Calls the functions of {@code host.sh} on a host. */
record Ssh(SshConnections connections, Path configDir, Duration timeout) {
    private static final Pattern FACT = Pattern.compile("(?m)^fact (\\w+) (\\S*)$");

    private static final String FINISHED = "fact finished ";

    /** For a function that can take longer, such as a backup. */
    Ssh withTimeout(Duration longer) {
        return new Ssh(connections, configDir, longer);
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
        String script = script(scripts, function, arguments) + " </dev/null\n";
        return facts(host, () -> connections.run(host, script, timeout));
    }

    /** A function that has reported its facts, and runs on until the input of this process ends. */
    record Running(Process process, Map<String, String> facts) {}

    /** Like {@link #call}, but the function gets the rest of the standard input. */
    Running start(String host, String function, List<String> arguments) {
        Process shell;
        try {
            shell = connections.shell(host);
        } catch (IOException e) {
            throw failure(host, ErrorText.of(e), e);
        }
        String script = script(List.of(), function, arguments) + "\n";
        try {
            return new Running(
                    shell,
                    facts(host, () -> SshConnections.readUntil(shell, script, FINISHED, timeout)));
        } catch (StepFailure e) {
            shell.destroy();
            throw e;
        }
    }

    private interface Output {
        String read() throws IOException, InterruptedException;
    }

    private Map<String, String> facts(String host, Output source) {
        String output;
        try {
            output = source.read();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StepFailure("interrupted while connecting to " + host, e);
        } catch (IOException | CompletionException e) {
            String reason =
                    e.getCause() instanceof TimeoutException
                            ? "no result after " + timeout.toSeconds() + " s"
                            : ErrorText.of(e);
            throw failure(host, reason, e);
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

    private static StepFailure failure(String host, String reason, Exception cause) {
        return new StepFailure("could not run ssh for %s: %s".formatted(host, reason), cause);
    }

    /** In braces, so that a call that arrives in part does not run. */
    private String script(List<String> scripts, String function, List<String> arguments) {
        return Stream.concat(Stream.of("host.sh"), scripts.stream())
                        .map(name -> Scripts.read(Ssh.class, name))
                        .collect(Collectors.joining())
                + Scripts.putFile()
                + Stream.concat(Stream.of(configDir.toString(), function), arguments.stream())
                        .map(word -> "'" + word.replace("'", "'\\''") + "'")
                        .collect(Collectors.joining(" ", "{ main ", "; exit; }"));
    }

    private static String reason(String output, String host) {
        if (output.contains("Host key verification failed")) {
            String state = output.contains("HAS CHANGED") ? "has changed" : "is unknown";
            return "its SSH host key %s; run \"ssh %s\" to check the key".formatted(state, host);
        }
        String text = output.isBlank() ? "ssh ended without a result" : YamlText.oneLine(output);
        return output.contains("sudo:")
                ? text + "; log in as root, or allow sudo without a password or a terminal"
                : output.contains("Permission denied (")
                        ? text
                                + "; check your SSH key, or name the user in cluster.yml, as \"ssh: {user: deploy}\""
                        : text;
    }
}
