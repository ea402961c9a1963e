package io.matriarch.dcs.consul;

import io.matriarch.backend.Rejected;

/** Consul answered with an error that had no effect, and that only the caller can act on. */
final class StoreRejected extends Rejected {
    private static final long serialVersionUID = 1L;

    StoreRejected(Answer answer) {
        this(answer.toString(), answer);
    }

    StoreRejected(String message, Answer answer) {
        super("Consul", message, answer.doubtful());
    }
}
