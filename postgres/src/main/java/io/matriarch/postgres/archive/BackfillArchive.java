package io.matriarch.postgres.archive;

import io.matriarch.engine.model.Role;
import io.matriarch.postgres.conf.RestoreCommand;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.server.ArchiveHold;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.LifecycleView;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.wal.WalDirectory;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The WAL archive, as the primary sees it during one attempt to complete it.
 *
 * <p>The daemon runs {@code archive_command} itself. A {@code .ready} file would block PostgreSQL's
 * archiver for ever if the former primary archived the same file first.
 */
final class BackfillArchive {
    private static final Duration COMMAND_LIMIT = Duration.ofMinutes(5);
    private static final Duration LOCK_PAUSE = Duration.ofMillis(250);
    private static final int LOCK_ATTEMPTS = 40;

    private final Supplier<Installation> installation;
    private final PostmasterTracker tracker;
    private final LifecycleView lifecycle;
    private final BackfillFiles files;
    private final String archiveCommand;
    private final Optional<String> restoreCommand;
    private final Cancellation cancellation;
    private final WalArchive archive;

    /** A missing file could not be archived. */
    static final class NotArchivedException extends IOException {
        private static final long serialVersionUID = 1L;

        NotArchivedException(String name, String reason) {
            super("could not archive \"%s\": %s".formatted(name, reason));
        }
    }

    BackfillArchive(
            Supplier<Installation> installation,
            PostmasterTracker tracker,
            LifecycleView lifecycle,
            String archiveCommand,
            Cancellation cancellation) {
        this.installation = installation;
        this.tracker = tracker;
        this.lifecycle = lifecycle;
        this.files = new BackfillFiles(installation);
        this.archiveCommand = archiveCommand.replace(ArchiveHold.PREFIX, "");
        this.restoreCommand = RestoreCommand.of(installation.get().config());
        this.cancellation = cancellation;
        this.archive = new WalArchive(installation, "primary");
    }

    /** pgBackRest's asynchronous mode goes on with its whole backlog after a segment has failed. */
    boolean skipsFailedSegments() {
        return archiveCommand.contains("archive-push");
    }

    boolean isReadable() {
        return restoreCommand.isPresent();
    }

    Optional<String> history(int timeline) throws IOException {
        Optional<String> text =
                archive.history(restoreCommand.orElseThrow(), timeline, cancellation);
        requirePrimary();
        return text;
    }

    /** Like {@link #history}, but fails if a missing file may be an unreachable archive. */
    Optional<String> confirmedHistory(int timeline) throws IOException {
        Optional<String> text =
                archive.confirmingAbsence()
                        .history(restoreCommand.orElseThrow(), timeline, cancellation);
        requirePrimary();
        return text;
    }

    /** A segment of another size counts as missing: the former primary died while it wrote it. */
    boolean hasSegment(String name, long size) throws IOException {
        Optional<Long> found =
                archive.read(
                        restoreCommand.orElseThrow(),
                        name,
                        Files::size,
                        COMMAND_LIMIT,
                        cancellation);
        requirePrimary();
        return found.equals(Optional.of(size));
    }

    /** Whether PostgreSQL's archiver has yet to archive the file. */
    boolean isQueued(String name) {
        return Files.exists(WalDirectory.status(files.wal().resolve(name), "ready"));
    }

    /** Takes a file out of the archiver's queue if another member has archived it meanwhile. */
    void dequeueIfArchived(String name) throws IOException {
        Path file = files.wal().resolve(name);
        if (isQueued(name) && archive.hasCopyOf(file, COMMAND_LIMIT, cancellation)) {
            dequeue(name);
        }
    }

    /** Takes a file that is in the archive out of the archiver's queue. */
    void dequeue(String name) throws IOException {
        archive.markArchived(files.wal().resolve(name));
    }

    /** Archives a copy in {@link BackfillFiles#outgoing}, and deletes it. */
    void push(Path copy) throws IOException {
        String name = copy.getFileName().toString();
        // In asynchronous mode, pgBackRest reads the status files next to the copy.
        Path ready = WalDirectory.status(copy, "ready");
        try {
            requirePrimary();
            if (archiveCommand.isBlank()) {
                throw new NotArchivedException(
                        name,
                        "archive_command is not set, and the daemon cannot use an archive_library");
            }
            installation.get().files().write(ready, "");
            Commands.Result result;
            int attempts = 0;
            do {
                result = archive.push(archiveCommand, copy, COMMAND_LIMIT, cancellation);
            } while (isLockedOut(result)
                    && ++attempts < LOCK_ATTEMPTS
                    && cancellation.pause(LOCK_PAUSE));
            if (!result.ok()) {
                throw new NotArchivedException(name, describe(result));
            }
        } finally {
            Files.deleteIfExists(ready);
            Files.deleteIfExists(copy);
        }
    }

    /** pgBackRest's repository host admits one archiver at a time, and PostgreSQL has its own. */
    private static boolean isLockedOut(Commands.Result result) {
        return !result.ok() && result.output().contains("unable to acquire lock");
    }

    private static String describe(Commands.Result result) {
        if (result.code() < 0) {
            return "archive_command timed out";
        }
        return "archive_command failed with exit code "
                + result.code()
                + (result.output().isBlank() ? "" : ": " + result.lastLine());
    }

    /** A cancelled read must not count as a missing file. */
    private void requirePrimary() throws IOException {
        if (cancellation.cancelled()
                || lifecycle.role() != Role.PRIMARY
                || tracker.lastSeen().isEmpty()) {
            cancellation.cancel();
            throw new InterruptedIOException("PostgreSQL no longer runs as a primary");
        }
    }
}
