package io.matriarch.engine.decide.election;

import io.matriarch.engine.model.Lsn;
import java.util.Comparator;

/**
 * A member's WAL, measured against the current branch.
 *
 * @param onBranch its timeline is the current one or an ancestor
 * @param share how much of the current branch it has
 * @param timeline zero if unknown
 * @param end the end of its WAL, which is past its share if it has diverged
 */
public record Standing(boolean onBranch, Lsn share, int timeline, Lsn end)
        implements Comparable<Standing> {

    /** Of a member whose WAL position is unknown. */
    static final Standing UNKNOWN = new Standing(false, Lsn.ZERO, 0, Lsn.ZERO);

    private static final Comparator<Standing> ORDER =
            Comparator.comparing(Standing::share)
                    .thenComparingInt(Standing::timeline)
                    .thenComparing(Standing::end);

    @Override
    public int compareTo(Standing other) {
        return ORDER.compare(this, other);
    }

    /** Whether this member has more of the current branch, or the same and later WAL. */
    public boolean isAheadOf(Standing other) {
        return compareTo(other) > 0;
    }
}
