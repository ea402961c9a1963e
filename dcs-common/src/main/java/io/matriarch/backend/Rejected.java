package io.matriarch.backend;

import io.matriarch.spi.DcsException;

/**
 * The store answered with an error that had no effect, and that only the operation can act on.
 * Never leaves a backend: {@link #noAnswer} does.
 */
public abstract class Rejected extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String store;
    private final boolean doubtful;

    /**
     * @param store its name in messages
     */
    protected Rejected(String store, String message, boolean doubtful) {
        super(message);
        this.store = store;
        this.doubtful = doubtful;
    }

    /** Whether an earlier attempt of the same request may have taken effect. */
    public final boolean doubtful() {
        return doubtful;
    }

    /** What the caller of the backend is told when the operation could not act on it. */
    public final DcsException noAnswer() {
        String message = store + " rejected a request: " + getMessage();
        return Doubt.told(doubtful, new DcsException.NotApplied(message, this));
    }
}
