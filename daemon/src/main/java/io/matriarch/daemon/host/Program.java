package io.matriarch.daemon.host;

import io.matriarch.postgres.os.Commands;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A program to run on the host. Its messages are in English.
 *
 * @param limit after which the program is killed
 */
record Program(List<String> words, Map<String, String> environment, String input, Duration limit) {
    /** The caller has a limit of its own. This one only ends a forgotten program. */
    private static final Duration LONGEST = Duration.ofDays(7);

    private static final int KILLED = 137;

    record Result(int code, String output, String errors) {
        boolean ok() {
            return code == 0;
        }
    }

    static Program of(String... words) {
        return new Program(List.of(words), Map.of(), "", LONGEST);
    }

    /** Whether a program with this name or path exists. */
    static boolean exists(String name) {
        return Commands.missing(name).isEmpty();
    }

    /**
     * @param binDir empty text for the PATH
     */
    static String in(String binDir, String name) {
        return binDir.isEmpty() ? name : binDir + "/" + name;
    }

    Program with(List<String> more) {
        return new Program(
                Stream.concat(words.stream(), more.stream()).toList(), environment, input, limit);
    }

    /** Runs this program through another one, such as {@code nice}. */
    Program through(String... prefix) {
        return new Program(List.of(prefix), environment, input, limit).with(words);
    }

    /**
     * @param user empty text for root, as in a systemd unit
     */
    Program as(String user) {
        return user.isEmpty() ? this : through("runuser", "-u", user, "--");
    }

    Program reading(String text, Map<String, String> variables) {
        return new Program(words, variables, text, limit);
    }

    Program within(Duration shorter) {
        return new Program(words, environment, input, shorter);
    }

    /**
     * The output goes to files, because a process that the program leaves behind would hold a pipe.
     */
    Result run() throws IOException {
        try (Scratch scratch = Scratch.create()) {
            Path output = scratch.directory().resolve("output");
            Path errors = scratch.directory().resolve("errors");
            ProcessBuilder builder =
                    new ProcessBuilder(words)
                            .redirectInput(scratch.write("input", input).toFile())
                            .redirectOutput(output.toFile())
                            .redirectError(errors.toFile());
            builder.environment().put("LC_ALL", "C");
            builder.environment().putAll(environment);
            Process process = builder.start();
            if (process.waitFor(limit)) {
                return new Result(
                        process.exitValue(), TextFiles.read(output), TextFiles.read(errors));
            }
            // A process that waits for a hung mount does not exit, so it is not awaited.
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
            return new Result(
                    KILLED,
                    "",
                    TextFiles.read(errors) + "no result within %d s".formatted(limit.toSeconds()));
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    /** Returns the output without the last newline, and fails if the program does. */
    String output() throws IOException {
        Result result = run();
        if (!result.ok()) {
            throw new IOException(
                    result.errors().isBlank()
                            ? "%s has exited with code %d"
                                    .formatted(String.join(" ", words), result.code())
                            : result.errors().strip());
        }
        return result.output().strip();
    }

    static void sleep(Duration time) throws IOException {
        try {
            Thread.sleep(time);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private static IOException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new IOException("the agent was interrupted", cause);
    }
}
