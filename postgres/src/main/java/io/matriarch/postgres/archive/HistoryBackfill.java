package io.matriarch.postgres.archive;

import io.matriarch.engine.model.HistoryLine;
import io.matriarch.postgres.server.ArchiveHold;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.TimelinePlaceholders;
import io.matriarch.postgres.wal.HistoryFile;
import io.matriarch.postgres.wal.WalDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the WAL archive a history file for each number up to the primary's timeline. Recovery tries
 * the numbers in order, and stops at the first one that is missing.
 */
final class HistoryBackfill {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryBackfill.class);

    /** How many ancestors are archived again if the archive cannot be read. */
    private static final int UNCHECKED_ANCESTORS = 10;

    private final Supplier<Installation> installation;
    private final ArchiveSession archive;
    private final OutboxFiles files;
    private final WalDirectory.Timeline current;

    HistoryBackfill(Supplier<Installation> installation, ArchiveSession archive, int timeline)
            throws IOException {
        this.installation = installation;
        this.archive = archive;
        this.files = new OutboxFiles(installation);
        this.current = WalDirectory.timeline(installation.get().dataPath(), timeline);
    }

    /**
     * Returns false if the archive has another timeline with the primary's number. Nothing is
     * archived while this {@link #awaitsArchiver}.
     */
    boolean complete() throws IOException {
        if (current.history().isEmpty()) {
            return true;
        }
        Path data = installation.get().dataPath();
        // A restored backup lacks the older history files, which standbys request too.
        TimelinePlaceholders.installHistory(
                installation.get().files(), data, 1, current.number(), text(current.number()));
        ShortTimelines.restoreSegments(installation.get(), WalDirectory.read(data), current);
        if (ArchiveHold.isHeld(installation.get())) {
            // An archive that refuses connections also seems to lack the file, so the hold ends
            // only when the file has been archived directly after the check.
            if (archive.isReadable() && !archiveCurrentUnlessTaken()) {
                return false;
            }
            LOG.info("resumed archiving of timeline {}", current.number());
        }
        ArchiveHold.release(installation.get());
        if (awaitsArchiver()) {
            return true;
        }
        if (!archive.isReadable()) {
            offerAncestors();
            LOG.warn(
                    "cannot check the WAL archive for gaps before timeline {}: restore_command is not set in postgresql.recovery_conf",
                    current.number());
            return true;
        }
        if (!currentMatches()) {
            return false;
        }
        archiveMissing();
        return true;
    }

    /** The archiver begins with the history file, so the archive may be unavailable. */
    boolean awaitsArchiver() {
        return files.isQueued(HistoryFile.name(current.number()));
    }

    String describeConflict() {
        return "\"%s\" in the archive differs from the file in pg_wal"
                .formatted(HistoryFile.name(current.number()));
    }

    /** Fails if the archive is unreachable, as far as that can be checked. */
    void requireReachable() throws IOException {
        if (archive.isReadable() && !current.history().isEmpty()) {
            requireCurrent();
        }
    }

    /**
     * Whether the archive's file of the current timeline is the primary's own. It is archived if it
     * is missing, as it is when archiving was turned on after the promotion.
     */
    private boolean currentMatches() throws IOException {
        if (archive.history(current.number()).isEmpty()) {
            offer(current.number());
        }
        return requireCurrent().equals(text(current.number()));
    }

    /** Archives in place of PostgreSQL. False if the archive has another file of that name. */
    private boolean archiveCurrentUnlessTaken() throws IOException {
        Optional<String> archived = archive.confirmedHistory(current.number());
        if (archived.isEmpty()) {
            push(current.number());
        } else if (!archived.get().equals(text(current.number()))) {
            return false;
        }
        files.dequeue(HistoryFile.name(current.number()));
        return true;
    }

    /**
     * {@code restore_command} fails alike for a missing file and an unreachable archive. A file
     * that must be there tells the two apart.
     */
    private String requireCurrent() throws IOException {
        return archive.history(current.number())
                .orElseThrow(
                        () ->
                                new IOException(
                                        "restore_command does not find \"%s\""
                                                .formatted(HistoryFile.name(current.number()))));
    }

    /** Newest first, so that recovery never ends its search at a skipped number. */
    private void archiveMissing() throws IOException {
        for (int timeline = current.number() - 1; timeline > 1; timeline--) {
            if (!files.isQueued(HistoryFile.name(timeline)) && isMissing(timeline)) {
                push(timeline);
                LOG.info(
                        "archived {}, which was missing in the WAL archive",
                        HistoryFile.name(timeline));
            }
        }
    }

    /** Asks twice, because the file of a skipped number must never replace a real one. */
    private boolean isMissing(int timeline) throws IOException {
        if (archive.history(timeline).isPresent()) {
            return false;
        }
        requireCurrent();
        return archive.history(timeline).isEmpty();
    }

    /** An ancestor's file is the same on all members, so archiving it twice does no harm. */
    private void offerAncestors() throws IOException {
        List<HistoryLine> lines = current.history();
        for (HistoryLine line :
                lines.subList(Math.max(0, lines.size() - UNCHECKED_ANCESTORS), lines.size())) {
            if (line.timeline() > 1) {
                offer(line.timeline());
            }
        }
    }

    private void offer(int timeline) throws IOException {
        try {
            push(timeline);
        } catch (ArchiveSession.NotArchivedException e) {
            LOG.debug("{}; this is expected if the file is already archived", e.getMessage());
        }
    }

    private void push(int timeline) throws IOException {
        if (HistoryFile.parse(text(timeline)).isEmpty()) {
            Path copy = archive.outgoing(HistoryFile.name(timeline));
            installation.get().files().write(copy, emptyTimeline(timeline));
            archive.push(copy);
        } else {
            archive.push(archive.prepare(HistoryFile.of(installation.get().dataPath(), timeline)));
        }
    }

    /**
     * The file for a skipped number. Barman rejects one without a switchpoint, so this describes a
     * timeline that forks together with the next real one, and has no WAL.
     */
    private String emptyTimeline(int skipped) throws IOException {
        int next =
                current.history().stream()
                        .map(HistoryLine::timeline)
                        .filter(timeline -> timeline > skipped)
                        .findFirst()
                        .orElse(current.number());
        return text(next);
    }

    private String text(int timeline) throws IOException {
        return HistoryFile.text(HistoryFile.of(installation.get().dataPath(), timeline));
    }
}
