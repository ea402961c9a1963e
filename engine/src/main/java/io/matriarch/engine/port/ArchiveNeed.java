package io.matriarch.engine.port;

/** What the WAL archive can have that a standby lacks at its promotion. */
public enum ArchiveNeed {
    /** Nothing: the standby has the former leader's final position. */
    NONE,
    /** Only commits that were not acknowledged to a client, or did not wait for a standby. */
    UNACKNOWLEDGED_COMMITS,
    /** Commits that an asynchronous primary has acknowledged. */
    ASYNCHRONOUS_COMMITS,
    /** Any commit, as in a forced failover, a restore or the promotion of a standby cluster. */
    ANY_COMMIT
}
