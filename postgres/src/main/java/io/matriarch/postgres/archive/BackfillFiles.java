package io.matriarch.postgres.archive;

import io.matriarch.postgres.os.FileTrees;
import io.matriarch.postgres.server.ArchiveHold;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.wal.WalDirectory;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files in {@code pg_wal} with which a primary completes the WAL archive.
 *
 * <p>The first checkpoint after a promotion removes the segments of the former primary. Hard links
 * keep them without delaying the promotion, and {@code wal_recycle} is off meanwhile. If PostgreSQL
 * overwrites a segment regardless, it begins with the header, so a stale link is recognized.
 */
public final class BackfillFiles {
    private static final Logger log = LoggerFactory.getLogger(BackfillFiles.class);

    private static final String DIRECTORY = ArchiveHold.DIRECTORY;

    private static final String CHECKED = "matriarch_archive_checked_";
    private static final int MIN_FREE_PERCENT = 5;

    private final Supplier<Installation> installation;

    public BackfillFiles(Supplier<Installation> installation) {
        this.installation = installation;
    }

    Path wal() {
        return WalDirectory.path(installation.get().dataPath());
    }

    /** Holds the one file that is being archived. */
    Path outgoing() {
        return wal().resolve(DIRECTORY).resolve("outgoing");
    }

    private Path links() {
        return ArchiveHold.links(installation.get());
    }

    /** Names the newest segment that neither the archive nor this member has. */
    Path lostSegment() {
        return wal().resolve(DIRECTORY).resolve("lost");
    }

    /** Exists when the archive is complete up to this timeline, or the operator accepts its gap. */
    Path checked(int timeline) {
        return wal().resolve(CHECKED + timeline);
    }

    void create() throws IOException {
        for (Path directory :
                List.of(
                        wal().resolve(DIRECTORY),
                        outgoing(),
                        outgoing().resolve("archive_status"))) {
            installation.get().files().createDirectory(directory);
        }
    }

    /** Call this before a promotion. A failure is logged, and does not prevent the promotion. */
    public void linkSegments() {
        try {
            create();
            installation.get().files().createDirectory(links());
            for (String name : WalDirectory.fileNames(installation.get().dataPath())) {
                if (WalDirectory.isSegment(name)
                        && Files.exists(WalDirectory.status(wal().resolve(name), "done"))) {
                    link(name);
                }
            }
        } catch (IOException e) {
            log.warn(
                    "could not keep the former primary's WAL segments: {}; a checkpoint may remove segments that the archive lacks",
                    ErrorText.of(e));
        }
    }

    /** See {@link ArchiveHold}. It ends with {@link #remove} at the latest. */
    public void holdArchiver() throws IOException {
        create();
        installation.get().files().writeDurably(ArchiveHold.file(installation.get()), "");
    }

    private void link(String name) throws IOException {
        try {
            Files.deleteIfExists(links().resolve(name));
            Files.createLink(links().resolve(name), wal().resolve(name));
        } catch (NoSuchFileException e) {
            log.debug("a restartpoint has just removed {}", name);
        }
    }

    /** The path of a segment, which may be missing or overwritten. */
    Path segment(String name) {
        return Files.exists(links().resolve(name)) ? links().resolve(name) : wal().resolve(name);
    }

    void unlinkSegments() throws IOException {
        FileTrees.delete(links());
    }

    /** A full disk would stop the primary, which is worse than a gap in the archive. */
    void unlinkSegmentsIfDiskIsFull() throws IOException {
        FileStore disk = Files.getFileStore(wal());
        if (disk.getUsableSpace() < disk.getTotalSpace() / 100 * MIN_FREE_PERCENT) {
            unlinkSegments();
        }
    }

    void markChecked(int timeline) throws IOException {
        try (DirectoryStream<Path> earlier = Files.newDirectoryStream(wal(), CHECKED + "*")) {
            for (Path file : earlier) {
                Files.delete(file);
            }
        }
        installation.get().files().write(checked(timeline), "");
    }

    void remove() throws IOException {
        FileTrees.delete(wal().resolve(DIRECTORY));
    }
}
