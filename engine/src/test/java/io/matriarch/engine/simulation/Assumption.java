package io.matriarch.engine.simulation;

/**
 * A condition of the world, or a choice of the operator, under which a promise does not hold. These
 * are the only exemptions of the promises. {@code docs/election.md} lists each by its name. Never
 * add a weakness of the product here.
 */
enum Assumption {
    /** The operator chose asynchronous replication, and no reachable standby had the commit. */
    ASYNCHRONOUS_MODE,
    /** The operator named a candidate and no leader, and so accepted the consequences. */
    FORCED_FAILOVER,
    /** Disk failures or the operator destroyed every copy of the commit. */
    ALL_COPIES_DESTROYED,
    /**
     * A listed standby or the leader was replaced by a snapshot that is not older than the last
     * published floor. Without synchronous mode there is no floor.
     */
    RECENT_SNAPSHOT,
    /** The DCS was restored or emptied, and no reachable member had seen the newer term. */
    UNDETECTABLE_DCS_ROLLBACK,
    /** A lease ended early, and left no sign that the next winner could have seen. */
    UNDETECTABLE_LEASE_END,

    /** The winner fetched WAL for the whole time limit, and could not get it all. */
    CATCH_UP_TIMED_OUT,
    /** The winner had WAL that the standby with the commits lacks, so it could fetch nothing. */
    DIVERGED_WINNER,
    /**
     * The DCS was slow or unreachable for the standby with the commits, and the winner had not read
     * the address of that standby when its promotion began.
     */
    UNKNOWN_ADDRESS,

    /** Two promotions that could not know of each other made one timeline number at one LSN. */
    IDENTICAL_TIMELINES,

    /** The operator made this a standby cluster, which has no synchronous replication. */
    STANDBY_CLUSTER,
    /** The operator turned fencing off with maintenance mode. */
    MAINTENANCE_MODE,
    /** The daemon of a primary was dead or frozen, and the guardian is not installed. */
    NO_GUARDIAN,
    /** The machine of a primary has just thawed, and the guardian could not act yet. */
    FROZEN_MACHINE,
    /** Patroni, not Matriarch, manages the member that is responsible. */
    PATRONI_MEMBER,
    /** A member that had never known another one found an empty DCS, as at a first start. */
    UNKNOWN_MEMBERS,
    /** No reachable member with the published slot of the consumer could take over in time. */
    NO_USABLE_SLOT,
    /** pg_rewind was interrupted, so the operator must reinitialize the member. */
    INTERRUPTED_REWIND
}
