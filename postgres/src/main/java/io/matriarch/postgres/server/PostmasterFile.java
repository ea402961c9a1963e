package io.matriarch.postgres.server;

import io.matriarch.postgres.os.LosslessText;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What {@code postmaster.pid} says.
 *
 * @param pid of the server process
 * @param singleUser a single-user backend holds the directory
 * @param startEpoch seconds, as the server wrote them; 0 if unreadable
 * @param port that it listens at; 0 until it is written
 * @param sockets directory of its socket; empty text if none is written
 * @param host first address that it listens at, {@code *} for all; likewise
 * @param status {@code starting}, {@code ready}, {@code standby} (up, but closed to queries),
 *     {@code stopping}; empty until it is written
 */
public record PostmasterFile(
        long pid,
        boolean singleUser,
        long startEpoch,
        int port,
        String sockets,
        String host,
        String status) {
    private static final Logger log = LoggerFactory.getLogger(PostmasterFile.class);
    private static final int START_LINE = 2;
    private static final int PORT_LINE = 3;
    private static final int SOCKETS_LINE = 4;
    private static final int HOST_LINE = 5;
    private static final int STATUS_LINE = 7;

    /** The file is polled many times a second, so each error is logged once. */
    private static final AtomicReference<String> LAST_ERROR = new AtomicReference<>();

    public static Optional<PostmasterFile> read(Path dataDirectory) {
        try {
            return parse(
                    LosslessText.read(dataDirectory.resolve("postmaster.pid")).lines().toList());
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            String error = ErrorText.of(e);
            if (!error.equals(LAST_ERROR.getAndSet(error))) {
                log.warn("could not read postmaster.pid: {}", error);
            }
            return Optional.empty();
        }
    }

    public static Optional<PostmasterFile> parse(List<String> lines) {
        if (lines.isEmpty()) {
            return Optional.empty();
        }
        Optional<Long> pid = number(lines.get(0));
        return pid.filter(value -> value != 0)
                .map(
                        value ->
                                new PostmasterFile(
                                        Math.abs(value),
                                        value < 0,
                                        number(line(lines, START_LINE)).orElse(0L),
                                        number(line(lines, PORT_LINE)).orElse(0L).intValue(),
                                        line(lines, SOCKETS_LINE),
                                        line(lines, HOST_LINE),
                                        line(lines, STATUS_LINE)));
    }

    private static String line(List<String> lines, int index) {
        return lines.size() > index ? lines.get(index).trim() : "";
    }

    public boolean ready() {
        return status.equals("ready");
    }

    private static Optional<Long> number(String text) {
        try {
            return Optional.of(Long.parseLong(text.trim()));
        } catch (NumberFormatException e) {
            return Optional.empty(); // half written or garbage: says nothing
        }
    }
}
