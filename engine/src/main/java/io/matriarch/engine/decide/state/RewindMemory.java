package io.matriarch.engine.decide.state;

/**
 * The result of the last divergence check.
 *
 * @param divergence whether the local WAL has left the leader's timeline
 * @param against the leader and timeline that it was compared with
 * @param checkedAt when it was compared
 */
public record RewindMemory(Divergence divergence, String against, long checkedAt) {

    /** The state of a daemon that has just started. */
    public static final RewindMemory START = new RewindMemory(Divergence.UNKNOWN, "", 0);

    /** Whether the local WAL has left the leader's timeline. */
    public enum Divergence {
        UNKNOWN,
        NO,
        YES,
        /** It has, and pg_rewind has failed. */
        REWIND_FAILED
    }
}
