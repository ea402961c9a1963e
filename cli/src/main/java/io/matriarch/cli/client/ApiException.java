package io.matriarch.cli.client;

/** A member gave no answer. */
public final class ApiException extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean sent;

    /**
     * @param sent whether the member may have got the request
     */
    ApiException(String message, boolean sent, Throwable cause) {
        super(message, cause);
        this.sent = sent;
    }

    /** Whether the member may be carrying the request out. */
    public boolean mayHaveArrived() {
        return sent;
    }
}
