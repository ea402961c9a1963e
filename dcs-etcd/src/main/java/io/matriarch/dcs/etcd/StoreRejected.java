package io.matriarch.dcs.etcd;

import io.matriarch.backend.Rejected;

/**
 * The store answered with an error that the operation itself can act on. Never leaves the package.
 */
final class StoreRejected extends Rejected {
    private static final long serialVersionUID = 1L;

    private final Fault fault;

    /**
     * @param doubtful whether an earlier attempt of the same request may have taken effect
     */
    StoreRejected(Fault fault, boolean doubtful, String message, Throwable cause) {
        super("etcd", message, doubtful);
        initCause(cause);
        this.fault = fault;
    }

    Fault fault() {
        return fault;
    }
}
