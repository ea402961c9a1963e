package io.matriarch.engine.port;

/** What the WAL archive can have that a standby lacks at its promotion. */
public enum ArchiveNeed {
    /** Nothing: the standby has the former leader's final position. */
    NONE,
    /** Only commits that were not acknowledged to a client, or did not wait for a standby. */
    UNACKNOWLEDGED_COMMITS,
    /** Commits only if the standby, which was the last leader, has been set back to a snapshot. */
    COMMITS_AFTER_SNAPSHOT,
    /** Any commit, as in an asynchronous or forced failover, a restore or a cluster promotion. */
    ANY_COMMIT
}
