package io.matriarch.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.daemon.logging.Logs;
import io.matriarch.engine.codec.Json;
import io.matriarch.engine.codec.Product;
import io.matriarch.engine.config.LogConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the daemon as a process and checks its output and exit code. The fatal error comes from a
 * witness whose DCS backend is not on the class path. A witness exits by the same code as a member,
 * but needs no PostgreSQL and may run as root.
 */
class MainProcessTest {
    private static final String WITNESS =
            """
            raft: {self_addr: '127.0.0.1:2222', data_dir: '%s'}
            log: {%s}
            """;

    @TempDir Path directory;

    /** The exit code, and the lines of standard output and standard error together. */
    private record Result(int code, List<String> terminal) {}

    @Test
    void versionNamesPatroniAndKeepsThePositionsOfBothNumbers() throws Exception {
        Result result = run("--version");
        assertThat(result.code()).isZero();
        assertThat(result.terminal())
                .containsExactly(
                        "matriarch %s (compatible with version %s of Patroni)"
                                .formatted(Product.version(), Product.PEER_VERSION));
    }

    @Test
    void fatalErrorIsOneCriticalLineWhenTheLogGoesToStandardError() throws Exception {
        Result result = witness("level: CRITICAL");
        assertThat(result.code()).isEqualTo(1);
        assertThat(result.terminal())
                .singleElement()
                .asString()
                .matches("\\S+ \\S+ CRITICAL: .*raft.*");
    }

    @Test
    void fatalErrorGoesToTheLogFileAndToStandardError() throws Exception {
        Result result = witness("dir: '" + directory + "'");
        assertThat(result.code()).isEqualTo(1);
        assertThat(result.terminal()).singleElement().asString().startsWith("matriarch: ");
        String message = result.terminal().get(0).substring("matriarch: ".length());
        assertThat(directory.resolve("patroni.log"))
                .content()
                .endsWith(" CRITICAL: " + message + "\n")
                .hasLineCount(1);
    }

    @Test
    void fatalErrorFollowsTheJsonFormat() throws Exception {
        Result result = witness("type: json, format: [levelname, levelno, message]");
        assertThat(result.terminal()).singleElement().asString().startsWith("{");
        assertThat(Json.object(result.terminal().get(0)))
                .containsEntry("levelname", "CRITICAL")
                .containsEntry("levelno", 50);
    }

    @Test
    void errorBeforeLoggingIsSetUpIsOnePlainLine() throws Exception {
        Result result = run("witness", directory.resolve("missing.yml").toString());
        assertThat(result.code()).isEqualTo(1);
        assertThat(result.terminal())
                .singleElement()
                .asString()
                .startsWith("matriarch: ")
                .contains("missing.yml");
    }

    @Test
    void unexpectedErrorIsLoggedWithItsStackTrace() {
        Optional<String> logs = Optional.of(directory.toString());
        Main.Running defective =
                () -> {
                    Logs.apply(new LogConfig("INFO", Map.of(), logs, 1_000_000, 1, false));
                    throw new IllegalStateException("a defect");
                };
        try {
            assertThat(Main.guarded(defective)).isEqualTo(1);
        } finally {
            Logs.early();
        }
        Waits.awaitLogFiles();
        assertThat(directory.resolve("patroni.log"))
                .content()
                .contains(" CRITICAL: unexpected error: a defect\n", "\tat ");
    }

    private Result witness(String logSettings) throws IOException, InterruptedException {
        Path file = directory.resolve("witness.yml");
        Files.writeString(file, WITNESS.formatted(directory.resolve("raft"), logSettings));
        return run("witness", file.toString());
    }

    private Result run(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.add(Main.class.getName());
        command.addAll(List.of(arguments));
        Path output = directory.resolve("terminal");
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile());
        builder.environment().clear();
        Process process = builder.start();
        try {
            assertThat(process.waitFor(60, TimeUnit.SECONDS)).as("the process exits").isTrue();
            return new Result(process.exitValue(), Files.readAllLines(output));
        } finally {
            process.destroyForcibly();
        }
    }
}
