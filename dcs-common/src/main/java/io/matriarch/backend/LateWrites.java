package io.matriarch.backend;

import io.matriarch.spi.DcsException;
import java.util.function.Supplier;

/**
 * Whether a request of an earlier call may still be on its way to a record. The record is then
 * written once more before it is relied on: its new version makes the late request do nothing (rule
 * D2). For one thread at a time.
 */
public final class LateWrites {
    private volatile boolean possible;

    /** Runs an operation on the record as {@link Doubt#over} does, and notes an unknown outcome. */
    public <T> T over(Doubt doubt, Supplier<T> operation) {
        try {
            return doubt.over(operation);
        } catch (DcsException.OutcomeUnknown e) {
            possible = true;
            throw e;
        } catch (Rejected e) {
            if (!e.doubtful()) {
                throw e;
            }
            possible = true;
            throw new DcsException.OutcomeUnknown(e.getMessage(), e);
        }
    }

    public boolean arePossible() {
        return possible;
    }

    /** The record was written anew. */
    public void overtaken() {
        possible = false;
    }
}
