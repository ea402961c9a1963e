package io.matriarch.engine.port;

import io.matriarch.spi.Outcome;
import java.util.Optional;

/** What came of a store call. */
public sealed interface StoreAnswer<T> {
    /** The store answered; the value may still be a refusal. */
    record Answered<T>(T value) implements StoreAnswer<T> {}

    /** The store gave no answer. */
    record Failed<T>(Kind kind, String message) implements StoreAnswer<T> {}

    /** Mirrors {@code DcsException}. */
    enum Kind {
        NOT_APPLIED,
        OUTCOME_UNKNOWN,
        MISCONFIGURED
    }

    /** The reason after this prefix, which most backends already put before their own message. */
    default String describe(String prefix) {
        String reason = describe();
        return reason.startsWith(prefix) ? reason : prefix + reason;
    }

    /** For a log line: why the request failed or was refused. */
    default String describe() {
        if (this instanceof Failed<T> failed) {
            return failed.message();
        }
        return answer().orElseThrow() instanceof Outcome.Refused<?> refused
                ? describe(refused)
                : "completed";
    }

    /**
     * The backend's detail names the lease holder. Of a conflicting write it has only a version.
     */
    private static String describe(Outcome.Refused<?> refused) {
        String detail = refused.detail();
        return switch (refused.reason()) {
            case HELD_BY_OTHER -> detail.isBlank() ? "it is held by another member" : detail;
            case NOT_MINE -> detail.isBlank() ? "it does not belong to this member" : detail;
            case MISSING -> detail.isBlank() ? "the key does not exist" : detail;
            case EXISTS -> "the key already exists";
            case VERSION_CHANGED -> "the key was changed concurrently";
        };
    }

    default Optional<T> answer() {
        return this instanceof Answered<T> answered
                ? Optional.of(answered.value())
                : Optional.empty();
    }
}
