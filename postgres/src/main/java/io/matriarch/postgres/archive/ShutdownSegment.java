package io.matriarch.postgres.archive;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.postgres.conf.StoppedSettings;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.server.ControlFile;
import io.matriarch.postgres.server.DcsCache;
import io.matriarch.postgres.server.HalfRewound;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.wal.WalDirectory;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Archives the WAL segment that contains the shutdown checkpoint of a demoted primary.
 *
 * <p>PostgreSQL does not archive that segment, because it is not full. A cluster that reads only
 * the archive would be promoted before the checkpoint, and the former primary could not follow it.
 */
public final class ShutdownSegment {
    private static final Logger log = LoggerFactory.getLogger(ShutdownSegment.class);

    /** The same as in PostgreSQL's archiver. */
    private static final int ATTEMPTS = 3;

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    private static final Duration POSTPONEMENT = Duration.ofSeconds(3);

    private final Supplier<Installation> installation;
    private final DcsCache dcs;
    private final StoppedSettings settings;

    public ShutdownSegment(
            Supplier<Installation> installation, DcsCache dcs, StoppedSettings settings) {
        this.installation = installation;
        this.dcs = dcs;
        this.settings = settings;
    }

    /**
     * Archives the segment, and earlier ones that are still waiting, within {@code pg_ctl_timeout}.
     * Does nothing unless a primary with archiving was shut down cleanly.
     *
     * @param onlyArchive the clusters do not stream from each other. If they do, a failure is only
     *     logged, because the other cluster gets the WAL from the started server.
     * @return why the server must not start yet
     */
    public Optional<String> archive(boolean onlyArchive, Cancellation cancellation) {
        String segment = installation.get().control().get("Latest checkpoint's REDO WAL file");
        if (segment == null
                || !endsTheLatestTimeline()
                || Files.exists(WalDirectory.status(wal().resolve(segment), "done"))) {
            return Optional.empty();
        }
        try {
            archiveUpTo(segment, cancellation);
            return Optional.empty();
        } catch (IOException e) {
            if (cancellation.cancelled()) {
                return Optional.empty();
            }
            String error =
                    "could not archive the WAL up to the shutdown checkpoint: " + ErrorText.of(e);
            Path last = wal().resolve(segment);
            if (!onlyArchive) {
                log.error(
                        "{}; if the other cluster replicates only from the archive, archive the segments up to {} by hand before you promote it",
                        error,
                        last);
                return Optional.empty();
            }
            // The HA loop repeats the start at once.
            cancellation.pause(POSTPONEMENT);
            return Optional.of(
                    "%s; the other cluster would lack that WAL. Repair archiving, or archive the segments up to %s by hand and create %s"
                            .formatted(error, last, WalDirectory.status(last, "done")));
        }
    }

    private void archiveUpTo(String segment, Cancellation cancellation) throws IOException {
        Optional<String> command = archiveCommand();
        if (command.isEmpty()) {
            return;
        }
        long deadline = System.nanoTime() + installation.get().config().pgCtlTimeout().toNanos();
        SortedSet<String> segments = new TreeSet<>(new OutboxFiles(installation).queue());
        segments.removeIf(name -> !Files.exists(wal().resolve(name)));
        segments.add(segment);
        for (String name : segments) {
            archive(command.get(), name, deadline, cancellation);
        }
        log.info("archived WAL segment {}, which contains the shutdown checkpoint", segment);
    }

    /** If another member was promoted since, the checkpoint may be past the fork. */
    private boolean endsTheLatestTimeline() {
        int lastEnded =
                dcs.view().flatMap(ClusterView::history).orElse(List.of()).stream()
                        .mapToInt(HistoryLine::timeline)
                        .max()
                        .orElse(0);
        return !new HalfRewound(installation).present()
                && ControlFile.head(installation.get())
                        .filter(head -> head.state() == ControlFile.State.SHUT_DOWN)
                        .filter(head -> head.timeline() > lastEnded)
                        .isPresent();
    }

    /** Empty if the server does not archive. */
    private Optional<String> archiveCommand() throws IOException {
        if (settings.get("archive_mode").orElse("off").equals("off")) {
            return Optional.empty();
        }
        if (PostgresFeature.ARCHIVE_LIBRARY.isIn(installation.get().directory().major())
                && settings.get("archive_library").isPresent()) {
            throw new IOException("archive_library cannot be used while PostgreSQL is stopped");
        }
        return settings.get("archive_command");
    }

    private void archive(String command, String name, long deadline, Cancellation cancellation)
            throws IOException {
        WalArchive archive = new WalArchive(installation, "shutdown");
        for (int attempt = 1; true; attempt++) {
            Duration left = Duration.ofNanos(deadline - System.nanoTime());
            Commands.Result result = archive.push(command, wal().resolve(name), left, cancellation);
            if (result.ok()) {
                new OutboxFiles(installation).dequeue(name);
                return;
            }
            if (result.code() < 0) {
                throw new IOException(
                        "archive_command did not finish within %d s"
                                .formatted(installation.get().config().pgCtlTimeout().toSeconds()));
            }
            if (attempt == ATTEMPTS || !cancellation.pause(RETRY_INTERVAL)) {
                throw new IOException(
                        "archive_command failed for " + name + ": " + result.lastLine());
            }
        }
    }

    private Path wal() {
        return installation.get().dataPath().resolve("pg_wal");
    }
}
