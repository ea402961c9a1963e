package io.matriarch.engine.decide.election;

import java.util.Optional;

/** The result of an election for the member that runs it. */
public sealed interface Verdict {
    /**
     * Acquire the lease and promote.
     *
     * @param leftBehind a member that has more WAL, which could not be fetched in time
     */
    record Lead(Optional<Contender> leftBehind) implements Verdict {}

    /**
     * Wait for a member that ranks higher.
     *
     * @param obstacle what would keep this member from leading with the WAL that it has now
     */
    record Defer(Contender to, Preference preference, Optional<Obstacle> obstacle)
            implements Verdict {}

    /** Fetch WAL from a member that has more, then run the election again. */
    record CatchUp(Contender source) implements Verdict {}

    /** Stay out of the election. */
    record Blocked(Obstacle obstacle) implements Verdict {}

    /** The criteria of the ranking, the most important first. */
    enum Preference {
        /** The operator named the other member. */
        REQUESTED,
        /** The operator asked for a switchover away from this member. */
        STEPPING_DOWN,
        /** The operator asked for a switchover to the site of the other member. */
        REQUESTED_SITE,
        /** The crashed leader gave its WAL to the other member. */
        SUCCESSOR,
        /** The other member lacks fewer logical slots. */
        SLOTS,
        /** The other member is in the synchronous set. */
        SYNCHRONOUS,
        /** The other member has more WAL. */
        POSITION,
        /** The other member's host has less severe defects. */
        DEFECTS,
        /**
         * The other member is in the last leader's site, or outside it if a switchover leaves it.
         */
        SITE,
        /** The other member has a higher {@code failover_priority}. */
        PRIORITY
    }
}
