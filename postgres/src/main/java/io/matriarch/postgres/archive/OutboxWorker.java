package io.matriarch.postgres.archive;

import io.matriarch.engine.model.ArchiveProgress;
import io.matriarch.engine.model.ArchiveProgress.Gap;
import io.matriarch.engine.port.ArchiveGap;
import io.matriarch.engine.replication.ArchiveFacts;
import io.matriarch.engine.replication.ArchivePlan;
import io.matriarch.engine.replication.WalSegments;
import io.matriarch.postgres.archive.ArchiveSession.NotArchivedException;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.sql.SqlErrors;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the archive's commands for one run of PostgreSQL in one role. One attempt runs at a time,
 * and the {@link ArchiveOutbox} reads and changes the other fields between two attempts.
 */
final class OutboxWorker {
    private static final Logger LOG = LoggerFactory.getLogger(ArchiveOutbox.class);
    private static final Duration FIRST_RETRY = Duration.ofMillis(250);
    private static final Duration LAST_RETRY = Duration.ofSeconds(30);

    /** An archive can take some time to return a file that it has accepted. */
    private static final Duration UNREADABLE_AFTER = Duration.ofMinutes(2);

    /**
     * The input of an attempt.
     *
     * @param stuck the file on which the primary's archiver fails
     * @param archiverProgress see {@link SegmentSender#send}
     */
    record Work(
            ArchiveFacts facts,
            ArchivePlan plan,
            String command,
            Optional<String> stuck,
            OptionalLong archiverProgress) {}

    final Cancellation cancellation = new Cancellation();
    final SegmentSender segments;
    volatile Optional<ArchiveGap> problem = Optional.empty();

    /** The archive has the history files up to the primary's timeline. */
    boolean historyChecked;

    /** Nothing is known about the segments before this one. */
    OptionalLong unknownBefore = OptionalLong.empty();

    /** A gap that the search before {@link #unknownBefore} has found. */
    Optional<Gap> foundGap = Optional.empty();

    /** A backup has made the published gap harmless. */
    boolean gapBackedUp;

    private final Supplier<Installation> installation;
    private final BooleanSupplier serverRuns;
    private final OutboxFiles files;
    private Optional<Gap> lastGap = Optional.empty();
    private Duration delay = FIRST_RETRY;
    private OptionalLong unreadableSince = OptionalLong.empty();
    private String lastError = "";

    OutboxWorker(Supplier<Installation> installation, BooleanSupplier serverRuns) {
        this.serverRuns = serverRuns;
        this.installation = installation;
        this.files = new OutboxFiles(installation);
        this.segments = new SegmentSender(files);
    }

    boolean hasWork(Work work) {
        return !work.plan().owed().isEmpty()
                || work.stuck().isPresent()
                || work.plan()
                        .progress()
                        .filter(it -> it.gap().isPresent() || !historyChecked)
                        .isPresent()
                || unknownBefore.isPresent()
                || problem.isPresent();
    }

    /** After a failure, this returns only when the next attempt is due. */
    void attempt(Work work) {
        String error = "";
        try (ArchiveSession archive =
                new ArchiveSession(installation, work.command(), cancellation, serverRuns)) {
            if (work.stuck().isPresent()
                    && archive.hasCopyOf(files.wal().resolve(work.stuck().get()))) {
                files.dequeue(work.stuck().get());
            }
            error = complete(archive, work);
            unreadableSince = OptionalLong.empty();
        } catch (IOException | IllegalArgumentException e) {
            error = "could not check the WAL archive for gaps: " + ErrorText.of(e);
            unreadableSince = OptionalLong.of(unreadableSince.orElse(System.nanoTime()));
            if (work.plan().progress().isPresent()
                    && System.nanoTime() - unreadableSince.getAsLong()
                            >= UNREADABLE_AFTER.toNanos()) {
                problem = report(work, ArchiveGap.Cause.UNREADABLE, ErrorText.of(e));
            }
        }
        if (!error.isEmpty() && !error.equals(lastError) && !cancellation.cancelled()) {
            LOG.warn("{}; retrying", error);
        }
        lastError = error;
        if (error.isEmpty() && problem.isEmpty() && work.stuck().isEmpty()) {
            delay = FIRST_RETRY;
        } else {
            cancellation.pause(delay);
            delay = delay.compareTo(LAST_RETRY) < 0 ? delay.multipliedBy(2) : delay;
        }
    }

    /** Returns the first error of {@code archive_command}, or an empty text. */
    private String complete(ArchiveSession archive, Work work) throws IOException {
        Optional<HistoryBackfill> history = Optional.empty();
        Optional<ArchiveGap> found = Optional.empty();
        if (work.plan().progress().isPresent()) {
            history =
                    Optional.of(
                            new HistoryBackfill(
                                    installation, archive, work.facts().wal().branch().timeline()));
            found = completeHistory(history.get(), work);
            if (history.get().awaitsArchiver()) {
                // If this lasts, the failing archiver is reported.
                problem = found;
                return "";
            }
        }
        Map<String, String> errors =
                segments.send(archive, work.plan().owed(), work.facts(), work.archiverProgress());
        if (found.isEmpty() && archive.isReadable()) {
            found =
                    errors.entrySet().stream()
                            .filter(it -> isNeededForRecovery(it.getKey(), work))
                            .findFirst()
                            .flatMap(
                                    it ->
                                            report(
                                                    work,
                                                    ArchiveGap.Cause.NOT_ARCHIVED,
                                                    it.getValue()));
        }
        if (found.isEmpty() && history.isPresent()) {
            found = findLoss(archive, history.get(), work, errors);
        }
        problem = found;
        return errors.values().stream().findFirst().orElse("");
    }

    private Optional<ArchiveGap> completeHistory(HistoryBackfill history, Work work)
            throws IOException {
        try {
            if (historyChecked) {
                return Optional.empty();
            }
            if (!history.complete()) {
                return report(work, ArchiveGap.Cause.CONFLICT, history.describeConflict());
            }
            historyChecked = !history.awaitsArchiver();
            return Optional.empty();
        } catch (NotArchivedException e) {
            return report(work, ArchiveGap.Cause.NOT_ARCHIVED, e.getMessage());
        }
    }

    /** A copy can also be of an abandoned timeline, or of a gap that the operator has accepted. */
    private static boolean isNeededForRecovery(String name, Work work) {
        WalSegments wal = work.facts().wal();
        return wal.contains(name)
                && work.plan()
                        .progress()
                        .filter(it -> !it.covers(wal.start(wal.number(name))))
                        .isPresent();
    }

    private Optional<ArchiveGap> findLoss(
            ArchiveSession archive, HistoryBackfill history, Work work, Map<String, String> errors)
            throws IOException {
        GapSearch search = new GapSearch(archive, work.facts().wal(), segments.archived);
        if (unknownBefore.isPresent()) {
            foundGap = search.before(unknownBefore.getAsLong());
            history.requireReachable();
            unknownBefore = OptionalLong.empty();
        }
        Optional<Gap> published = work.plan().progress().flatMap(ArchiveProgress::gap);
        Optional<Gap> gap = published.isPresent() ? search.narrow(published.get()) : published;
        // While the gap shrinks, another member is filling it.
        boolean stable = gap.equals(lastGap);
        lastGap = gap;
        if (gap.isEmpty()
                || errors.containsKey(
                        work.facts().wal().name(work.facts().wal().number(gap.get().from())))) {
            return Optional.empty();
        }
        history.requireReachable();
        gapBackedUp = stable && search.hasBackupAfter(gap.get(), installation.get().dataPath());
        return report(work, ArchiveGap.Cause.LOST, search.describe(gap.get()));
    }

    private Optional<ArchiveGap> report(Work work, ArchiveGap.Cause cause, String detail) {
        int timeline = work.facts().wal().branch().timeline();
        return Optional.of(
                new ArchiveGap(
                        cause,
                        timeline,
                        SqlErrors.oneLine(detail),
                        files.dismissal(timeline).toAbsolutePath().toString()));
    }
}
