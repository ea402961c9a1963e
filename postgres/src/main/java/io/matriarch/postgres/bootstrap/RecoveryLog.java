package io.matriarch.postgres.bootstrap;

import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a recovering server and its restore_command say: passed on to the log, where it tells how
 * far recovery is, and searched for the reason when it fails.
 */
final class RecoveryLog {
    private static final Logger log = LoggerFactory.getLogger(RecoveryLog.class);
    private static final Duration BETWEEN_COUNTS = Duration.ofSeconds(10);
    private static final int READ_AT_ONCE = 1 << 16;

    private static final Pattern RESTORED =
            Pattern.compile("LOG: +restored log file \"([0-9A-F]{24})\" from archive");
    private static final Pattern AT_TARGET = Pattern.compile("LOG: +recovery stopping .*");
    private static final Pattern FATAL = Pattern.compile("(?:FATAL|PANIC): +(.*)");

    /** Of the server itself; what else stands there comes from the command. */
    private static final Pattern OF_SERVER = Pattern.compile("[A-Z]+[0-9]?: .*|\\t.*|\\s*");

    /** Meant so: what recovery writes is archived by the member's own server. */
    private static final String NO_ARCHIVING = "archive_mode enabled, yet";

    private final Path file;
    private long position;
    private String rest = "";

    private long restored;
    private boolean reachedTarget;
    private long counted = System.nanoTime();
    private String fatal = "";
    private String said = "";

    RecoveryLog(Path file) {
        this.file = file;
    }

    /** Reads on. */
    void follow() {
        if (Files.notExists(file)) {
            return;
        }
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "r")) {
            byte[] buffer = new byte[READ_AT_ONCE];
            open.seek(position);
            for (int n = open.read(buffer); n > 0; n = open.read(buffer)) {
                position += n;
                take(new String(buffer, 0, n, StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            log.debug("could not read {}: {}", file, ErrorText.of(e));
        }
    }

    private void take(String text) {
        String[] lines = (rest + text).split("\n", -1);
        for (int i = 0; i < lines.length - 1; i++) {
            line(lines[i]);
        }
        rest = lines[lines.length - 1];
    }

    private void line(String line) {
        Matcher matcher = RESTORED.matcher(line);
        if (matcher.matches()) {
            restored++;
            if (System.nanoTime() - counted > BETWEEN_COUNTS.toNanos()) {
                counted = System.nanoTime();
                log.info(
                        "recovery has reached WAL file {} ({} files restored)",
                        matcher.group(1),
                        restored);
            }
            return;
        }
        reachedTarget |= AT_TARGET.matcher(line).matches();
        Matcher end = FATAL.matcher(line);
        if (end.matches() && fatal.isEmpty()) {
            fatal = end.group(1);
        }
        if (!OF_SERVER.matcher(line).matches()) {
            said = line.strip();
        }
        if (!line.isBlank() && !line.contains(NO_ARCHIVING)) {
            log.info("PostgreSQL: {}", line);
        }
    }

    /** Whether the archive gave any WAL. */
    boolean readArchive() {
        return restored > 0;
    }

    boolean reachedTarget() {
        return reachedTarget;
    }

    /** What the restore_command said last, to be added to a sentence. */
    String command() {
        return said.isEmpty() ? "" : " (restore_command output: " + said + ")";
    }

    /** Why the server ended. */
    String reason() {
        return (fatal.isEmpty() ? "the server exited without an error message" : fatal) + command();
    }
}
