package io.matriarch.engine.decide.state;

import io.matriarch.spi.Lease;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/**
 * What this member may believe about its own lease. The store proves it, and while the store is
 * silent so does the word of all members that could take it; one date comes of both.
 *
 * @param state the last word of the store
 * @param lease the last proof; only {@link State#HELD}, {@link State#UNPROVEN} and {@link
 *     State#INHERITED} have one
 * @param effectiveTtl what the store grants
 * @param found others may have led between the moment when this member was judged fit to lead and
 *     the first proof: the record was found to carry its name, or the answer took long
 * @param consent of the members that could take it
 */
public record LeaseBelief(
        State state, Optional<Lease> lease, Duration effectiveTtl, boolean found, Consent consent) {
    private static final Duration LEAST_STOP = Duration.ofSeconds(2);
    private static final Duration MOST_STOP = Duration.ofSeconds(10);

    /** The last word of the store. */
    public enum State {
        /** Nothing was ever proven, or the lease was released. */
        NONE,
        /** The last renewal or acquisition was applied. */
        HELD,
        /** The last renewal got no answer; the old proof stands until its end. */
        UNPROVEN,
        /**
         * An earlier process of this member had it; this one has not proven it. Nothing may be done
         * in its name, but a primary that still runs must end with it.
         */
        INHERITED,
        /** The store said that the lease is not ours. */
        REFUSED,
        /** It was given up, and the store has not confirmed that yet. */
        RELEASING
    }

    public LeaseBelief {
        Objects.requireNonNull(state, "state");
        Objects.requireNonNull(lease, "lease");
        Objects.requireNonNull(effectiveTtl, "effectiveTtl");
        Objects.requireNonNull(consent, "consent");
    }

    /** By the word of the store alone. */
    public LeaseBelief(State state, Optional<Lease> lease, Duration effectiveTtl, boolean found) {
        this(state, lease, effectiveTtl, found, Consent.NONE);
    }

    /** Before anything was proven. */
    public static LeaseBelief none(Duration ttl) {
        return new LeaseBelief(State.NONE, Optional.empty(), ttl, false);
    }

    /**
     * Clock drift and scheduling that a deadline must survive: 1 % of the ttl and 100 ms. Two
     * monotonic clocks of sound hardware drift by far less than 1 % apart.
     */
    public Duration margin() {
        return part(100).plusMillis(100);
    }

    /**
     * The time that stopping PostgreSQL may take before the lease can pass on: ttl/5, 2 s to 10 s;
     * but a quarter of a lease below 8 s, so that renewals come before it.
     */
    public Duration stopBudget() {
        Duration quarter = part(4);
        Duration fifth = part(5);
        Duration atLeast = quarter.compareTo(LEAST_STOP) < 0 ? quarter : LEAST_STOP;
        Duration enough = fifth.compareTo(atLeast) < 0 ? atLeast : fifth;
        return enough.compareTo(MOST_STOP) > 0 ? MOST_STOP : enough;
    }

    /** Asked several times in each decision, where {@link Duration#dividedBy} is a slow way. */
    private Duration part(int divisor) {
        return Duration.ofNanos(effectiveTtl.toNanos() / divisor);
    }

    /** Nanoseconds by which no server process may be able to write any more. */
    public long writesEndAt() {
        return lease.map(l -> provenUntil(l) - margin().toNanos()).orElse(Long.MIN_VALUE);
    }

    private long provenUntil(Lease byStore) {
        return restsOnMembers() ? agreedUntil() : byStore.validUntil();
    }

    /** Counted from before they were asked, as the proofs of the store are. */
    private long agreedUntil() {
        Duration lasts = effectiveTtl.compareTo(Consent.LASTS) < 0 ? effectiveTtl : Consent.LASTS;
        return consent.agreedAt().orElseThrow() + lasts.toNanos();
    }

    /** What the members have agreed to outlasts what the store has proven. */
    public boolean restsOnMembers() {
        return lease.isPresent()
                && consent.agreedAt().isPresent()
                && agreedUntil() - lease.get().validUntil() > 0;
    }

    /**
     * Nanoseconds at which the members have to be asked, if the store has proven nothing new by
     * then: a quarter of the ttl before the stop would have to begin. A failure of the store is not
     * waited for, because it may be told too late.
     */
    public long askMembersAt() {
        Duration before = margin().plus(stopBudget()).plus(effectiveTtl.dividedBy(4));
        return lease.map(l -> l.validUntil() - before.toNanos()).orElse(Long.MAX_VALUE);
    }

    /**
     * There is a proof, perhaps of an earlier process, that the word of the members may prolong.
     */
    public boolean isExtendable() {
        return lease.isPresent() && (held() || state == State.INHERITED);
    }

    /** The same with another word of the members. */
    public LeaseBelief with(Consent word) {
        return new LeaseBelief(state, lease, effectiveTtl, found, word);
    }

    /** Nanoseconds at which the stop must begin at the latest. */
    public long stopAt() {
        return lease.map(l -> writesEndAt() - stopBudget().toNanos()).orElse(Long.MIN_VALUE);
    }

    /** When the last proof was asked for, monotonic nanoseconds. */
    public Optional<Long> provenAt() {
        return lease.map(l -> l.validUntil() - effectiveTtl.toNanos());
    }

    /** This process has proven it once, and knows of nothing that ended it but time. */
    public boolean held() {
        return state == State.HELD || state == State.UNPROVEN;
    }

    /** Held, and the stop need not begin yet. */
    public boolean proven(long now) {
        return held() && lease.isPresent() && now - stopAt() < 0;
    }

    /** The DCS has rejected the last renewal. */
    public boolean isRefused() {
        return state == State.REFUSED;
    }
}
