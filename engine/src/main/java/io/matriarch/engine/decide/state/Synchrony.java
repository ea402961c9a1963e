package io.matriarch.engine.decide.state;

import io.matriarch.engine.decide.state.LeaderMemory.Reached;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.model.SyncState;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.SynchronousStandbys.Standby;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * What a primary remembers of its synchronous standbys. A standby's word is never remembered as
 * such: whoever has disconnected has to confirm anew.
 *
 * @param key how writing the sync key goes
 * @param before what the key said before this member wrote itself into it, until it takes writes
 * @param leavingSince a standby has asked not to be waited for, monotonic nanoseconds
 * @param asked what PostgreSQL was last told to wait for
 * @param mark the value that is enforced, and from which WAL position
 * @param markAfter an observation that began before this time sets no mark
 * @param heard how far each standby has come, and when that last changed or was all there is
 * @param reachability the standbys whose daemons do not respond
 * @param primarySince when the server was first seen as a primary after a promotion or a start
 */
public record Synchrony(
        Key key,
        Optional<SyncState> before,
        OptionalLong leavingSince,
        Optional<Asked> asked,
        Optional<Mark> mark,
        OptionalLong markAfter,
        Map<String, Reached> heard,
        StandbyReachability reachability,
        OptionalLong primarySince) {
    static final Synchrony START =
            new Synchrony(
                    new Key(false, false, false, Optional.empty()),
                    Optional.empty(),
                    OptionalLong.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    OptionalLong.empty(),
                    Map.of(),
                    StandbyReachability.NONE,
                    OptionalLong.empty());

    /**
     * How writing the sync key goes.
     *
     * @param writing a write is under way
     * @param doubtful a write got no answer: it may still take effect
     * @param contested somebody else changed it since this member was judged fit to lead
     * @param judged the key by which this member was judged, until it writes itself into it
     */
    public record Key(
            boolean writing, boolean doubtful, boolean contested, Optional<SyncState> judged) {
        public boolean isContested(SyncState published) {
            return contested || judged.filter(by -> !by.equals(published)).isPresent();
        }
    }

    /** A value that PostgreSQL was told to take and has not taken is told again after this. */
    private static final Duration TOLD_AGAIN = Duration.ofSeconds(2);

    /**
     * PostgreSQL was told.
     *
     * @param at monotonic nanoseconds
     */
    public record Asked(StandbyNames names, long at) {}

    /**
     * A value that PostgreSQL enforces.
     *
     * @param position a standby that has this has every commit that did not wait by this value
     */
    public record Mark(StandbyNames names, Lsn position) {}

    public Synchrony {
        heard = Map.copyOf(heard);
    }

    /** A look at a primary. */
    public Synchrony look(PostgresStatus status, long at) {
        return new Synchrony(
                key,
                Optional.empty(),
                leavingSince,
                asked,
                mark(status, at),
                markAfter,
                hear(status, at),
                reachability,
                primarySince);
    }

    private Optional<Mark> mark(PostgresStatus status, long at) {
        StandbyNames names = status.synchronous().names();
        return status.synchronous().enforced() && at - markAfter.orElse(at) >= 0
                ? mark.filter(last -> last.names().equals(names))
                        .or(() -> Optional.of(new Mark(names, status.position())))
                : Optional.empty();
    }

    private Map<String, Reached> hear(PostgresStatus status, long at) {
        Map<String, Reached> now = new TreeMap<>();
        for (Standby standby : status.synchronous().streaming()) {
            Reached last = heard.get(standby.name());
            boolean news =
                    last == null
                            || !last.position().equals(standby.reached())
                            || !status.position().after(standby.reached());
            now.put(standby.name(), news ? new Reached(standby.reached(), at) : last);
        }
        return now;
    }

    /** It has confirmed nothing for so long, although there is something to confirm. */
    public boolean isSilent(String standby, Duration patience, long at) {
        return Optional.ofNullable(heard.get(standby))
                .filter(last -> at - last.at() >= patience.toNanos())
                .isPresent();
    }

    public boolean toldLately(StandbyNames names, long now) {
        return asked.filter(a -> a.names().equals(names))
                .filter(a -> now - a.at() < TOLD_AGAIN.toNanos())
                .isPresent();
    }

    /** What is wanted seems to be in force, but PostgreSQL was last told something else. */
    public boolean mayStillSwitch(StandbyNames inForce, StandbyNames wanted) {
        return inForce.equals(wanted) && asked.filter(a -> !a.names().equals(wanted)).isPresent();
    }

    /** A look of this time would show what PostgreSQL was told, if it had taken that. */
    public boolean isOverdue(long lookedAt) {
        return asked.filter(a -> lookedAt - a.at() >= TOLD_AGAIN.toNanos()).isPresent();
    }

    /** Another value may be in force between two looks, so standbys have to confirm anew. */
    public Synchrony telling(StandbyNames names, long now) {
        Optional<Asked> told = Optional.of(new Asked(names, now));
        return new Synchrony(
                key,
                before,
                leavingSince,
                told,
                Optional.empty(),
                markAfter,
                heard,
                reachability,
                primarySince);
    }

    /** A standby has lost what it had confirmed, so the standbys have to confirm again. */
    public Synchrony withoutMark(long now) {
        return new Synchrony(
                key,
                before,
                leavingSince,
                asked,
                Optional.empty(),
                OptionalLong.of(now),
                heard,
                reachability,
                primarySince);
    }

    /** The other members have been asked for their status. */
    public Synchrony surveyed(Situation s) {
        return new Synchrony(
                key,
                before,
                leavingSince,
                asked,
                mark,
                markAfter,
                heard,
                reachability.after(s),
                primarySince);
    }

    public Synchrony withPrimarySince(OptionalLong since) {
        return new Synchrony(
                key, before, leavingSince, asked, mark, markAfter, heard, reachability, since);
    }

    public Synchrony leaving(OptionalLong since) {
        return new Synchrony(
                key, before, since, asked, mark, markAfter, heard, reachability, primarySince);
    }

    /** This member writes itself into the key, and may have to take that back. */
    public Synchrony replacing(Optional<SyncState> old) {
        return new Synchrony(
                key, old, leavingSince, asked, mark, markAfter, heard, reachability, primarySince);
    }

    /** The server may have acknowledged something: what the key said before does not hold. */
    public Synchrony opened() {
        return new Synchrony(
                key,
                Optional.empty(),
                leavingSince,
                asked,
                mark,
                markAfter,
                heard,
                reachability,
                primarySince);
    }

    private Synchrony with(Key next) {
        return new Synchrony(
                next,
                before,
                leavingSince,
                asked,
                mark,
                markAfter,
                heard,
                reachability,
                primarySince);
    }

    /** This member asks for the lease, because by this key it is fit to lead. */
    public Synchrony judgedBy(SyncState published) {
        return with(new Key(key.writing(), key.doubtful(), false, Optional.of(published)));
    }

    public Synchrony beginWrite() {
        return with(new Key(true, key.doubtful(), key.contested(), key.judged()));
    }

    /** The write was applied: nothing that was sent before it can take effect any more. */
    public Synchrony written() {
        return with(new Key(false, false, false, Optional.empty()));
    }

    /** Somebody else changed the key; nothing was written. */
    public Synchrony refused() {
        return with(new Key(false, key.doubtful(), true, key.judged()));
    }

    /** No answer. */
    public Synchrony unanswered(boolean mayTakeEffect) {
        return with(new Key(false, key.doubtful() || mayTakeEffect, key.contested(), key.judged()));
    }
}
