package io.matriarch.backend;

import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import java.util.Optional;

/**
 * One call to a store: attempts until one is answered, all within one deadline (rules D1 and D3). A
 * backend says what an attempt is, and raises the {@link #doubt} when one may have written. Used
 * once, by one thread.
 *
 * @param <T> the answer
 */
public abstract class Attempts<T> {
    protected final Deadline deadline;
    protected final Doubt doubt = new Doubt();
    private final Lifetime lifetime;

    protected Attempts(Lifetime lifetime, Deadline deadline) {
        this.lifetime = lifetime;
        this.deadline = deadline;
    }

    /**
     * The first answer. A {@link Rejected} passes as it is, because the caller may act on it.
     *
     * @throws DcsException if there is none; {@code OutcomeUnknown} whenever the doubt was raised
     */
    public final T run() {
        try {
            while (!timeIsUp() || isUnderway()) {
                Optional<T> answer = attempt();
                if (answer.isPresent()) {
                    return answer.get();
                }
            }
            throw unanswered();
        } catch (DcsException e) {
            throw Doubt.told(doubt.isRaised(), e);
        }
    }

    /** Asks the store. Empty, after a {@link #pause} if one is due, for another attempt. */
    protected abstract Optional<T> attempt();

    /** Why there is no answer, as it is told if nothing can have been written. */
    protected abstract DcsException unanswered();

    /** Whether something that was sent in time is still to be heard of. */
    protected boolean isUnderway() {
        return false;
    }

    /** Whether nothing may be sent any more. */
    protected final boolean timeIsUp() {
        return deadline.passed() || lifetime.isOver();
    }

    /** Waits, but only until the time is up. */
    protected final void pause(long nanos) {
        lifetime.pause(nanos, deadline);
    }
}
