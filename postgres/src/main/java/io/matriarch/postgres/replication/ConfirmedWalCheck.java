package io.matriarch.postgres.replication;

import io.matriarch.engine.model.Lsn;
import io.matriarch.postgres.conf.RestoreCommand;
import io.matriarch.postgres.server.ControlFile;
import io.matriarch.postgres.server.Instance;
import io.matriarch.postgres.server.WalDirectory;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the member a new ID if {@code pg_wal} lacks WAL that the member has confirmed, as after a
 * restore of a snapshot. This must happen before the standby replays the WAL archive, which can
 * take it past the floor without bringing back the last commits.
 */
public final class ConfirmedWalCheck {
    private static final Logger log = LoggerFactory.getLogger(ConfirmedWalCheck.class);

    private final Instance instance;
    private final Executor background;
    private final Runnable idChanged;

    /** An earlier daemon may have left the pause file. */
    private final AtomicBoolean mayBePaused = new AtomicBoolean(true);

    /**
     * @param idChanged runs after the new ID has been saved
     */
    public ConfirmedWalCheck(Instance instance, Executor background, Runnable idChanged) {
        this.instance = instance;
        this.background = background;
        this.idChanged = idChanged;
    }

    /**
     * Call before a stopped server starts as a standby.
     *
     * @param confirmed if it is not known yet, archive recovery is paused until {@link #resume}
     */
    public synchronized void beforeStart(Optional<Lsn> confirmed) throws IOException {
        if (confirmed.isPresent()) {
            check(confirmed.get());
        } else if (RestoreCommand.restricted(instance.config()).isPresent()) {
            instance.files().write(pauseFile(), "");
            mayBePaused.set(true);
            log.info("this standby does not read the WAL archive until the DCS responds");
        }
    }

    /** Runs the check in the background if archive recovery is paused. Reads no disk. */
    public void resume(Lsn confirmed) {
        if (mayBePaused.getAndSet(false)) {
            background.execute(() -> checkIfPaused(confirmed));
        }
    }

    private synchronized void checkIfPaused(Lsn confirmed) {
        try {
            if (Files.exists(pauseFile())) {
                check(confirmed);
                log.info("this standby reads the WAL archive again");
            }
        } catch (IOException e) {
            mayBePaused.set(true);
            log.warn("could not remove {}: {}; retrying", pauseFile(), ErrorText.of(e));
        }
    }

    private void check(Lsn confirmed) throws IOException {
        Optional<String> missing = confirmed.isZero() ? Optional.empty() : missingWal(confirmed);
        if (missing.isPresent()) {
            instance.termFile().renewId();
            instance.termFile().write();
            idChanged.run();
            log.warn(
                    "this member has confirmed WAL up to {}, but {}; its data may be from a backup or"
                            + " a snapshot, so it counts in no synchronous set until a leader lists it again",
                    confirmed,
                    missing.get());
        }
        Files.deleteIfExists(pauseFile());
    }

    /** Why the WAL does not reach the position; empty if it does. */
    private Optional<String> missingWal(Lsn position) {
        Optional<ControlFile.Head> head = ControlFile.head(instance);
        // PostgreSQL does not start without pg_control.
        if (head.isEmpty() || !position.after(head.get().checkpoint())) {
            return Optional.empty();
        }
        Lsn checkpoint = head.get().checkpoint();
        try {
            Optional<Lsn> end =
                    WalDirectory.read(instance.dataPath())
                            .endBefore(position, head.get().timeline(), checkpoint);
            // A restartpoint of a running standby may have removed segments during the scan.
            boolean moved =
                    ControlFile.head(instance)
                            .filter(now -> now.checkpoint().after(checkpoint))
                            .isPresent();
            return end.isPresent() && moved
                    ? missingWal(position)
                    : end.map(lsn -> "its WAL ends at " + lsn);
        } catch (IOException | IllegalArgumentException e) {
            return Optional.of("its WAL could not be read: " + ErrorText.of(e));
        }
    }

    private Path pauseFile() {
        return instance.dataPath().resolve(RestoreCommand.PAUSE_FILE);
    }
}
