package io.matriarch.engine.port;

/**
 * The WAL archive lacks a file that a recovery needs to reach the primary's timeline.
 *
 * @param detail names the file, with the error if there is one
 * @param dismissFile the operator creates this file to accept the gap
 */
public record ArchiveGap(Cause cause, int timeline, String detail, String dismissFile) {
    /** What has to be repaired. */
    public enum Cause {
        /** The primary has the file, but could not archive it. */
        NOT_ARCHIVED,
        /** The primary does not have the file either. */
        LOST,
        /** The archive has another timeline with the number of the primary's. */
        CONFLICT,
        /** The archive cannot be checked. */
        UNREADABLE
    }
}
