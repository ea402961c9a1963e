package io.matriarch.postgres.rewind;

import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.postgres.conf.ConfigFiles;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.server.ControlFile;
import io.matriarch.postgres.server.HalfRewound;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.MinRecoveryPoint;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.server.ServerFiles;
import io.matriarch.postgres.wal.HistoryFile;
import io.matriarch.postgres.wal.WalDirectory;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves a stopped server to a timeline that no other server has, so that pg_rewind sees its
 * divergence.
 *
 * <p>pg_rewind relies on pg_control. It does nothing if both timelines have the same number, and it
 * ignores the WAL after a standby's {@link MinRecoveryPoint}, although pages may have changed
 * there. An archive recovery in single-user mode replays that WAL and ends with a shutdown
 * checkpoint on a new timeline. It accepts no connections and archives nothing.
 *
 * <p>The result looks like a cleanly stopped primary and must never be started. The {@link
 * HalfRewound} file is therefore written first. It has a text of its own until pg_rewind starts,
 * because recovery may be repeated only on files that pg_rewind has not changed.
 */
final class PrivateTimeline {
    private static final Logger log = LoggerFactory.getLogger(PrivateTimeline.class);
    private static final Duration LIMIT = Duration.ofDays(7);
    private static final String MARKER =
            "# The data directory is being prepared for pg_rewind, and must not be started.\n"
                    + "# Remove this file if you have replaced the data directory.\n";

    private final Supplier<Installation> installation;
    private final PostmasterTracker tracker;
    private final ConfigFiles files;
    private final HalfRewound halfRewound;

    PrivateTimeline(
            Supplier<Installation> installation,
            PostmasterTracker tracker,
            ConfigFiles files,
            HalfRewound halfRewound) {
        this.installation = installation;
        this.tracker = tracker;
        this.files = files;
        this.halfRewound = halfRewound;
    }

    /** Whether the move has begun, and pg_rewind has not changed any file since. */
    boolean isMarked() throws IOException {
        return ServerFiles.read(halfRewound.file()).filter(MARKER::equals).isPresent();
    }

    /** Durably blocks every start of the server until a rewind has succeeded. */
    void mark() throws IOException {
        installation.get().files().writePrivate(halfRewound.file(), MARKER);
        try (FileChannel parent =
                FileChannel.open(halfRewound.file().getParent(), StandardOpenOption.READ)) {
            parent.force(true);
        }
    }

    /**
     * Moves to a timeline with a higher number than the leader's, so that the number is not in the
     * leader's history. Call {@link #mark} first. Can be repeated after a crash at any point.
     *
     * @return the reason if it failed or was cancelled
     */
    Optional<String> moveAbove(int leaderTimeline, Cancellation cancellation) throws IOException {
        if (isShutDownAbove(leaderTimeline)
                && !installation.get().directory().recoveryConfigured()) {
            return Optional.empty();
        }
        Map<String, String> options = options();
        replayAllWal(options);
        reserveNumbersUpTo(leaderTimeline);
        installation.get().directory().removeRecoverySignals();
        installation
                .get()
                .files()
                .write(installation.get().dataPath().resolve("recovery.signal"), "");
        Map<String, String> environment = new HashMap<>(tracker.staleOwner());
        environment.putAll(halfRewound.environment());
        Commands.Result result =
                installation
                        .get()
                        .commands()
                        .run(
                                CrashRecoverer.singleUser(installation.get(), options),
                                environment,
                                LIMIT,
                                cancellation);
        if (!result.ok() || !isShutDownAbove(leaderTimeline)) {
            log.info("output of the single-user recovery: {}", result.output().strip());
            return Optional.of(result.lastLine());
        }
        log.info("replayed the local WAL in single-user mode to prepare for pg_rewind");
        return Optional.empty();
    }

    /** Recovery may already have reached a later timeline than pg_control shows. */
    private void replayAllWal(Map<String, String> options) throws IOException {
        Optional<MinRecoveryPoint> point = MinRecoveryPoint.read(installation.get());
        if (point.isEmpty()) {
            return;
        }
        WalDirectory.Position end = point.get().endOfWal();
        if (end.timeline() > point.get().known().timeline()) {
            options.put("recovery_target_timeline", Integer.toString(end.timeline()));
        }
        try {
            point.get().raiseTo(end);
        } catch (IOException e) {
            // Only the check for references to missing pages depends on it here.
            log.info("could not raise the minimum recovery point: {}", ErrorText.of(e));
        }
    }

    private boolean isShutDownAbove(int timeline) {
        return ControlFile.head(installation.get())
                .filter(head -> head.state() == ControlFile.State.SHUT_DOWN)
                .filter(head -> head.timeline() > timeline)
                .isPresent();
    }

    /**
     * PostgreSQL takes the first number that has no history file. It does not read these files
     * here, and pg_rewind replaces or removes them.
     */
    private void reserveNumbersUpTo(int last) throws IOException {
        int current =
                new LocalPositions(installation, tracker)
                        .stopped()
                        .map(LocalPositions.Position::timeline)
                        .orElseThrow(() -> new IOException("could not read pg_control"));
        for (int timeline = current + 1; timeline <= last; timeline++) {
            Path file = HistoryFile.of(installation.get().dataPath(), timeline);
            if (!Files.exists(file)) {
                installation.get().files().write(file, "");
            }
        }
    }

    private Map<String, String> options() throws IOException {
        Map<String, String> options = CrashRecoverer.options(installation.get());
        options.put("config_file", files.main().toAbsolutePath().toString());
        // Only the local WAL is replayed, without a delay.
        options.put("restore_command", "false");
        options.put("recovery_target_timeline", "current");
        options.put("recovery_min_apply_delay", "0");
        options.put("hot_standby", "off");
        // The archive must not learn of this timeline, and must lose nothing.
        options.put("archive_mode", "off");
        options.put("archive_cleanup_command", "");
        options.put("recovery_end_command", "");
        // pg_rewind reads the WAL that the two checkpoints would otherwise remove.
        options.put(
                PostgresFeature.WAL_KEEP_SIZE.isIn(installation.get().directory().major())
                        ? "wal_keep_size"
                        : "wal_keep_segments",
                Integer.toString(Integer.MAX_VALUE));
        return options;
    }
}
