package io.matriarch.dcs.library;

import io.matriarch.dcs.library.CasStore.Versioned;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.ErrorText;
import io.matriarch.spi.Outcome;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Reads and changes the document of one scope, with retries until a deadline. Thread-safe. There is
 * no lock, so a call that hangs cannot delay a renewal.
 */
final class Transactions {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final Duration FIRST_PAUSE = Duration.ofMillis(25);
    private static final int MAX_DOUBLINGS = 4;

    /** Modifies a draft, or refuses and leaves it as it is. It may run several times in a call. */
    interface Change<T> extends Function<Document, Outcome<T>> {}

    /** What to do after a write that the store has not acknowledged. */
    enum Retry {
        /** Find out whether it was applied. The change takes effect at most once (O4). */
        AT_MOST_ONCE,
        /** Make the change again. Only the store's acknowledgement counts. */
        UNTIL_ACKNOWLEDGED
    }

    private record Stored(Optional<Versioned> value, Document document) {}

    private record Write<T>(Optional<Versioned> expected, Document draft, Outcome<T> outcome) {}

    private final CasStore store;
    private final Pause pause;
    private final String key;
    private final ExpiryTimers timers;
    private final ChangeNotifier notifier;

    Transactions(
            CasStore store, Pause pause, String key, ExpiryTimers timers, ChangeNotifier notifier) {
        this.store = store;
        this.pause = pause;
        this.key = key;
        this.timers = timers;
        this.notifier = notifier;
    }

    static String randomId() {
        return HexFormat.of().toHexDigits(RANDOM.nextLong());
    }

    /** Reads the document of this or another scope. */
    Document read(String path, Deadline deadline) {
        return new Call("read \"" + path + "\"", deadline).read(path).document();
    }

    /**
     * Makes a change, and ends the expired sessions in the same write.
     *
     * @param action completes "could not" in an error message
     */
    <T> Outcome<T> commit(String action, Retry retry, Deadline deadline, Change<T> change) {
        Call call = new Call(action, deadline);
        Write<T> write = null;
        while (true) {
            Stored stored = call.read(key);
            Document current = stored.document();
            if (write != null) {
                Document draft = write.draft();
                Optional<String> winner = current.writeIdOf(draft.revision);
                boolean pending = current.revision == draft.revision - 1;
                if (pending) {
                    call.backOff();
                }
                if (retry == Retry.UNTIL_ACKNOWLEDGED) {
                    write = null;
                } else if (winner.equals(Optional.of(draft.writeId()))) {
                    return write.outcome();
                } else if (winner.isPresent()) {
                    call.mayBeApplied = false;
                    write = null;
                } else if (!pending) {
                    throw call.failed("too many writes followed to tell whether it was applied");
                }
            }
            if (write == null) {
                Document draft = current.next(randomId());
                List<String> expired = timers.expired(current);
                expired.forEach(draft::endSession);
                Outcome<T> outcome = change.apply(draft);
                // A refusal may follow from an expiry, which counts only once it is stored.
                if (!outcome.isApplied() && expired.isEmpty()) {
                    return outcome;
                }
                write = new Write<>(stored.value(), draft, outcome);
            }
            if (call.send(write)) {
                return write.outcome();
            }
        }
    }

    private void observe(Document document, long sentAt) {
        timers.observe(document, sentAt);
        notifier.observe(document, sentAt);
    }

    /** The requests of one call. They share its deadline. */
    private final class Call {
        private final String action;
        private final Deadline deadline;
        private boolean mayBeApplied;
        private int pauses;
        private String reason = "timed out";
        private Exception cause;

        Call(String action, Deadline deadline) {
            this.action = action;
            this.deadline = deadline;
        }

        /** Retries until the store responds. */
        Stored read(String path) {
            while (true) {
                long sentAt = beforeRequest();
                Optional<Versioned> value;
                Document document;
                try {
                    value = store.read(path, deadline);
                    document =
                            value.map(found -> DocumentFormat.decode(path, found.value()))
                                    .orElseGet(Document::new);
                } catch (Exception e) { // A client library may throw anything.
                    notifier.readFailed();
                    requestFailed(e, mayBeApplied);
                    backOff();
                    continue;
                }
                if (path.equals(key)) {
                    observe(document, sentAt);
                }
                return new Stored(value, document);
            }
        }

        /**
         * Returns whether the store acknowledged the write. Even a response of false does not prove
         * the opposite, because a client library may have sent the request twice.
         */
        boolean send(Write<?> write) {
            String value = DocumentFormat.encode(write.draft());
            long sentAt = beforeRequest();
            boolean earlier = mayBeApplied;
            mayBeApplied = true;
            try {
                if (!store.compareAndSet(key, write.expected(), value, deadline)) {
                    reason = "timed out after conflicts with other writes";
                    cause = null;
                    return false;
                }
            } catch (Exception e) { // A client library may throw anything.
                requestFailed(e, earlier);
                return false;
            }
            observe(write.draft(), sentAt);
            return true;
        }

        /** Ends the call if its deadline has passed (D3). Otherwise returns the time. */
        private long beforeRequest() {
            if (deadline.passed()) {
                throw failed(reason);
            }
            return deadline.ticker().nanos();
        }

        private void requestFailed(Exception failure, boolean afterAWrite) {
            reason = ErrorText.of(failure);
            cause = failure;
            if (failure instanceof DcsException.Misconfigured misconfigured) {
                throw afterAWrite ? failed(reason) : misconfigured;
            }
        }

        void backOff() {
            Duration time = FIRST_PAUSE.multipliedBy(1L << Math.min(pauses++, MAX_DOUBLINGS));
            if (!pause.sleep(deadline.atMost(time).remaining())) {
                throw failed(reason);
            }
        }

        DcsException failed(String why) {
            String message = "could not " + action + ": " + why;
            return mayBeApplied
                    ? new DcsException.OutcomeUnknown(message, cause)
                    : new DcsException.NotApplied(message, cause);
        }
    }
}
