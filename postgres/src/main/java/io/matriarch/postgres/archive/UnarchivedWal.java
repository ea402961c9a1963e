package io.matriarch.postgres.archive;

import io.matriarch.postgres.conf.StoppedSettings;
import io.matriarch.postgres.os.AsyncArchiver;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.server.SetAsideFiles;
import io.matriarch.postgres.wal.WalDirectory;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Archives the WAL segments that a former primary did not archive before it stopped.
 *
 * <p>With {@code archive_mode = on}, a standby neither archives nor keeps such segments, and the
 * new primary considers them archived. So they are copied to a directory in {@code pg_wal} before
 * the standby starts, and archived from there in the background. A hard link would not do, because
 * PostgreSQL overwrites the segments that it recycles. The directory has its own {@code
 * archive_status}, which tools such as pgBackRest read next to the segment.
 */
public final class UnarchivedWal {
    private static final Logger log = LoggerFactory.getLogger(UnarchivedWal.class);
    private static final String STATUS = "archive_status";
    private static final Duration COMMAND_LIMIT = Duration.ofMinutes(5);
    private static final Duration FIRST_RETRY = Duration.ofSeconds(1);
    private static final Duration LAST_RETRY = Duration.ofMinutes(1);

    private final Supplier<Installation> installation;
    private final PostmasterTracker tracker;
    private final StoppedSettings settings;
    private final Executor threads;
    private final AtomicBoolean running = new AtomicBoolean();
    private volatile Cancellation background = new Cancellation();
    private volatile boolean closed;

    public UnarchivedWal(
            Supplier<Installation> installation,
            PostmasterTracker tracker,
            StoppedSettings settings,
            Executor threads) {
        this.installation = installation;
        this.tracker = tracker;
        this.settings = settings;
        this.threads = threads;
    }

    private Path wal() {
        return WalDirectory.path(installation.get().dataPath());
    }

    private Path directory() {
        return wal().resolve(WalDirectory.UNARCHIVED);
    }

    private static Path status(Path directory, String segment, String suffix) {
        return directory.resolve(STATUS).resolve(segment + "." + suffix);
    }

    /** Call this before a standby starts. Does nothing unless it last ran as a primary. */
    public void save(Cancellation cancellation) {
        // A base backup or a rewind brings the status files of its source.
        boolean copied = Files.exists(installation.get().dataPath().resolve("backup_label"));
        if (copied
                || installation.get().directory().recoveryConfigured()
                || tracker.postmaster().isPresent()) {
            return;
        }
        AsyncArchiver.kill(installation.get().dataPath());
        try {
            List<String> segments = new ReadyWal(installation, settings).readyAfterCrash();
            if (segments.isEmpty() || !settings.get("archive_mode").orElse("").equals("on")) {
                return;
            }
            copy(segments, cancellation);
        } catch (IOException e) {
            log.error(
                    "could not keep the WAL segments that are not archived: {}; the archive may"
                            + " have a gap, so take a new backup",
                    ErrorText.of(e));
        }
    }

    /**
     * Archives the segments that a rewind would delete. If the archive fails or stalls, they are
     * copied instead, so that the rewind need not wait. Call {@link #suspend} first.
     */
    public void saveBeforeRewind(Cancellation cancellation) {
        AsyncArchiver.kill(installation.get().dataPath());
        ReadyWal ready = new ReadyWal(installation, settings);
        try {
            // A rewind that was postponed has made its copies already.
            if (!unsaved().isEmpty()) {
                ready.archive(cancellation);
            }
            if (!unsaved().isEmpty()
                    && settings.get("archive_command").isPresent()
                    && !settings.get("archive_mode").orElse("off").equals("off")) {
                copy(unsaved(), cancellation);
            }
            long bytes = 0;
            for (String segment : ReadyWal.ready(directory().resolve(STATUS))) {
                if (WalDirectory.isOriginalArchived(directory().resolve(segment))) {
                    delete(segment);
                } else {
                    installation
                            .get()
                            .files()
                            .writeDurably(status(directory(), segment, "ready"), "rewound\n");
                    bytes += Files.size(directory().resolve(segment));
                }
            }
            if (bytes > 0) {
                new SetAsideFiles(installation.get()).requireRoom(directory(), bytes);
            }
        } catch (IOException e) {
            log.warn(
                    "could not keep the WAL segments that are not archived: {}; waiting for archive_command before the rewind",
                    ErrorText.of(e));
            ready.archiveWithoutTimeout(cancellation);
        }
    }

    private List<String> unsaved() throws IOException {
        return ReadyWal.ready(wal().resolve(STATUS)).stream()
                .filter(segment -> !Files.exists(status(directory(), segment, "ready")))
                .toList();
    }

    private void copy(List<String> segments, Cancellation cancellation) throws IOException {
        installation.get().files().createDirectory(directory());
        installation.get().files().createDirectory(directory().resolve(STATUS));
        Path temporary = directory().resolve("segment.tmp");
        for (String segment : segments) {
            Path original = wal().resolve(segment);
            if (cancellation.cancelled() || !Files.exists(original)) {
                continue;
            }
            // The standby must still have room for the WAL that it receives.
            if (Files.getFileStore(original).getUsableSpace() < 8 * Files.size(original)) {
                throw new IOException("not enough free space for a copy of " + original);
            }
            Files.copy(original, temporary, StandardCopyOption.REPLACE_EXISTING);
            installation.get().files().moveDurably(temporary, directory().resolve(segment));
            installation.get().files().writeDurably(status(directory(), segment, "ready"), "");
        }
        log.warn(
                "{} WAL segments were not archived before the primary stopped; they are kept"
                        + " in {} until they are archived",
                segments.size(),
                directory());
    }

    /** Archives the saved segments, if there are any, and retries until that succeeds. */
    public void archiveInBackground() {
        if (!closed && Files.isDirectory(directory()) && running.compareAndSet(false, true)) {
            background = new Cancellation();
            threads.execute(
                    () -> {
                        try {
                            archiveWithRetries();
                        } finally {
                            running.set(false);
                        }
                    });
        }
    }

    /** Terminates a running {@code archive_command}. The next daemon continues. */
    public void close() {
        closed = true;
        background.cancel();
    }

    /** Stops archiving until the next {@link #archiveInBackground}, and waits for that. */
    public void suspend(Cancellation cancellation) {
        background.cancel();
        boolean waits = true;
        while (waits && running.get()) {
            waits = cancellation.tick();
        }
    }

    private void archiveWithRetries() {
        Duration delay = FIRST_RETRY;
        do {
            try {
                for (String segment : ReadyWal.ready(directory().resolve(STATUS))) {
                    archive(segment);
                }
                Files.deleteIfExists(directory().resolve("segment.tmp"));
                Files.deleteIfExists(directory().resolve(STATUS));
                Files.deleteIfExists(directory());
                return;
            } catch (IOException e) {
                if (!background.cancelled()) {
                    log.error(
                            "could not archive the WAL segments in {}: {}; will retry",
                            directory(),
                            ErrorText.of(e));
                }
            }
            delay = delay.compareTo(LAST_RETRY) < 0 ? delay.multipliedBy(2) : delay;
        } while (background.pause(delay));
    }

    private void archive(String segment) throws IOException {
        Path copy = directory().resolve(segment);
        Path ready = status(wal(), segment, "ready");
        // After a promotion, PostgreSQL archives the segments that it still has.
        boolean serverArchives =
                !installation.get().directory().recoveryConfigured() && Files.exists(ready);
        if (Files.exists(copy) && !serverArchives && !WalDirectory.isOriginalArchived(copy)) {
            WalArchive archive = new WalArchive(installation, "unarchived");
            Commands.Result result = archive.push(command(), copy, COMMAND_LIMIT, background);
            if (!result.ok()) {
                throw new IOException(
                        "archive_command failed for "
                                + segment
                                + ": "
                                + (result.code() < 0 ? "timed out" : result.lastLine()));
            }
            if (Files.exists(ready)) {
                archive.markArchived(wal().resolve(segment));
            }
            log.info("archived WAL segment {} of the former primary", segment);
        }
        delete(segment);
    }

    private void delete(String segment) throws IOException {
        Files.deleteIfExists(directory().resolve(segment));
        Files.deleteIfExists(status(directory(), segment, "ready"));
    }

    private String command() throws IOException {
        return settings.get("archive_command")
                .orElseThrow(
                        () ->
                                new IOException(
                                        "archive_command is not set; archive the segments by hand,"
                                                + " then delete the directory"));
    }
}
