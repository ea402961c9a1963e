package io.matriarch.postgres.server;

import io.matriarch.postgres.os.NativeText;
import io.matriarch.postgres.os.ProcFs;
import io.matriarch.postgres.server.Translations.Message;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last lines of PostgreSQL's output, and the errors in them. An error keeps its language, but
 * gets the English name of its level. Statements are never returned, because the evidence of a
 * problem is public.
 */
public record ServerLog(List<String> lines) {
    private static final Logger log = LoggerFactory.getLogger(ServerLog.class);
    private static final int TAIL_BYTES = 1 << 18;
    private static final int COMMAND_LINES = 5;
    private static final String COLLECTED = "stderr ";

    /** The first message of a start has the version, which is not translated. */
    private static final Pattern VERSION = Pattern.compile("PostgreSQL \\d");

    private static final Pattern ARCHIVER_FAILED =
            Pattern.compile("^archive command (failed|was terminated) ");

    /**
     * The log need not show the type of a process, so the WAL receiver is known by its messages.
     */
    private static final Pattern RECEIVER_FAILED =
            Pattern.compile(
                    "libpqwalreceiver|the primary server|WAL stream|terminating walreceiver due to timeout");

    private static final Pattern RECEIVER_STREAMS =
            Pattern.compile("^(started streaming WAL|restarted WAL streaming) ");

    private static final Pattern OF_DAEMON = Pattern.compile("\\S+ \\S+ [A-Z]+: .*|\\{.*");

    /** These end a client or the WAL receiver, and not the server. */
    private static final Pattern HARMLESS =
            Pattern.compile("the database system is|terminating |the primary server|WAL stream");

    /** The reason for these is in the message before. */
    private static final Pattern SUMMARY =
            Pattern.compile("contains errors|could not load \\S+$|could not create any");

    /** The end of a file. No lines if it cannot be read, or is a pipe, a socket or a terminal. */
    public static ServerLog of(Path file) {
        if (!Files.isRegularFile(file)) {
            return new ServerLog(List.of());
        }
        try (InputStream in = Files.newInputStream(file)) {
            long skipped = in.skip(Math.max(0, Files.size(file) - TAIL_BYTES));
            String bytes = new String(in.readNBytes(TAIL_BYTES), StandardCharsets.ISO_8859_1);
            return new ServerLog(
                    bytes.lines().skip(skipped > 0 ? 1 : 0).map(ServerLog::decode).toList());
        } catch (IOException e) {
            log.debug("could not read \"{}\": {}", file, ErrorText.of(e));
            return new ServerLog(List.of());
        }
    }

    /** A session logs in the encoding of its database, and the postmaster in that of the locale. */
    private static String decode(String line) {
        byte[] bytes = line.getBytes(StandardCharsets.ISO_8859_1);
        String text = new String(bytes, StandardCharsets.UTF_8);
        return text.indexOf('\uFFFD') < 0 ? text : new String(bytes, NativeText.CHARSET);
    }

    /** Whether the translations of this format string of PostgreSQL are needed. */
    static boolean looksFor(String english) {
        return Stream.of(HARMLESS, SUMMARY, ARCHIVER_FAILED, RECEIVER_FAILED, RECEIVER_STREAMS)
                .anyMatch(it -> it.matcher(english).find());
    }

    /** The end of the logging collector's file, if the last postmaster had one. */
    public static Optional<ServerLog> ofCollector(Path dataDirectory) {
        return of(dataDirectory.resolve("current_logfiles")).lines().stream()
                .filter(line -> line.startsWith(COLLECTED))
                .findFirst()
                .map(line -> of(dataDirectory.resolve(line.substring(COLLECTED.length()))));
    }

    /** The end of the running server's log. No lines if the log goes to the journal. */
    public static Optional<ServerLog> ofServer(Path dataDirectory, PostmasterTracker tracker) {
        return ofCollector(dataDirectory)
                .or(() -> tracker.lastSeen().map(server -> of(ProcFs.of(server.pid(), "fd/2"))));
    }

    /**
     * The last error of a WAL receiver, unless one has streamed or the server has started since.
     */
    public Optional<String> receiverError(Translations language) {
        for (int i = lines.size() - 1; i >= 0; i--) {
            if (message(language, i, "LOG")
                    .filter(
                            it ->
                                    VERSION.matcher(it.text()).find()
                                            || language.matches(it, RECEIVER_STREAMS))
                    .isPresent()) {
                break;
            }
            Optional<Message> error =
                    message(language, i, "FATAL")
                            .filter(it -> language.matches(it, RECEIVER_FAILED));
            if (error.isPresent()) {
                return error.map(Message::line);
            }
        }
        return Optional.empty();
    }

    /** The error that ended the last start, with its detail and hint. */
    public Optional<String> startError(Translations language) {
        for (int i = lines.size() - 1; i >= 0; i--) {
            if (message(language, i, "LOG")
                    .filter(it -> VERSION.matcher(it.text()).find())
                    .isPresent()) {
                break;
            }
            Optional<Message> error =
                    message(language, i, "FATAL|PANIC")
                            .filter(it -> !language.matches(it, HARMLESS));
            if (error.isPresent()) {
                int before = message(language, i - 1, "CONTEXT|HINT").isPresent() ? i - 2 : i - 1;
                Optional<Message> reason =
                        message(language, before, "LOG|WARNING")
                                .filter(any -> language.matches(error.get(), SUMMARY));
                return Optional.of(
                        Stream.of(reason, error, message(language, i + 1, "DETAIL|HINT"))
                                .flatMap(Optional::stream)
                                .map(Message::line)
                                .collect(Collectors.joining("; ")));
            }
        }
        return Optional.empty();
    }

    /** The output and the exit code of the last archive_command that failed. */
    public Optional<String> archiverError(Translations language) {
        for (int i = lines.size() - 1; i >= 0; i--) {
            Optional<String> error =
                    message(language, i, "LOG|FATAL")
                            .filter(it -> language.matches(it, ARCHIVER_FAILED))
                            .map(Message::line);
            if (error.isPresent()) {
                int first = i;
                while (first > Math.max(0, i - COMMAND_LINES)
                        && isCommandOutput(language, lines.get(first - 1))) {
                    first--;
                }
                return Optional.of(
                        oneLine(Stream.concat(lines.subList(first, i).stream(), error.stream())));
            }
        }
        return Optional.empty();
    }

    /** The last lines of a file that has only the output of a command. */
    Optional<String> commandOutput() {
        return Optional.of(oneLine(lines.stream().skip(Math.max(0, lines.size() - COMMAND_LINES))))
                .filter(text -> !text.isEmpty());
    }

    private static String oneLine(Stream<String> text) {
        return text.map(String::strip)
                .filter(line -> !line.isEmpty())
                .collect(Collectors.joining("; "));
    }

    private static boolean isCommandOutput(Translations language, String line) {
        return !line.startsWith("\t")
                && language.parse(line).isEmpty()
                && !OF_DAEMON.matcher(line).matches();
    }

    /** The line without its prefix, if it is a message of one of these levels. */
    private Optional<Message> message(Translations language, int index, String levels) {
        return language.parse(index >= 0 && index < lines.size() ? lines.get(index) : "")
                .filter(it -> it.level().matches(levels));
    }
}
