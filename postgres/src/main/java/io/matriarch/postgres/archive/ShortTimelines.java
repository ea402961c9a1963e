package io.matriarch.postgres.archive;

import io.matriarch.engine.model.HistoryLine;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.wal.WalDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets standbys stream across a timeline that began and ended within one WAL segment.
 *
 * <p>A WAL sender reads the last segment of a timeline from the file of the next timeline. If the
 * next one ends in that segment too, a promotion with archiving renames the file to {@code
 * .partial}. The WAL sender then reports that the segment "has already been removed".
 */
final class ShortTimelines {
    private static final Logger log = LoggerFactory.getLogger(ShortTimelines.class);

    private ShortTimelines() {}

    /** Recreates each such file from the segment of a later timeline, which begins with its WAL. */
    static void restoreSegments(
            Installation installation, WalDirectory directory, WalDirectory.Timeline current)
            throws IOException {
        Path wal = WalDirectory.path(installation.dataPath());
        int size = directory.segmentSize();
        for (int i = 1; i < current.history().size(); i++) {
            HistoryLine line = current.history().get(i);
            long begin = current.history().get(i - 1).switchedAt().bytes();
            long end = line.switchedAt().bytes();
            Path source = wal.resolve(directory.segmentName(current, end));
            Path file =
                    wal.resolve(
                            directory.segmentName(
                                    new WalDirectory.Timeline(line.timeline(), List.of()), end));
            if (begin / size == end / size && !Files.exists(file) && Files.exists(source)) {
                Path temporary = WalDirectory.copyUpTo(source, end % size);
                // The segment is incomplete, so it must not be archived under this name.
                installation.files().writeDurably(WalDirectory.status(file, "done"), "");
                installation.files().moveDurably(temporary, file);
                log.info(
                        "recreated WAL segment {} for standbys on earlier timelines",
                        file.getFileName());
            }
        }
    }
}
