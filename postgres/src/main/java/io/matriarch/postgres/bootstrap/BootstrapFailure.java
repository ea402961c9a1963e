package io.matriarch.postgres.bootstrap;

/** A new cluster cannot be made; the message is one sentence for people. */
final class BootstrapFailure extends Exception {
    private static final long serialVersionUID = 1L;

    BootstrapFailure(String message) {
        super(message);
    }
}
