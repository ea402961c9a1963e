package io.matriarch.engine.port;

import io.matriarch.engine.model.Lsn;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** How far the WAL in a backup repository leads from its backups. */
public sealed interface WalCoverage {
    /** The backup tool cannot list its WAL, or there is no backup to start from. */
    WalCoverage UNLISTED = new Unlisted();

    /** See {@link #UNLISTED}. */
    record Unlisted() implements WalCoverage {}

    /** No window is known, because the primary reports a gap that a listing cannot locate. */
    record Unreliable(String reason) implements WalCoverage {}

    /**
     * The WAL was listed along the history of the leader's timeline.
     *
     * @param windows the oldest first; WAL is missing between them
     * @param gap names the files that are missing after the start of the newest backup, unless they
     *     are still being archived
     * @param unsettled the windows will grow soon: older WAL has not been listed yet, or a new
     *     primary is archiving the WAL of its predecessor
     */
    record Listed(List<RecoveryWindow> windows, Optional<String> gap, boolean unsettled)
            implements WalCoverage {}

    /**
     * A range of restore targets for which the repository has a backup and all WAL.
     *
     * @param from when its oldest backup was finished
     * @param to the end of its last WAL segment
     * @param archivedAt when the repository got that segment; the last commit is earlier
     */
    record RecoveryWindow(Instant from, Lsn to, Instant archivedAt) {}
}
