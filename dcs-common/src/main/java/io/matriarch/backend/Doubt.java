package io.matriarch.backend;

import io.matriarch.spi.DcsException;
import io.matriarch.spi.Outcome;
import java.util.function.Supplier;

/**
 * Whether an attempt of one operation may have written, or still may. From then on no failure of
 * that operation may say that nothing happened (rule O4). For one thread.
 */
public final class Doubt {
    private boolean raised;

    public void raise() {
        raised = true;
    }

    public void raiseIf(boolean mayHaveWritten) {
        raised |= mayHaveWritten;
    }

    public boolean isRaised() {
        return raised;
    }

    /** Runs the operation; if it fails after the doubt was raised, its outcome is unknown. */
    public <T> T over(Supplier<T> operation) {
        try {
            return operation.get();
        } catch (DcsException e) {
            throw told(raised, e);
        } catch (Rejected e) {
            throw raised ? new DcsException.OutcomeUnknown(e.getMessage(), e) : e;
        }
    }

    /** The failure of the last attempt; an unknown outcome if an earlier one may have written. */
    public static DcsException told(boolean doubtful, DcsException last) {
        return doubtful && !(last instanceof DcsException.OutcomeUnknown)
                ? new DcsException.OutcomeUnknown(last.getMessage(), last)
                : last;
    }

    /**
     * Refuses a release that finds another holder.
     *
     * @throws DcsException.OutcomeUnknown if this very release may have made room for that one
     */
    public Outcome<Outcome.Done> notMine(String what, String holder) {
        String names = "the leader key is held by " + holder;
        if (raised) {
            throw new DcsException.OutcomeUnknown(
                    "could not confirm the request to "
                            + what
                            + ": the reply was lost, and "
                            + names);
        }
        return Outcome.refused(Outcome.Refusal.NOT_MINE, names);
    }
}
