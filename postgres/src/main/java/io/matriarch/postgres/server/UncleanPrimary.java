package io.matriarch.postgres.server;

import io.matriarch.engine.model.Lsn;
import io.matriarch.postgres.wal.WalDirectory;
import io.matriarch.postgres.wal.WalTail;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The pg_control of a primary that is running or has crashed: its next start needs crash recovery.
 *
 * @param redo where that recovery begins
 * @param timeline where it ends; after a promotion, this is newer than the checkpoint's timeline
 */
public record UncleanPrimary(ControlFile.State state, Lsn checkpoint, Lsn redo, int timeline) {
    // Offsets in ControlFileData, which are the same in versions 12 to 18
    private static final int REDO = 40;
    private static final int BACKUP_START = 152;
    private static final int LENGTH = 160;

    /** Empty after a clean shutdown, and for a standby or a base backup. Starts no program. */
    public static Optional<UncleanPrimary> read(Path dataDirectory) throws IOException {
        ByteBuffer bytes = ControlFile.read(dataDirectory, LENGTH);
        ControlFile.Head head =
                ControlFile.parse(bytes)
                        .orElseThrow(() -> new IOException("pg_control has an unknown format"));
        boolean unclean =
                head.state() == ControlFile.State.IN_PRODUCTION
                        || head.state() == ControlFile.State.SHUTTING_DOWN
                        || head.state() == ControlFile.State.IN_CRASH_RECOVERY;
        if (!unclean
                || bytes.getLong(BACKUP_START) != 0
                || Files.exists(dataDirectory.resolve("backup_label"))
                || Files.exists(dataDirectory.resolve("recovery.signal"))) {
            return Optional.empty();
        }
        return Optional.of(
                new UncleanPrimary(
                        head.state(),
                        head.checkpoint(),
                        new Lsn(bytes.getLong(REDO)),
                        Math.max(head.timeline(), bytes.getInt(MinRecoveryPoint.TIMELINE))));
    }

    /** The WAL from the checkpoint on. */
    public WalTail wal(Path dataDirectory) throws IOException {
        return WalTail.find(
                dataDirectory, WalDirectory.timeline(dataDirectory, timeline), checkpoint);
    }
}
