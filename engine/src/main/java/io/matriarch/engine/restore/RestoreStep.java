package io.matriarch.engine.restore;

import java.util.Locale;

/** A member's steps. Each one can be repeated after a crash at any point. */
public enum RestoreStep {
    /** Restores a base backup beside the data directory. */
    FETCH,
    /** Replays WAL to the target, and leaves the restored server paused there. */
    REPLAY,
    /** Shows that the incoming data starts, and that the directories can be exchanged. */
    PREPARE,
    /** Keeps the HA loop from acting on PostgreSQL, also after a restart of the daemon. */
    HOLD,
    /** Stops a primary, or the restoring standby once it has all of the primary's WAL. */
    STOP,
    /** Shows that no member has a commit that a restore to the end would lose. */
    COMPARE,
    /** Moves the incoming data to a new timeline, and makes it the data directory. */
    SWITCH,
    START,
    RESUME_POOLERS,
    /** Rewinds or clones until the member can stream from the leader, and ends the hold. */
    REJOIN,
    /** Ends the hold. */
    RELEASE,
    /** Shows that the leader archives its WAL. */
    VERIFY,
    /** Deletes the data that is not in use, and the member's state. */
    REMOVE;

    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The name under which the step runs. It tells whether a running step is still wanted. */
    String label(RestoreOrder order) {
        return text() + " " + order.attempt();
    }

    public static RestoreStep ofLabel(String label) {
        return valueOf(label.split(" ")[0].toUpperCase(Locale.ROOT));
    }
}
