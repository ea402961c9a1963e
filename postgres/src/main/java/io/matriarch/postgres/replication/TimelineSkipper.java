package io.matriarch.postgres.replication;

import io.matriarch.postgres.archive.WalArchive;
import io.matriarch.postgres.conf.ArchiveCommand;
import io.matriarch.postgres.conf.Reloader;
import io.matriarch.postgres.conf.RestoreCommand;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.server.ArchiveHold;
import io.matriarch.postgres.server.ControlFile;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.TimelinePlaceholders;
import io.matriarch.postgres.wal.HistoryFile;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the timeline numbers that a promotion must not use, and writes their placeholders. */
final class TimelineSkipper {
    private static final Logger log = LoggerFactory.getLogger(TimelineSkipper.class);

    private final Supplier<Installation> installation;
    private final TimelinePlaceholders placeholders;
    private final Reloader reloader;

    TimelineSkipper(
            Supplier<Installation> installation,
            TimelinePlaceholders placeholders,
            Reloader reloader) {
        this.installation = installation;
        this.placeholders = placeholders;
        this.reloader = reloader;
    }

    /**
     * Skips the numbers that members have used, and those in the WAL archive. A member that reads
     * an archive but cannot complete it skips only the latter, if it can: any other gap would end a
     * recovery early. A failure is logged, and does not prevent the promotion.
     */
    void skipUsed(int highestOfMembers, WalArchive.Patience patience, Cancellation cancellation) {
        Optional<String> command = RestoreCommand.of(installation.get().config());
        boolean archives = ArchiveCommand.isUsed(installation.get().config().parameters());
        if (command.isEmpty() || archives) {
            placeholders.skipThrough(highestOfMembers);
        }
        if (command.isEmpty()) {
            return;
        }
        try {
            skipArchived(command.get(), patience, cancellation);
        } catch (IOException e) {
            log.warn(
                    "could not skip the timeline numbers in the WAL archive: {}; the new timeline"
                            + " may get a number that the archive already has",
                    ErrorText.of(e));
            if (archives) {
                holdArchiver();
            } else {
                placeholders.skipThrough(highestOfMembers);
            }
        }
    }

    private void holdArchiver() {
        try {
            ArchiveHold.begin(installation.get());
            reloader.writeBeforePromotion();
        } catch (IOException e) {
            log.warn(
                    "could not delay archiving until the archive has been checked: {}; a timeline with the same number would be overwritten",
                    ErrorText.of(e));
        }
    }

    private void skipArchived(
            String command, WalArchive.Patience patience, Cancellation cancellation)
            throws IOException {
        WalArchive archive = new WalArchive(installation, "promotion").with(patience);
        int current =
                ControlFile.head(installation.get())
                        .orElseThrow(() -> new IOException("could not read pg_control"))
                        .timeline();
        for (int timeline = current + 1; ; timeline++) {
            if (!Files.exists(HistoryFile.of(installation.get().dataPath(), timeline))) {
                if (archive.history(command, timeline, cancellation).isEmpty()) {
                    return;
                }
                placeholders.write(timeline);
                log.warn(
                        "skipping timeline {}, which is in the WAL archive but not in this member's"
                                + " history; check whether a restored copy of the cluster writes to"
                                + " the same archive",
                        timeline);
            }
        }
    }
}
