package io.matriarch.engine.model;

/**
 * A member's answer to {@code GET /patroni}, as far as a race reads it.
 *
 * @param running its server answers; all positions are zero if it does not
 * @param runningAsPrimary its server is up and not in recovery
 * @param lsn the larger of received and replayed; zero for a primary
 * @param replayed zero for a primary
 * @param timeline of what was replayed, if nothing is being received; 0 when unknown
 * @param tags its tags
 * @param watchdogFailed it requires a watchdog and has none
 * @param patroni its daemon is not one of Matriarch
 */
public record PeerStatus(
        boolean running,
        boolean runningAsPrimary,
        Lsn lsn,
        Lsn replayed,
        int timeline,
        Tags tags,
        boolean watchdogFailed,
        boolean patroni) {
    /** Of a member of Matriarch whose server has replayed all that it received. */
    public PeerStatus(
            boolean running,
            boolean runningAsPrimary,
            Lsn lsn,
            int timeline,
            Tags tags,
            boolean watchdogFailed) {
        this(running, runningAsPrimary, lsn, lsn, timeline, tags, watchdogFailed, false);
    }
}
