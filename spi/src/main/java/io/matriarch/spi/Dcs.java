package io.matriarch.spi;

import java.util.Optional;
import java.util.Set;

/**
 * One scope in one consensus store, as one member (or a read-only client) uses it. The rules are in
 * {@code CONTRACT.md}; the ids below cite it.
 *
 * <p>Calls block until they are answered or their deadline has passed (D1), and may come from
 * several threads; only {@link #acquire}, {@link #renew}, {@link #release} and {@link #reconfigure}
 * never overlap with each other (S7). Every call may throw {@link DcsException}.
 */
public interface Dcs extends AutoCloseable {
    /** What this backend grants. Answers from memory, never blocks (D5). */
    DcsTraits traits();

    /**
     * One consistent view with versions (R1 to R6).
     *
     * @param scope this backend's own scope, or another below the same namespace
     */
    Snapshot read(Scope scope, Deadline deadline);

    /**
     * Takes the lease if nobody holds it, or if it already is mine by name (L1, L3).
     *
     * @param judged the snapshot in which the caller saw the lease free
     */
    Outcome<Lease> acquire(Snapshot judged, Deadline deadline);

    /**
     * Prolongs the lease: the only proof of leadership (L2, L4 to L8). If the record vanished and
     * nobody took it, it is created again; if it carries my name but another session, it is taken
     * over.
     *
     * @param seen the latest snapshot that the caller has; it may be outdated or empty (L4)
     * @param update the entries to write along with the renewal (L15)
     */
    Outcome<Lease> renew(Snapshot seen, LeaderUpdate update, Deadline deadline);

    /**
     * Gives the lease up: writes {@code lastStatus} first, if given, then deletes the record only
     * if it is mine (L10, L11). Repeating it is harmless, and a refused release should write
     * nothing (L18).
     */
    Outcome<Outcome.Done> release(Lease lease, Optional<Value> lastStatus, Deadline deadline);

    /** Writes the own member record, bound to my session (M1 to M3). */
    Outcome<Outcome.Done> touch(MemberEntry me, Deadline deadline);

    /**
     * Writes or, with an empty value, deletes one entry under a guard (W1 to W7).
     *
     * @param kind any kind but {@link EntryKind#LEADER} and {@link EntryKind#MEMBER}
     * @return the new version; for a deletion, a version that no later entry carries
     */
    Outcome<Version> write(EntryKind kind, Optional<Value> value, Guard guard, Deadline deadline);

    /** Deletes everything below the scope's path (W8). */
    Outcome<Outcome.Done> purge(Deadline deadline);

    /** Applies new timing without losing the lease (S3). */
    void reconfigure(DcsSettings settings);

    /**
     * Applies what the operator changed in the section while the daemon runs, as far as a lease
     * that is held stays what it is: it is neither lost nor moved to another store by it. Whoever
     * calls this takes every changed key that is not returned for one that holds from the next
     * request on. Does not wait for the store; comes from any thread, one call at a time, beside
     * all other calls.
     *
     * @param inForce the section that holds until now: the one of {@link DcsConfig}, with what
     *     earlier calls have applied
     * @param wanted the section as it reads now, under the same name
     * @return the keys that differ and hold only when the backend is opened anew; all of them
     *     unless a backend knows better
     * @throws DcsException.Misconfigured if a value is unusable; then nothing was applied
     */
    default Set<String> reload(Section inForce, Section wanted) {
        return wanted.differences(inForce);
    }

    /**
     * Asks the store's servers who they are and how they do, for an operator who checks them. May
     * be told less than there is, and writes nothing. Deadlines hold as for all calls (D1).
     *
     * @return nothing unless a backend knows more than the other calls tell
     */
    default StoreReport report(Deadline deadline) {
        return StoreReport.NOTHING;
    }

    /**
     * Announces that this process is about to stop, before it releases its lease. A backend that
     * runs a DCS server in this process can hand that server's duties to another one, so that
     * {@link #close} causes no outage. All other calls keep working, during this call and after it.
     * Returns by the deadline (D1), and does not throw if it cannot finish.
     */
    default void prepareToClose(Deadline deadline) {}

    /**
     * Ends all threads and connections within 5 s. Does not release: the lease is left to expire
     * (S5).
     */
    @Override
    void close();
}
