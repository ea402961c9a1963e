package io.matriarch.engine.model;

import java.util.Optional;

/** One past timeline: where it ended, why, when the next began and who led it. */
public record HistoryLine(
        int timeline,
        Lsn switchedAt,
        String reason,
        Optional<String> time,
        Optional<String> newLeader) {
    /**
     * What the cutover of {@code matriarchctl restore} adds to the reason, followed by its time.
     */
    public static final String RESTORE_MARK = "; restore at ";

    /** A restore has given up the WAL that this timeline has after the switchpoint. */
    public boolean isRestore() {
        return reason.contains(RESTORE_MARK);
    }

    /** The same timeline ends at the same place, whatever is known of when and by whom. */
    public boolean isSameSwitch(HistoryLine other) {
        return timeline == other.timeline && switchedAt.equals(other.switchedAt);
    }
}
