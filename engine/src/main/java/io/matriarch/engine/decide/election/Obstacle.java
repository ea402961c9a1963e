package io.matriarch.engine.decide.election;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.SyncState;
import java.util.List;

/** Why a member must not be promoted, however long it waits. */
public sealed interface Obstacle {
    /** Another member runs a primary. */
    record OtherPrimary(String member) implements Obstacle {}

    /** The member does not know where its WAL ends. */
    record UnknownPosition() implements Obstacle {}

    /** Its timeline is not in the history of the current branch. */
    record AbandonedBranch(int timeline, int current) implements Obstacle {}

    /** It is on an ancestor of the current timeline, and {@code check_timeline} is on. */
    record OlderTimeline(int timeline, int current) implements Obstacle {}

    /** It would lose more WAL than {@code maximum_lag_on_failover} allows. */
    record Lag(Lsn end, Lsn position) implements Obstacle {}

    /**
     * It may lack an acknowledged commit.
     *
     * @param confirmed how many standbys of the set, itself included, have no more WAL than it has
     * @param replaced the set names this member, but its data was replaced since
     */
    record NoQuorum(SyncState set, long confirmed, boolean replaced) implements Obstacle {}

    /**
     * It has less WAL than the last leader's floor, so its data is older than its name suggests.
     */
    record BelowFloor(Lsn floor, Lsn position) implements Obstacle {}

    /** It lacks WAL of a leader that has handed over, and that still responds. */
    record BelowFinalPosition(String leader, Lsn end, Lsn position) implements Obstacle {}

    /** The DCS is empty, and one of these members could know a later leader or synchronous set. */
    record MissingMembers(List<String> members) implements Obstacle {}
}
