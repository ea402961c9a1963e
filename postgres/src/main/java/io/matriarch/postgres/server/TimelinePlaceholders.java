package io.matriarch.postgres.server;

import io.matriarch.engine.model.HistoryLine;
import io.matriarch.postgres.wal.HistoryFile;
import io.matriarch.postgres.wal.WalDirectory;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a promotion skip timeline numbers that other members or the WAL archive have used.
 *
 * <p>PostgreSQL takes the first number that has no history file. A placeholder is a history file
 * with only a comment. It stays after the promotion, because a WAL receiver requests the file of
 * every number between its own timeline and the primary's. It gets no {@code .ready} file, so it is
 * not archived over the real history file of that number. For standbys that archive, see {@code
 * ArchiveCommand}.
 */
public final class TimelinePlaceholders {
    private static final Logger log = LoggerFactory.getLogger(TimelinePlaceholders.class);

    /** Identifies a placeholder, also one that another member wrote. Do not change it. */
    public static final String COMMENT = "# Matriarch skipped this timeline number.";

    private static final String TEXT = COMMENT + "\n";

    /** A larger gap comes from a wrong value in the DCS. */
    private static final int MAX_GAP = 100;

    private final Supplier<Installation> installation;

    public TimelinePlaceholders(Supplier<Installation> installation) {
        this.installation = installation;
    }

    /**
     * Writes the placeholders that make the next timeline higher than this one. A failure does not
     * prevent the promotion: members also tell timelines apart by their switchpoints.
     */
    public void skipThrough(int highest) {
        int current =
                ControlFile.head(installation.get())
                        .map(ControlFile.Head::timeline)
                        .orElse(highest);
        if (highest <= current) {
            return;
        }
        if (highest - current > MAX_GAP) {
            log.warn(
                    "cannot skip the timeline numbers from {} to {}: the limit is {}; the new"
                            + " timeline may get a number that another member has used",
                    current + 1,
                    highest,
                    MAX_GAP);
            return;
        }
        try {
            for (int timeline = current + 1; timeline <= highest; timeline++) {
                if (write(timeline)) {
                    log.info("skipping timeline {}, which another member may have used", timeline);
                }
            }
        } catch (IOException e) {
            log.warn(
                    "could not write a placeholder history file: {}; the new timeline may get a"
                            + " number that another member has used",
                    ErrorText.of(e));
        }
    }

    /** Writes one placeholder. Returns false if that number has a history file already. */
    public boolean write(int timeline) throws IOException {
        return write(installation.get().files(), installation.get().dataPath(), timeline);
    }

    /** The same in any data directory. */
    public static boolean write(ServerFiles files, Path data, int timeline) throws IOException {
        Path file = HistoryFile.of(data, timeline);
        if (Files.exists(file)) {
            return false;
        }
        // The directory is synced with the real history file that follows.
        files.write(file, TEXT);
        return true;
    }

    /**
     * Turns the history file of a timeline that this server has never been on into a placeholder.
     */
    public void replace(int timeline) throws IOException {
        installation
                .get()
                .files()
                .writeDurably(HistoryFile.of(installation.get().dataPath(), timeline), TEXT);
    }

    /**
     * Removes the placeholders above the newest real timeline. A standby would take the last one
     * for the latest timeline, and fail to start.
     */
    public void removeUnused() {
        removeUnused(installation.get().dataPath());
    }

    /** The same in any data directory. */
    public static void removeUnused(Path data) {
        try {
            for (int timeline : WalDirectory.timelines(WalDirectory.fileNames(data))) {
                Path file = HistoryFile.of(data, timeline);
                if (!HistoryFile.text(file).equals(TEXT)) {
                    return;
                }
                Files.delete(file);
                log.info("removed the unused placeholder {}", file);
            }
        } catch (IOException e) {
            log.warn("could not check for unused placeholder history files: {}", ErrorText.of(e));
        }
    }

    /**
     * Writes the missing history files from the local timeline to the newest one. Recovery finds a
     * timeline only if every number before it has a file. The newest file is written last, so an
     * interrupted call is repeated.
     */
    public static void installHistory(
            ServerFiles files, Path data, int local, int newest, String text) throws IOException {
        List<Integer> ancestors =
                HistoryFile.parse(text).stream().map(HistoryLine::timeline).toList();
        for (int timeline = Math.max(2, local); timeline <= newest; timeline++) {
            if (timeline != newest && !ancestors.contains(timeline)) {
                if (timeline > local) {
                    write(files, data, timeline);
                }
            } else if (!Files.exists(HistoryFile.of(data, timeline))) {
                files.writeDurably(
                        HistoryFile.of(data, timeline),
                        timeline == newest ? text : historyOfAncestor(text, timeline));
            }
        }
    }

    /** A history file begins with a copy of its parent's file. */
    private static String historyOfAncestor(String text, int ancestor) {
        return text.lines()
                        .takeWhile(line -> !line.startsWith(ancestor + "\t"))
                        .collect(Collectors.joining("\n"))
                        .stripTrailing()
                + "\n";
    }
}
