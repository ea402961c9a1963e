package io.matriarch.dcs.zookeeper;

import io.matriarch.backend.Doubt;
import io.matriarch.backend.ResponseTime;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Ticker;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.zookeeper.KeeperException.Code;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the calls of this backend end by their deadlines. A call is one or several rounds; a round
 * that got no answer is repeated, on another server if there are several, while there is time. A
 * round goes on as long as responses arrive. The connection is closed when it has been silent for a
 * share of {@code retry_timeout}, and for twice as long as the last commit took.
 */
final class Calls {
    private static final Logger LOG = LoggerFactory.getLogger(Calls.class);

    /** The least that a server is given to answer, while there are others to ask. */
    private static final Duration LEAST = Duration.ofMillis(300);

    /**
     * The least between the beginnings of two rounds: one that failed at once would do so again.
     */
    private static final Duration BETWEEN_ROUNDS = Duration.ofMillis(50);

    /** Silence counts as a response time of at most this. */
    private static final Duration LONGEST_BACKOFF = Duration.ofSeconds(3);

    private final Sessions sessions;
    private final Ticker ticker;
    private final ResponseTime commitTime;
    private final int servers;
    private final String section;

    /** Whether this client has changed servers since commits were last fast. */
    private volatile boolean triedAnother;

    /** The daemon's deadlines can be longer, which must not keep a dead connection open. */
    private volatile Duration retryTimeout;

    Calls(
            Sessions sessions,
            Ticker ticker,
            ResponseTime commitTime,
            Duration retryTimeout,
            int servers,
            String section) {
        this.retryTimeout = retryTimeout;
        this.sessions = sessions;
        this.ticker = ticker;
        this.commitTime = commitTime;
        this.servers = servers;
        this.section = section;
    }

    void retryTimeout(Duration changed) {
        retryTimeout = changed;
    }

    /** One round on one connection. */
    final class Round {
        private final String what;
        private final Live live;
        private final Deadline deadline;

        /** The nanoseconds that were left when the round began. */
        private final long budget;

        private Round(String what, Live live, Deadline deadline) {
            this.what = what;
            this.live = live;
            this.deadline = deadline;
            this.budget = deadline.remainingNanos();
        }

        Live live() {
            return live;
        }

        /** Throws if a part of an answer is one that no repetition can mend. */
        void reject(Code code) {
            Calls.reject(what, section, code);
        }

        Deadline deadline() {
            return deadline;
        }

        /**
         * Waits for the answer to a request that was sent in this round. The request has succeeded,
         * or a znode is not as expected and can be read again. Any other error is thrown.
         */
        <T> Answer<T> answer(CompletableFuture<Answer<T>> reply) {
            return answer(reply, Code.OK);
        }

        /** The same, for a caller that handles one more error. */
        <T> Answer<T> answer(CompletableFuture<Answer<T>> reply, Code handled) {
            Answer<T> answer = waited(reply);
            if (!answer.is(handled)) {
                reject(answer.code());
            }
            return answer;
        }

        /** Waits until a {@link Live#barrier} was carried out. Its own result means nothing. */
        void passed(CompletableFuture<?> barrier) {
            waited(barrier);
        }

        private <T> T waited(CompletableFuture<T> reply) {
            while (true) {
                long wait = Math.min(deadline.remainingNanos(), silence() - live.waitingNanos());
                try {
                    return reply.get(Math.max(0, wait), TimeUnit.NANOSECONDS);
                } catch (TimeoutException e) {
                    endIfTimedOut();
                } catch (ExecutionException e) {
                    throw new Lost(e.getCause().getMessage());
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new Lost("interrupted");
                }
            }
        }

        /** How long the server may be silent, in nanoseconds. */
        private long silence() {
            long share = Math.min(budget, retryTimeout.toNanos()) / servers;
            return Math.max(Math.max(LEAST.toNanos(), share), commitTime.timeoutNanos());
        }

        private void endIfTimedOut() {
            long silent = live.waitingNanos();
            if (silent >= silence()) {
                // The next server gets twice as long, in case they are all slow.
                commitTime.record(Math.min(silent, LONGEST_BACKOFF.toNanos()));
                leave();
            } else if (deadline.passed()) {
                leaveIfSlow();
            } else {
                return;
            }
            throw new Lost("request timed out");
        }

        /** Another server is tried once if this one responds, but too slowly for the deadline. */
        private void leaveIfSlow() {
            if (servers > 1 && !triedAnother && isSlow() && budget >= LEAST.toNanos()) {
                leave();
            }
        }

        private void leave() {
            triedAnother = true;
            live.handle().reconnect();
        }
    }

    /**
     * Calls a round until it returns.
     *
     * @param wrote whether a request that changes something was sent in any round
     */
    <T> T call(String what, Deadline deadline, BooleanSupplier wrote, Function<Round, T> round) {
        String last = "";
        boolean doubtful = false;
        while (true) {
            Live live;
            try {
                live = sessions.live(what, deadline);
            } catch (DcsException.NotApplied e) {
                throw wrote.getAsBoolean()
                        ? new DcsException.OutcomeUnknown(
                                "could not confirm the request to "
                                        + what
                                        + ": no response from ZooKeeper"
                                        + last,
                                e)
                        : new DcsException.NotApplied(e.getMessage() + last, e);
            } catch (DcsException.Misconfigured e) {
                throw Doubt.told(doubtful, e);
            }
            long begunAt = ticker.nanos();
            try {
                T result = round.apply(new Round(what, live, deadline));
                if (!isSlow()) {
                    triedAnother = false;
                }
                return result;
            } catch (DcsException.NotApplied | DcsException.Misconfigured e) {
                throw Doubt.told(doubtful, e);
            } catch (Lost e) {
                doubtful |= wrote.getAsBoolean();
                last = " (" + e.getMessage() + ")";
                if (Thread.currentThread().isInterrupted()) {
                    throw Doubt.told(
                            wrote.getAsBoolean(),
                            new DcsException.NotApplied("could not " + what + ": interrupted", e));
                }
                LOG.debug("could not {}{}", what, last);
                pause(BETWEEN_ROUNDS.toNanos() - (ticker.nanos() - begunAt), deadline);
            }
        }
    }

    private static void pause(long nanos, Deadline deadline) {
        try {
            TimeUnit.NANOSECONDS.sleep(Math.min(nanos, deadline.remainingNanos()));
        } catch (InterruptedException e) {
            // The next round finds out.
            Thread.currentThread().interrupt();
        }
    }

    /** For calls that change nothing. */
    <T> T read(String what, Deadline deadline, Function<Round, T> round) {
        return call(what, deadline, () -> false, round);
    }

    /** How long a write may take while ZooKeeper is as slow as it was in the last commit. */
    long commitTimeoutNanos() {
        return commitTime.timeoutNanos();
    }

    private boolean isSlow() {
        return commitTime.timeoutNanos() > LEAST.toNanos();
    }

    static DcsException.Misconfigured credentials(String before, String section) {
        return new DcsException.Misconfigured(
                before
                        + "ZooKeeper authentication failed; correct auth_data in"
                        + " section "
                        + section);
    }

    /** Some answers no repetition can mend. */
    private static void reject(String what, String section, Code code) {
        switch (code) {
            case OK, NONODE, NODEEXISTS, BADVERSION -> {}
            case AUTHFAILED -> throw credentials("could not " + what + ": ", section);
            case NOAUTH, INVALIDACL ->
                    throw new DcsException.Misconfigured(
                            "could not "
                                    + what
                                    + ": "
                                    + ErrorCodes.rejection(code)
                                    + "; check auth_data and set_acls in section "
                                    + section
                                    + ", and the ACLs of the znodes");
            case UNIMPLEMENTED ->
                    throw new DcsException.Misconfigured(
                            "could not "
                                    + what
                                    + ": the ZooKeeper server is older than 3.6; upgrade it");
            default ->
                    throw new DcsException.NotApplied(
                            "could not " + what + ": " + ErrorCodes.rejection(code));
        }
    }
}
