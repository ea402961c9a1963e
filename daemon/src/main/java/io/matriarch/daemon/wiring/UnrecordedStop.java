package io.matriarch.daemon.wiring;

import io.matriarch.daemon.logging.JournalFile;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.RoleChange;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Completes the journal after PostgreSQL has stopped without a daemon, as in a power failure. */
final class UnrecordedStop {
    private UnrecordedStop() {}

    /** Call before the HA loop starts. Does not wait for the disk. */
    static void addTo(JournalFile journal, Instant lastActive) {
        Instant now = Instant.now();
        journal.afterReading(() -> of(journal.changes(), lastActive, now).ifPresent(journal::add));
    }

    /**
     * The entry that the journal lacks, if it still shows a running server.
     *
     * @param lastActive when the server, which is stopped now, is last known to have run
     * @param daemonStart later entries are those of this daemon
     */
    static Optional<RoleChange> of(
            List<RoleChange> journal, Instant lastActive, Instant daemonStart) {
        return journal.stream()
                .filter(change -> change.at().isBefore(daemonStart))
                .max(Comparator.comparing(RoleChange::at))
                .filter(last -> !last.to().equals(RoleChange.STOPPED))
                .map(last -> stopAfter(last, lastActive));
    }

    private static RoleChange stopAfter(RoleChange last, Instant lastActive) {
        Instant at = Collections.max(List.of(lastActive, last.at().plusMillis(1)));
        String reason =
                "PostgreSQL stopped at about this time without a running daemon, as in a power failure";
        return new RoleChange(
                at,
                last.member(),
                last.to(),
                RoleChange.STOPPED,
                0,
                reason,
                List.of(new RoleChange.Step(at, reason)),
                0,
                Optional.empty(),
                0,
                Lsn.ZERO,
                Optional.empty(),
                Optional.empty(),
                OptionalLong.empty());
    }
}
