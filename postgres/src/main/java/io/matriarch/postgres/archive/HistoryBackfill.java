package io.matriarch.postgres.archive;

import io.matriarch.engine.model.HistoryLine;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.wal.HistoryFile;
import io.matriarch.postgres.wal.WalDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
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
    private static final Logger log = LoggerFactory.getLogger(HistoryBackfill.class);

    /** How many ancestors are archived again if the archive cannot be read. */
    private static final int UNCHECKED_ANCESTORS = 10;

    private final Supplier<Installation> installation;
    private final BackfillArchive archive;
    private final WalDirectory.Timeline current;

    HistoryBackfill(
            Supplier<Installation> installation,
            BackfillArchive archive,
            WalDirectory.Timeline current) {
        this.installation = installation;
        this.archive = archive;
        this.current = current;
    }

    /**
     * Whether the archive's file of the current timeline is the primary's own. It is archived if it
     * is missing, as it is when archiving was turned on after the promotion.
     */
    boolean currentMatches() throws IOException {
        if (archive.history(current.number()).isEmpty()) {
            offer(current.number());
        }
        return requireCurrent().equals(text(current.number()));
    }

    /** Archives in place of PostgreSQL. False if the archive has another file of that name. */
    boolean archiveCurrentUnlessTaken() throws IOException {
        Optional<String> archived = archive.confirmedHistory(current.number());
        if (archived.isEmpty()) {
            push(current.number());
        } else if (!archived.get().equals(text(current.number()))) {
            return false;
        }
        archive.dequeue(HistoryFile.name(current.number()));
        return true;
    }

    /**
     * {@code restore_command} fails alike for a missing file and an unreachable archive. A file
     * that must be there tells the two apart.
     */
    String requireCurrent() throws IOException {
        return archive.history(current.number())
                .orElseThrow(
                        () ->
                                new IOException(
                                        "restore_command does not find \"%s\""
                                                .formatted(HistoryFile.name(current.number()))));
    }

    /** Newest first, so that recovery never ends its search at a skipped number. */
    void archiveMissing() throws IOException {
        for (int timeline = current.number() - 1; timeline > 1; timeline--) {
            if (!archive.isQueued(HistoryFile.name(timeline)) && isMissing(timeline)) {
                push(timeline);
                log.info(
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
    void offerAncestors() throws IOException {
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
        } catch (BackfillArchive.NotArchivedException e) {
            log.debug("{}; this is expected if the file is already archived", e.getMessage());
        }
    }

    private void push(int timeline) throws IOException {
        Path copy = new BackfillFiles(installation).outgoing().resolve(HistoryFile.name(timeline));
        if (HistoryFile.parse(text(timeline)).isEmpty()) {
            installation.get().files().write(copy, emptyTimeline(timeline));
        } else {
            Files.copy(
                    HistoryFile.of(installation.get().dataPath(), timeline),
                    copy,
                    StandardCopyOption.REPLACE_EXISTING,
                    StandardCopyOption.COPY_ATTRIBUTES);
        }
        archive.push(copy);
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
