package io.matriarch.postgres.archive;

import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.ArchiveGap;
import io.matriarch.postgres.conf.ArchiveCommand;
import io.matriarch.postgres.conf.RestoreCommand;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.NativeText;
import io.matriarch.postgres.server.ArchiveHold;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.LifecycleView;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.server.TimelinePlaceholders;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.postgres.sql.SqlErrors;
import io.matriarch.postgres.wal.HistoryFile;
import io.matriarch.postgres.wal.WalDirectory;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes the WAL archive up to the start of the primary's timeline, once for each timeline. It
 * retries until that is done or it is cancelled, and reports the gap meanwhile.
 */
public final class ArchiveBackfill {
    private static final Logger log = LoggerFactory.getLogger(ArchiveBackfill.class);
    private static final Duration FIRST_RETRY = Duration.ofMillis(500);
    private static final Duration LAST_RETRY = Duration.ofSeconds(30);

    /** The wait for PostgreSQL's own archiver sends no request to the archive. */
    private static final Duration ARCHIVER_POLL = Duration.ofSeconds(2);

    /** An archive can take some time to return a file that it has accepted. */
    private static final Duration UNREADABLE_AFTER = Duration.ofMinutes(2);

    private static final String SERVER =
            """
            SELECT pg_catalog.current_setting('archive_mode') <> 'off',
                   %s,
                   pg_catalog.left(pg_catalog.pg_walfile_name(pg_catalog.pg_current_wal_lsn()), 8)
            """
                    .formatted(Sql.bytesOf("pg_catalog.current_setting('archive_command')"));

    private final Supplier<Installation> installation;
    private final PostmasterTracker tracker;
    private final LifecycleView lifecycle;
    private final BackfillFiles files;
    private final Cancellation cancellation = new Cancellation();
    private volatile Optional<ArchiveGap> gap = Optional.empty();
    private Optional<SegmentBackfill.Lost> lost = Optional.empty();
    private int timeline;
    private boolean awaitsArchiver;
    private long workedAt = System.nanoTime();
    private String lastError = "";

    ArchiveBackfill(
            Supplier<Installation> installation,
            PostmasterTracker tracker,
            LifecycleView lifecycle) {
        this.installation = installation;
        this.tracker = tracker;
        this.lifecycle = lifecycle;
        this.files = new BackfillFiles(installation);
    }

    /** Whether this member, as a primary, can find and archive the files that the archive lacks. */
    public static boolean isConfigured(PostgresConfig config) {
        return RestoreCommand.of(config).isPresent() && ArchiveCommand.isUsed(config.parameters());
    }

    Optional<ArchiveGap> gap() {
        return gap;
    }

    void cancel() {
        cancellation.cancel();
    }

    void run() {
        Duration delay = FIRST_RETRY;
        while (!cancellation.cancelled()
                && !attempt()
                && cancellation.pause(awaitsArchiver ? ARCHIVER_POLL : delay)) {
            delay = delay.compareTo(LAST_RETRY) < 0 ? delay.multipliedBy(2) : delay;
        }
        gap = Optional.empty();
    }

    /** Returns true if nothing is left to do. */
    private boolean attempt() {
        awaitsArchiver = false;
        try {
            if (lifecycle.role() == Role.PROMOTED) {
                // The links of a promotion that has just begun must stay.
                return true;
            }
            Optional<String> command = queryArchiveCommand();
            if (command.isEmpty()
                    || complete(
                            new BackfillArchive(
                                    installation,
                                    tracker,
                                    lifecycle,
                                    command.get(),
                                    cancellation))) {
                files.remove();
                return true;
            }
            workedAt = System.nanoTime();
        } catch (BackfillArchive.NotArchivedException e) {
            workedAt = System.nanoTime();
            report(ArchiveGap.Cause.NOT_ARCHIVED, e.getMessage());
        } catch (IOException | IllegalArgumentException e) {
            logOnce(e);
            if (System.nanoTime() - workedAt >= UNREADABLE_AFTER.toNanos()) {
                report(ArchiveGap.Cause.UNREADABLE, ErrorText.of(e));
            }
        } catch (SQLException e) {
            log.debug("could not query the archive settings: {}; retrying", e.getMessage());
        }
        return false;
    }

    /** Empty unless the server archives, and has earlier timelines. */
    private Optional<String> queryArchiveCommand() throws IOException, SQLException {
        if (lifecycle.role() != Role.PRIMARY
                || WalDirectory.timelines(WalDirectory.fileNames(installation.get().dataPath()))
                        .isEmpty()) {
            return Optional.empty();
        }
        try (Connection connection = Sql.monitor(installation.get().login());
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(SERVER)) {
            row.next();
            timeline = Integer.parseInt(row.getString(3), 16);
            return row.getBoolean(1) && timeline > 1
                    ? Optional.of(
                            NativeText.requireIntact(
                                    "archive_command",
                                    new String(row.getBytes(2), NativeText.CHARSET)))
                    : Optional.empty();
        }
    }

    private boolean complete(BackfillArchive archive) throws IOException {
        if (Files.exists(files.checked(timeline))) {
            return true;
        }
        files.unlinkSegmentsIfDiskIsFull();
        String text = HistoryFile.text(HistoryFile.of(installation.get().dataPath(), timeline));
        WalDirectory.Timeline current =
                new WalDirectory.Timeline(timeline, HistoryFile.parse(text));
        WalDirectory directory = WalDirectory.read(installation.get().dataPath());
        // A restored backup lacks the older history files, which standbys request too.
        TimelinePlaceholders.installHistory(
                installation.get().files(), installation.get().dataPath(), 1, timeline, text);
        ShortTimelines.restoreSegments(installation.get(), directory, current);
        HistoryBackfill history = new HistoryBackfill(installation, archive, current);
        if (!releaseHold(archive, history)) {
            return false;
        }
        dequeueInheritedFiles(archive);
        if (archive.isQueued(HistoryFile.name(timeline))) {
            // If this lasts, the failing archiver is reported.
            awaitsArchiver = true;
            return false;
        }
        files.create();
        if (!archive.isReadable()) {
            history.offerAncestors();
            log.warn(
                    "cannot check the WAL archive for gaps before timeline {}: restore_command is not set in postgresql.recovery_conf",
                    timeline);
            return true;
        }
        return fillGaps(history, new SegmentBackfill(installation, archive, directory, current));
    }

    /**
     * Lets PostgreSQL archive, unless the archive has another timeline with the same number. An
     * archive that refuses connections also seems to lack the file, so the hold ends only when the
     * file has been archived directly after the check.
     */
    private boolean releaseHold(BackfillArchive archive, HistoryBackfill history)
            throws IOException {
        if (!ArchiveHold.isHeld(installation.get())) {
            return true;
        }
        if (archive.isReadable() && !history.archiveCurrentUnlessTaken()) {
            reportConflict();
            return false;
        }
        Files.delete(ArchiveHold.file(installation.get()));
        log.info("resumed archiving of timeline {}", timeline);
        return true;
    }

    private void reportConflict() {
        report(
                ArchiveGap.Cause.CONFLICT,
                "\"%s\" in the archive differs from the file in pg_wal"
                        .formatted(HistoryFile.name(timeline)));
    }

    /** A member that leads again can still have the queue from its last time as the primary. */
    private void dequeueInheritedFiles(BackfillArchive archive) throws IOException {
        String own = "%08X".formatted(timeline);
        for (String name : WalDirectory.fileNames(installation.get().dataPath())) {
            if (!name.startsWith(own) && !cancellation.cancelled()) {
                archive.dequeueIfArchived(name);
            }
        }
    }

    private boolean fillGaps(HistoryBackfill history, SegmentBackfill segments) throws IOException {
        if (lost.isEmpty()) {
            if (!history.currentMatches()) {
                files.unlinkSegments();
                reportConflict();
                return false;
            }
            // Segments come first, because PostgreSQL may overwrite them soon.
            segments.archiveMissing();
            history.archiveMissing();
            Optional<SegmentBackfill.Lost> found = segments.findLost();
            history.requireCurrent();
            files.unlinkSegments();
            lost = found;
        }
        if (lost.isPresent() && !segments.isResolved(lost.get())) {
            report(ArchiveGap.Cause.LOST, lost.get().describe());
            return false;
        }
        files.markChecked(timeline);
        log.info("checked the WAL archive up to the start of timeline {}", timeline);
        return true;
    }

    private void report(ArchiveGap.Cause cause, String detail) {
        gap =
                Optional.of(
                        new ArchiveGap(
                                cause,
                                timeline,
                                SqlErrors.oneLine(detail),
                                files.checked(timeline).toAbsolutePath().toString()));
    }

    private void logOnce(Exception failure) {
        String error = ErrorText.of(failure);
        if (!cancellation.cancelled() && !error.equals(lastError)) {
            log.warn("could not check the WAL archive for gaps: {}; retrying", error);
        }
        lastError = error;
    }
}
