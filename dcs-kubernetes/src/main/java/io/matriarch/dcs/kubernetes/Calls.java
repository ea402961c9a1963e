package io.matriarch.dcs.kubernetes;

import io.matriarch.backend.Attempts;
import io.matriarch.backend.Backoff;
import io.matriarch.backend.CommaList;
import io.matriarch.backend.LateResponse;
import io.matriarch.backend.Lifetime;
import io.matriarch.backend.ResponseTimes;
import io.matriarch.backend.TlsErrors;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Spends one deadline over the API servers. Each try gets a share of what is left, so that a frozen
 * server never eats the whole budget, and a failed one moves on. All requests can be sent twice
 * without harm ({@link ApiRequest}); a reply says whether an earlier try may have taken effect. A
 * try lasts at least twice as long as the last response took, and a late response to an earlier try
 * counts. Safe for use by any thread.
 */
final class Calls implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Calls.class);
    private static final long SMALLEST_SHARE = TimeUnit.SECONDS.toNanos(1);

    /** The client library ends the request itself; the wait for its word is this much longer. */
    private static final long GRACE = TimeUnit.MILLISECONDS.toNanos(30);

    /** A lone server is asked twice: its connection may be dead although it is not. */
    private static final int TRIES_OF_ONE = 2;

    private final Wire wire;
    private final Servers servers;
    private final Set<Integer> retriable;
    private final Lifetime lifetime = new Lifetime("Kubernetes");
    private final ResponseTimes responseTimes = new ResponseTimes();

    private record Response(Server from, Reply reply) {}

    Calls(Wire wire, Servers servers, Set<Integer> retriable) {
        this.wire = wire;
        this.servers = servers;
        this.retriable = retriable;
    }

    /**
     * Sends a request until it is answered with what the caller can act on: a success, 404, 409 or
     * another code that blames the request.
     */
    Reply call(ApiRequest request, Deadline deadline) {
        return new Trip(request, deadline, false).run();
    }

    /** The same, and bears with a lack of rights until the deadline: it may be a passing one. */
    Reply patiently(ApiRequest request, Deadline deadline) {
        return new Trip(request, deadline, true).run();
    }

    /** Waits, but not beyond the deadline or {@link #close}. */
    void pause(long nanos, Deadline deadline) {
        lifetime.pause(nanos, deadline);
    }

    @Override
    public void close() {
        lifetime.end();
    }

    /** One call: all its tries. */
    private final class Trip extends Attempts<Reply> {
        private final ApiRequest request;
        private final Backoff backoff = new Backoff();
        private final LateResponse<Response> late;
        private final boolean patient;
        private boolean credentialsRead;

        /** Whether a server that said it was ready lacked the right. */
        private boolean forbidden;

        private final Set<Server> ready = new HashSet<>();
        private Optional<Duration> wanted = Optional.empty();
        private Exception last = new TimeoutException("timed out before the request could be sent");

        Trip(ApiRequest request, Deadline deadline, boolean patient) {
            super(lifetime, deadline);
            this.request = request;
            this.patient = patient;
            this.late =
                    new LateResponse<>(
                            deadline, nanos -> responseTimes.record(request.writes(), nanos));
        }

        /** One lap over the servers. */
        @Override
        protected Optional<Reply> attempt() {
            List<Server> round = servers.order();
            long credentials = wire.generation();
            int badTls = 0;
            int unreachable = 0;
            for (int i = 0; i < round.size() && !timeIsUp(); i++) {
                Server server = round.get(i);
                try {
                    int left = round.size() - i;
                    Response response = send(request, server, left, late);
                    Reply reply = response.reply();
                    // A server whose response was late is not tried first again.
                    boolean overtaken = !response.from().equals(server);
                    if (isForbidden(reply)) {
                        forbidden(reply, response.from(), left);
                    } else if (settles(reply)) {
                        if (!overtaken) {
                            servers.answered(server);
                        }
                        return Optional.of(reply.doubtful(doubt.isRaised()));
                    }
                    servers.failed(response.from());
                } catch (ExecutionException | TimeoutException e) {
                    servers.failed(server);
                    remember(e);
                    doubt.raiseIf(request.writes() && !Failure.beforeSending(e));
                    if (TlsErrors.isRejection(e)) {
                        badTls++;
                        wire.reloadIfReplaced();
                    } else if (Failure.beforeSending(e)) {
                        unreachable++;
                    }
                }
            }
            if (badTls == round.size() && wire.generation() == credentials) {
                throw new DcsException.Misconfigured(
                        "could not establish a TLS connection to the Kubernetes API at %s: %s; check cacert and the certificates"
                                .formatted(CommaList.of(round), Failure.text(last)),
                        last);
            }
            long usual = unreachable == round.size() ? backoff.whileAway() : backoff.next();
            pause(wanted.map(Duration::toNanos).orElse(usual));
            wanted = Optional.empty();
            return Optional.empty();
        }

        /** What a server said tells more than that the time ran out over the next try. */
        private void remember(Exception failure) {
            boolean timedOut = failure instanceof TimeoutException;
            if (!(timedOut && deadline.passed()) || last instanceof TimeoutException) {
                last = timedOut ? new TimeoutException("request timed out") : failure;
            }
        }

        private Response send(
                ApiRequest request, Server server, int left, LateResponse<Response> earlier)
                throws ExecutionException, TimeoutException {
            int tries = Math.max(left, TRIES_OF_ONE);
            long remaining = deadline.remainingNanos();
            long least = Math.max(SMALLEST_SHARE, responseTimes.timeoutNanos(request.writes()));
            long share = Math.min(remaining, Math.max(least, remaining / tries));
            long until = System.nanoTime() + share + GRACE;
            // Credentials that changed are read first, which takes from the share.
            Wire.Sent<Reply> sent =
                    wire.send(server, request, earlier.isPending() ? share : remaining);
            try {
                long patience = Math.max(0, until - System.nanoTime());
                return earlier.await(
                        sent.answer().thenApply(reply -> new Response(server, reply)),
                        sent.giveUp(),
                        patience);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                doubt.raiseIf(request.writes());
                throw new DcsException.NotApplied(
                        "could not " + request.what() + ": interrupted", e);
            }
        }

        /**
         * Whether the caller can act on this; the rest is retried or nobody's but the operator's.
         */
        private boolean settles(Reply reply) {
            if (reply.is(Reply.UNAUTHORIZED)) {
                unauthorized(reply);
                return false;
            }
            boolean again =
                    reply.status() >= Reply.SERVER_ERROR
                            || reply.is(Reply.TOO_MANY)
                            || !reply.good() && reply.retryAfter().isPresent()
                            || retriable.contains(reply.status());
            if (again) {
                last = new IllegalStateException(reply.message());
                // A server that lost its store in the middle cannot tell what became of a write.
                doubt.raiseIf(request.writes() && reply.status() >= Reply.SERVER_ERROR);
                wanted = reply.retryAfter();
            }
            return !again;
        }

        private boolean isForbidden(Reply reply) {
            return reply.is(Reply.FORBIDDEN) && !retriable.contains(Reply.FORBIDDEN);
        }

        /**
         * A server that has just started forbids everything until it knows who may do what. Only
         * what it forbids after it said that it was ready is forbidden.
         */
        private void forbidden(Reply reply, Server server, int left) {
            last = new IllegalStateException(reply.message());
            forbidden = ready.contains(server);
            if (forbidden && !patient) {
                throw unanswered();
            }
            if (!forbidden && isReady(server, left)) {
                ready.add(server);
                wanted = Optional.of(Duration.ZERO);
            }
        }

        private boolean isReady(Server server, int left) {
            try {
                LateResponse<Response> none = new LateResponse<>(deadline, nanos -> {});
                return !timeIsUp()
                        && send(ApiRequest.readiness(), server, left, none).reply().good();
            } catch (ExecutionException | TimeoutException e) {
                LOG.debug("could not check whether {} is ready: {}", server, Failure.text(e));
                return false;
            }
        }

        private void unauthorized(Reply reply) {
            last = new IllegalStateException(reply.message());
            if (credentialsRead && !retriable.contains(Reply.UNAUTHORIZED)) {
                throw new DcsException.Misconfigured(
                        "authentication to the Kubernetes API failed ("
                                + reply.message()
                                + "); check the service account token or the kubeconfig file");
            }
            credentialsRead = true;
            wire.doubt();
        }

        private DcsException forbidden() {
            return new DcsException.Misconfigured(
                    "could not "
                            + request.what()
                            + ": forbidden by the Kubernetes API ("
                            + last.getMessage()
                            + "); grant the RBAC role described in docs/kubernetes.md to this"
                            + " service account",
                    last);
        }

        @Override
        protected DcsException unanswered() {
            if (forbidden && !doubt.isRaised()) {
                return forbidden();
            }
            String message =
                    "could not %s: no response from the Kubernetes API at %s (%s)"
                            .formatted(
                                    request.what(),
                                    CommaList.of(servers.order()),
                                    Failure.text(last));
            return new DcsException.NotApplied(message, last);
        }
    }
}
