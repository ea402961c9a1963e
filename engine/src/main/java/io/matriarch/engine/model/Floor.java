package io.matriarch.engine.model;

import io.matriarch.spi.Version;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What a leader in synchronous mode publishes in {@code /status} about its acknowledged commits. A
 * member that has less WAL than the floor lacks some of them, whatever the synchronous set says.
 *
 * @param term the number of the leader's term
 * @param position the end of a WAL record that enough standbys have flushed to acknowledge a commit
 * @param listed a position that every listed standby has flushed. Release 602306fa has only this.
 * @param flushed how far the leader and each listed standby have flushed; at most {@code position}
 * @param end present after a clean handover
 */
public record Floor(
        String systemId,
        long term,
        WalPosition position,
        Lsn listed,
        Map<String, Lsn> flushed,
        Optional<End> end) {

    /**
     * The final position of a term. A member that has this much WAL has every commit.
     *
     * @param syncVersion the version of the {@code /sync} key at the handover. Each later leader
     *     writes that key before its promotion, which makes the position void.
     */
    public record End(Lsn position, Version syncVersion) {}

    public Floor {
        Map<String, Lsn> byName = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        byName.putAll(flushed);
        flushed = Collections.unmodifiableMap(byName);
    }

    /** How far this listed member is known to have flushed. */
    public Lsn flushedBy(String member) {
        return flushed.isEmpty() ? listed : flushed.getOrDefault(member, Lsn.ZERO);
    }

    /** The same floor with or without a final position. */
    public Floor with(Optional<End> next) {
        return new Floor(systemId, term, position, listed, flushed, next);
    }
}
