package io.matriarch.engine.decide.state;

import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.Lsn;

/**
 * Compares a standby's WAL with what the leader has seen it confirm. If the WAL is shorter, another
 * server replicates under this member's name, or the data was set back.
 *
 * @param position what the leader has published for this member
 * @param readAt when this member had read that position, in monotonic nanoseconds
 * @param missing a later observation showed less WAL; this lasts until the standby streams
 */
public record ConfirmedWal(Lsn position, long readAt, boolean missing) {

    /** Nothing to compare. */
    public static final ConfirmedWal NONE = new ConfirmedWal(Lsn.ZERO, 0, false);

    /** Takes note of the situation. */
    public ConfirmedWal update(Situation s) {
        if (s.streaming() || s.view().isPresent() && !s.namesOtherLeader()) {
            return NONE;
        }
        // WAL that was observed before the position was read proves nothing.
        if (missing || s.myWal().isEmpty() || !position.isZero() && s.localAt() - readAt <= 0) {
            return this;
        }
        if (position.after(s.myWal().get().end())) {
            return new ConfirmedWal(position, readAt, true);
        }
        Branch branch = s.recorded().branch().orElse(Branch.FIRST);
        return new ConfirmedWal(s.recorded().confirmedBy(s.me().name(), branch), s.now(), false);
    }
}
