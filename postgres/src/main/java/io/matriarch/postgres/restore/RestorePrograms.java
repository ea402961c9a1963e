package io.matriarch.postgres.restore;

import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.os.SignedProcesses;
import io.matriarch.postgres.server.ControlFile;
import io.matriarch.postgres.server.Instance;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the backup tool and PostgreSQL's programs.
 *
 * @param signature marks the processes, which outlive a daemon that is killed
 */
record RestorePrograms(Instance instance, String signature, Cancellation cancellation) {
    static final String SYSTEM_ID = "Database system identifier";

    private static final Logger log = LoggerFactory.getLogger(RestorePrograms.class);
    private static final String VARIABLE = "MATRIARCH_RESTORE";
    private static final Duration QUERY_LIMIT = Duration.ofMinutes(2);
    private static final Duration COPY_LIMIT = Duration.ofDays(30);

    /** The text may be stored in the DCS. */
    private static final int REPORTED_CHARACTERS = 600;

    /** Is called while a long program runs, and fails to end it. */
    interface Watch {
        void check() throws IOException;
    }

    /**
     * @param output the standard output alone
     */
    record Output(Commands.Result result, String output) {}

    Output attempt(List<String> words) throws IOException {
        Path file = Files.createTempFile("matriarch-restore", ".out");
        try {
            // The daemon's working directory may be unreadable, or about to be moved.
            List<String> all =
                    new ArrayList<>(
                            List.of(
                                    "/bin/sh",
                                    "-c",
                                    "cd / && exec \"$@\" >\"$0\"",
                                    file.toString()));
            all.addAll(words);
            Commands.Result result =
                    instance.commands()
                            .run(
                                    all,
                                    Map.of(VARIABLE, signature, "LC_ALL", "C", "TZ", "UTC"),
                                    QUERY_LIMIT,
                                    cancellation);
            if (result.code() < 0) {
                endLeftovers();
                throw new IOException(
                        words.get(0)
                                + (cancellation.cancelled()
                                        ? " was cancelled"
                                        : " did not finish within 2 minutes"));
            }
            return new Output(result, new String(Files.readAllBytes(file), StandardCharsets.UTF_8));
        } finally {
            Files.deleteIfExists(file);
        }
    }

    /** The standard output of a short program that must succeed. */
    String query(List<String> words) throws IOException {
        Output output = attempt(words);
        if (!output.result.ok()) {
            throw failure(
                    words.get(0), output.result.code(), output.output + output.result.output());
        }
        return output.output;
    }

    void run(List<String> words, Map<String, String> environment, Watch watch) throws IOException {
        Map<String, String> all = new HashMap<>(environment);
        all.put(VARIABLE, signature);
        List<String> command =
                new ArrayList<>(List.of("/bin/sh", "-c", "cd / && exec \"$@\"", "sh"));
        command.addAll(words);
        try {
            Commands.Result result =
                    instance.commands()
                            .run(
                                    command,
                                    all,
                                    COPY_LIMIT,
                                    cancellation,
                                    () -> check(watch),
                                    line -> log.info("restore: {}", line));
            if (!result.ok()) {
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
    void sync(Path data) throws IOException {
        run(
                List.of(instance.tool("initdb"), "--sync-only", "-D", data.toString()),
                Map.of(),
                () -> {});
    }

    Map<String, String> controlData(Path data) throws IOException {
        return ControlFile.parse(query(List.of(instance.tool("pg_controldata"), data.toString())));
    }

    String systemId(Path data) throws IOException {
        return controlData(data).get(SYSTEM_ID);
    }

    Instant checkpointTime(Path data) throws IOException {
        return LocalDateTime.parse(
                        controlData(data).get("Time of latest checkpoint"),
                        DateTimeFormatter.ofPattern("EEE MMM ppd HH:mm:ss uuuu", Locale.US))
                .toInstant(ZoneOffset.UTC);
    }

    void pause(Duration time) throws IOException {
        cancellation.pause(time);
        requireNotCancelled();
    }

    void requireNotCancelled() throws IOException {
        if (cancellation.cancelled()) {
            throw new IOException("the step was cancelled");
        }
    }

    void endLeftovers() throws IOException {
        new SignedProcesses(VARIABLE + "=" + signature).end();
    }

    static IOException failure(String program, int code, String output) {
        return new IOException(
                "%s failed with exit code %d%s"
                        .formatted(program, code, output.isBlank() ? "" : ": " + excerpt(output)));
    }

    /** The output from its first error on, or else its end, on one line. */
    static String excerpt(String output) {
        String text = output.strip().replaceAll("\\s+", " ");
        Matcher error = Pattern.compile("(ERROR|FATAL|PANIC)\\b").matcher(text);
        int start = error.find() ? error.start() : Math.max(0, text.length() - REPORTED_CHARACTERS);
        return text.substring(start, Math.min(text.length(), start + REPORTED_CHARACTERS));
    }
}
