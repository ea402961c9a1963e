package io.matriarch.container;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A started program. Its standard output and standard error are appended to one file. */
final class Command implements AutoCloseable {
    private static final int TIMEOUT_MINUTES = 15;

    private final List<String> words;
    private final Path log;
    private final Process process;

    record Result(int code, String output) {
        /** Returns the output, and fails the test if the exit code is not 0. */
        String checked() {
            assertThat(code).as("exit code; the output is:%n%s", output).isZero();
            return output;
        }
    }

    Command(List<String> words, Path log) throws IOException {
        this.words = words;
        this.log = log;
        this.process =
                new ProcessBuilder(words)
                        .redirectInput(new File("/dev/null"))
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                        .start();
    }

    static Result run(List<String> words) throws IOException, InterruptedException {
        Path log = Files.createTempFile("command", ".log");
        try (Command command = new Command(words, log)) {
            return command.await();
        } finally {
            Files.delete(log);
        }
    }

    static Result run(String... words) throws IOException, InterruptedException {
        return run(List.of(words));
    }

    /** Runs a clean-up command to its end, even if the test was interrupted. */
    static void cleanUp(List<String> words) throws IOException {
        Process process = new ProcessBuilder(words).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        new Result(process.onExit().join().exitValue(), output).checked();
    }

    long pid() {
        return process.pid();
    }

    boolean isRunning() {
        return process.isAlive();
    }

    Result await() throws IOException, InterruptedException {
        if (!process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES)) {
            throw new IOException("timed out: " + words + "\n" + Files.readString(log));
        }
        return new Result(process.exitValue(), Files.readString(log).strip());
    }

    /** Kills the program and its children, if it is still running. */
    @Override
    public void close() {
        if (process.isAlive()) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().onExit().join();
        }
    }
}
