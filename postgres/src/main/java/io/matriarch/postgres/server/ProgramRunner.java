package io.matriarch.postgres.server;

import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.os.LosslessText;
import io.matriarch.postgres.os.SignedProcesses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the programs of a major upgrade or a restore.
 *
 * @param directory where they run; the daemon's own may be unreadable, or about to be moved
 * @param variable is set to the signature, to find the processes that outlive a killed daemon
 */
public record ProgramRunner(
        Supplier<Installation> installation,
        Path directory,
        String variable,
        String signature,
        Cancellation cancellation) {
    public static final String SYSTEM_ID = "Database system identifier";

    private static final Logger log = LoggerFactory.getLogger(ProgramRunner.class);
    private static final Map<String, String> PLAIN_OUTPUT = Map.of("LC_ALL", "C", "TZ", "UTC");
    private static final Duration QUERY_LIMIT = Duration.ofMinutes(2);
    private static final Duration COPY_LIMIT = Duration.ofDays(30);

    /** The text may be stored in the DCS. */
    private static final int REPORTED_CHARACTERS = 600;

    /** Is called while a long program runs, and fails to end it. */
    public interface Watch {
        void check() throws IOException;
    }

    /**
     * @param output the standard output alone
     */
    public record Output(Commands.Result result, String output) {}

    public static ProgramRunner ofRestore(
            Supplier<Installation> installation, String signature, Cancellation cancellation) {
        return new ProgramRunner(
                installation, Path.of("/"), "MATRIARCH_RESTORE", signature, cancellation);
    }

    public static ProgramRunner ofUpgrade(
            Supplier<Installation> installation, Path directory, Cancellation cancellation) {
        return new ProgramRunner(
                installation, directory, "MATRIARCH_UPGRADE", directory.toString(), cancellation);
    }

    /** The environment by which {@link #processes} finds a program. */
    public Map<String, String> marker() {
        return Map.of(variable, signature);
    }

    public SignedProcesses processes() {
        return new SignedProcesses(variable + "=" + signature);
    }

    /** The exit code is -1 after the limit or a cancellation. */
    public Commands.Result execute(
            List<String> words, Map<String, String> environment, Duration limit)
            throws IOException {
        return execute(words, environment, limit, () -> {}, line -> {});
    }

    /** Like {@link #execute(List, Map, Duration)}, and calls the watch while the program runs. */
    public Commands.Result execute(
            List<String> words, Map<String, String> environment, Duration limit, Watch watch)
            throws IOException {
        return execute(words, environment, limit, () -> check(watch), line -> {});
    }

    private Commands.Result execute(
            List<String> words,
            Map<String, String> environment,
            Duration limit,
            Runnable meanwhile,
            Consumer<String> lines)
            throws IOException {
        Map<String, String> all = new HashMap<>(environment);
        all.putAll(marker());
        return installation
                .get()
                .commands()
                .run(
                        inShell("cd \"$0\" && exec \"$@\"", directory, words),
                        all,
                        limit,
                        cancellation,
                        meanwhile,
                        lines);
    }

    private static List<String> inShell(String script, Path argument, List<String> words) {
        return Stream.concat(
                        Stream.of("/bin/sh", "-c", script, argument.toString()), words.stream())
                .toList();
    }

    /** Runs a short program. Fails only if it does not finish. */
    public Output attempt(List<String> words) throws IOException {
        return attempt(words.get(0), words);
    }

    /** Like {@link #attempt(List)}, with another name for the program in an error message. */
    public Output attempt(String name, List<String> words) throws IOException {
        Path file = Files.createTempFile("matriarch-restore", ".out");
        try {
            Commands.Result result =
                    executeShort(name, inShell("exec \"$@\" >\"$0\"", file, words));
            return new Output(result, LosslessText.read(file));
        } finally {
            Files.deleteIfExists(file);
        }
    }

    private Commands.Result executeShort(String program, List<String> words) throws IOException {
        Commands.Result result = execute(words, PLAIN_OUTPUT, QUERY_LIMIT);
        if (result.code() < 0) {
            endLeftovers();
            throw new IOException(
                    program
                            + (cancellation.cancelled()
                                    ? " was cancelled"
                                    : " did not finish within 2 minutes"));
        }
        return result;
    }

    /** The standard output of a short program that must succeed. */
    public String query(List<String> words) throws IOException {
        Output output = attempt(words);
        if (!output.result.ok()) {
            throw failure(
                    words.get(0), output.result.code(), output.output + output.result.output());
        }
        return output.output;
    }

    /** Runs a long program of a restore, and logs its output. */
    public void run(List<String> words, Map<String, String> environment, Watch watch)
            throws IOException {
        try {
            Commands.Result result =
                    execute(
                            words,
                            environment,
                            COPY_LIMIT,
                            () -> check(watch),
                            line -> log.info("restore: {}", line));
            if (!result.ok()) {
                cancellation.check();
                throw failure(words.get(0), result.code(), result.output());
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } finally {
            endLeftovers();
        }
    }

    private static void check(Watch watch) {
        try {
            watch.check();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes a data directory to disk, with its tablespaces and WAL. */
    public void sync(Path data) throws IOException {
        run(
                List.of(installation.get().tool("initdb"), "--sync-only", "-D", data.toString()),
                Map.of(),
                () -> {});
    }

    public Map<String, String> controlData(Path data) throws IOException {
        return controlData(installation.get().tool("pg_controldata"), data);
    }

    public Map<String, String> controlData(String program, Path data) throws IOException {
        Commands.Result result = executeShort(program, List.of(program, data.toString()));
        if (!result.ok()) {
            throw failure(program, result.code(), result.output());
        }
        return ControlFile.parse(result.output());
    }

    public String systemId(Path data) throws IOException {
        return controlData(data).get(SYSTEM_ID);
    }

    public Instant checkpointTime(Path data) throws IOException {
        return LocalDateTime.parse(
                        controlData(data).get("Time of latest checkpoint"),
                        DateTimeFormatter.ofPattern("EEE MMM ppd HH:mm:ss uuuu", Locale.US))
                .toInstant(ZoneOffset.UTC);
    }

    public void pause(Duration time) throws IOException {
        cancellation.pause(time);
        cancellation.check();
    }

    /** Kills the marked processes. */
    public void endLeftovers() throws IOException {
        processes().end();
    }

    public static IOException failure(String program, int code, String output) {
        return new IOException(
                "%s failed with exit code %d%s"
                        .formatted(program, code, output.isBlank() ? "" : ": " + excerpt(output)));
    }

    /** The output from its first error on, or else its end, on one line. */
    public static String excerpt(String output) {
        String text = output.strip().replaceAll("\\s+", " ");
        Matcher error = Pattern.compile("(ERROR|FATAL|PANIC)\\b").matcher(text);
        int start = error.find() ? error.start() : Math.max(0, text.length() - REPORTED_CHARACTERS);
        return text.substring(start, Math.min(text.length(), start + REPORTED_CHARACTERS));
    }
}
