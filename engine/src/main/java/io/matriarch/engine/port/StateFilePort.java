package io.matriarch.engine.port;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Term;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * What a daemon saves with the data for the next one. See {@link PostgresPorts} for the threads.
 */
public interface StateFilePort {
    /**
     * Identifies this member's data. It stays the same across restarts and rewinds, and changes as
     * soon as an action that {@link PostgresAction#clonesData clones} has been started. It also
     * changes, with an event, if the data turns out to lack confirmed WAL. Two members that have
     * the same name have different IDs. Reads no disk.
     */
    String memberId();

    /**
     * Sets the position that this member has confirmed to the leader. If a stopped standby has less
     * WAL, the member gets a new ID before that standby starts. Reads no disk.
     *
     * @param position while it is unknown, a standby starts with archive recovery paused, and the
     *     check follows later
     */
    default void expectWal(Optional<Lsn> position) {}

    /**
     * Writes the term and the member ID to disk, with fsync. Lease renewal never waits for this.
     *
     * @param done runs when the attempt has ended; a failure has been logged
     */
    void saveTerm(Term term, Runnable done);

    /** The term that an earlier daemon saved last. */
    Optional<Term> inheritedTerm();

    /** As the last observation of an empty data directory found them. Reads no disk. */
    FormerMembers formerMembers();

    /**
     * Saves that this member acknowledges a leader in failsafe mode.
     *
     * @param done whether it is saved; only then may the acknowledgement be sent
     */
    default void noteAgreement(Agreement agreement, Consumer<Boolean> done) {
        done.accept(true);
    }

    /** The acknowledgement of an earlier daemon, unless it has expired. */
    default Optional<Agreement> inheritedAgreement() {
        return Optional.empty();
    }

    /** Saves the names and URLs that the failsafe key may have, for a start without the DCS. */
    default void noteFailsafe(Map<String, String> members, Consumer<Boolean> done) {
        done.accept(true);
    }

    /** What an earlier daemon has saved with {@link #noteFailsafe}; empty if nothing is known. */
    default Map<String, String> inheritedFailsafe() {
        return Map.of();
    }
}
