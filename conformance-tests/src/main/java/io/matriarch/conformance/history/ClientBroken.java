package io.matriarch.conformance.history;

/** A plug-in threw where the contract lets it throw nothing: as a client was opened or closed. */
final class ClientBroken extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /**
     * @param what was done to which client
     */
    ClientBroken(String what, RuntimeException cause) {
        super(what + " threw " + cause, cause);
    }
}
