package io.matriarch.dcs.consul;

import java.io.InterruptedIOException;
import java.util.concurrent.TimeoutException;

/** One request got no answer. */
final class Unanswered extends Exception {
    private static final long serialVersionUID = 1L;

    /** What to do about it. */
    enum Kind {
        /** The request never left: connection refused, name unknown. */
        NOT_SENT,
        /** The request may have arrived. */
        LOST,
        /** One of the two sides refused the other's certificate. */
        BAD_TLS,
        /** The request may have arrived; a certificate is refused now. */
        LOST_TO_BAD_TLS;

        boolean mayHaveArrived() {
            return this == LOST || this == LOST_TO_BAD_TLS;
        }

        boolean badTls() {
            return this == BAD_TLS || this == LOST_TO_BAD_TLS;
        }
    }

    private final Kind kind;

    Unanswered(Kind kind, String message, Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    /** Whether the time ran out, as opposed to a connection that was refused or broke. */
    boolean silence() {
        return getCause() instanceof TimeoutException
                || getCause() instanceof InterruptedIOException;
    }

    Kind kind() {
        return kind;
    }
}
