package io.matriarch.engine.model;

/**
 * The end of the WAL that a server has on disk, whether or not it has replayed it.
 *
 * @param branch the timeline on which the last of that WAL was written
 */
public record WalPosition(Branch branch, Lsn end) {}
