package io.matriarch.engine.model;

import java.util.List;

/**
 * The end of the WAL that a server has on disk, whether or not it has replayed it.
 *
 * @param branch the timeline on which the last of that WAL was written
 */
public record WalPosition(Branch branch, Lsn end) {
    /** A position of which only the timeline's number is known; zero if not even that. */
    public static WalPosition withoutHistory(int timeline, Lsn end) {
        return new WalPosition(new Branch(timeline, List.of()), end);
    }
}
