package io.matriarch.dcs.etcd;

import io.etcd.jetcd.Client;
import io.matriarch.backend.Attempts;
import io.matriarch.backend.Backoff;
import io.matriarch.backend.Lifetime;
import io.matriarch.backend.ResponseTimes;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One call with all its attempts, in laps over the endpoints. Each attempt gets a share of what is
 * left, so that one frozen endpoint never eats the whole budget, and a failed attempt moves on.
 *
 * <p>A request that may be at several endpoints at a time is sent to the next one as soon as the
 * first was slow: so a frozen endpoint costs a moment, and those requests that must not be repeated
 * lightly follow to the endpoint that answered. Endpoints that failed meanwhile, as all do during
 * an election, are asked again while a silent one is still waited for.
 *
 * <p>A late response causes no further work once it is known that etcd is slow: shares and the wait
 * before the next endpoint grow with the last response time. A connection is closed only if nothing
 * arrives on it.
 *
 * <p>The pause between laps grows, unless all who failed in a lap were away: not there, or without
 * a leader. Used by one thread.
 */
final class Trip<T> extends Attempts<T> {
    private static final Logger LOG = LoggerFactory.getLogger(Trip.class);

    /** A healthy store answers sooner, also from another town and with a handshake. */
    private static final long SLOW = TimeUnit.MILLISECONDS.toNanos(250);

    private static final long SMALLEST_SHARE = TimeUnit.SECONDS.toNanos(1);

    /** gRPC ends the request itself; the wait for its word is this much longer. */
    private static final long GRACE = TimeUnit.MILLISECONDS.toNanos(50);

    /** Said at the door, before any work is done for a request. */
    private static final String NO_LEADER = "etcdserver: no leader";

    /**
     * A request on its way to one endpoint.
     *
     * @param share how long it is waited for before it is overdue, in nanoseconds
     */
    private record Sent<T>(
            Endpoint endpoint,
            Client client,
            Attempt attempt,
            CompletableFuture<T> answer,
            long startedAt,
            long share) {
        long age() {
            return System.nanoTime() - startedAt;
        }

        /** What the store said; if nothing, its time is up. */
        T said() throws ExecutionException, TimeoutException {
            if (!answer.isDone()) {
                throw new TimeoutException("no response from " + endpoint);
            }
            try {
                return answer.join();
            } catch (CompletionException e) {
                throw new ExecutionException(e.getCause());
            }
        }
    }

    private final Endpoints endpoints;
    private final Connections connections;
    private final ResponseTimes responseTimes;
    private final String what;
    private final Calls.Repeat repeat;
    private final Function<Client, CompletableFuture<T>> request;

    private final Deque<Endpoint> untried = new ArrayDeque<>();
    private final List<Sent<T>> underway = new ArrayList<>();
    private final Set<Sent<T>> overdue = new HashSet<>();
    private final BlockingQueue<Sent<T>> ended = new LinkedBlockingQueue<>();
    private final Set<Endpoint> authenticatedAnew = new HashSet<>();
    private final Set<Endpoint> badTls = new HashSet<>();
    private final Backoff backoff = new Backoff();
    private long nextStart = System.nanoTime();

    /** Whether an endpoint failed in this lap that may have too much to do. */
    private boolean strained;

    private Throwable last = new TimeoutException("timed out before the request could be sent");

    /** Only the first response is measured: one slow endpoint does not make etcd slow. */
    private final AtomicBoolean measured = new AtomicBoolean();

    Trip(
            Lifetime lifetime,
            Endpoints endpoints,
            Connections connections,
            ResponseTimes responseTimes,
            String what,
            Calls.Repeat repeat,
            Deadline deadline,
            Function<Client, CompletableFuture<T>> request) {
        super(lifetime, deadline);
        this.endpoints = endpoints;
        this.connections = connections;
        this.responseTimes = responseTimes;
        this.what = what;
        this.repeat = repeat;
        this.request = request;
    }

    T make() {
        T answer = run();
        underway.forEach(this::supervise);
        return answer;
    }

    @Override
    protected Optional<T> attempt() {
        try {
            startIfDue();
            return awaitEnd().flatMap(this::answer);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            last = e;
            doubt.raiseIf(changes() && underway.stream().anyMatch(one -> one.attempt().sent()));
            throw unanswered();
        }
    }

    @Override
    protected boolean isUnderway() {
        return !underway.isEmpty();
    }

    private boolean changes() {
        return repeat != Calls.Repeat.READ && repeat != Calls.Repeat.GRANT;
    }

    private boolean commits() {
        return repeat != Calls.Repeat.READ && repeat != Calls.Repeat.WATCH;
    }

    private boolean mayStart() {
        return !timeIsUp() && (!changes() || overdue.containsAll(underway));
    }

    private long untilNextStart() {
        return nextStart - System.nanoTime();
    }

    private void startIfDue() throws InterruptedException {
        if (!mayStart() || untilNextStart() > 0) {
            return;
        }
        if (untried.isEmpty()) {
            strained = false;
            untried.addAll(endpoints.order());
            untried.removeAll(underway.stream().map(Sent::endpoint).toList());
            if (changes()) {
                // Reads still go there, and notice when that server is back in the cluster.
                untried.removeAll(endpoints.cluster().foreign());
            }
        }
        boolean away = false;
        long delay = SLOW;
        if (!untried.isEmpty()) {
            Endpoint endpoint = untried.poll();
            Optional<Throwable> absence = endpoints.absences().lasting(endpoint, deadline);
            absence.ifPresent(this::remember);
            away = absence.isPresent();
            if (!away && !timeIsUp()) {
                start(endpoint, untried.size() + 1);
                long usual =
                        Math.min(
                                responseTimes.timeoutNanos(commits()),
                                deadline.remainingNanos() / 2);
                delay = Math.max(SLOW, usual);
            }
        }
        nextStart = System.nanoTime() + (untried.isEmpty() ? backoff.next() : delay);
        if (away) {
            moveOn();
        }
    }

    /** What an attempt came to; empty if another has to be made. */
    private Optional<T> answer(Sent<T> one) {
        if (!endpoints
                .cluster()
                .accept(
                        one.endpoint(),
                        one.attempt().clusterId(),
                        endpoints.order(),
                        deadline.ticker())) {
            ignoreOtherCluster(one.endpoint());
            return Optional.empty();
        }
        try {
            T answer = one.said();
            endpoints.answered(one.endpoint());
            return Optional.of(answer);
        } catch (ExecutionException | TimeoutException e) {
            Fault fault = failed(one, e);
            if (fault == Fault.STALE_TOKEN || fault == Fault.AUTH_DISABLED) {
                // The same endpoint once more, with what the fault asked for.
                untried.addFirst(one.endpoint());
            }
            if (fault == Fault.BAD_TLS) {
                badTls.add(one.endpoint());
                mustNotAllBeBadTls();
            }
            moveOn();
            return Optional.empty();
        }
    }

    /** A write has an unknown outcome, because this client may later switch to that cluster. */
    private void ignoreOtherCluster(Endpoint endpoint) {
        remember(new IllegalStateException(endpoint + " belongs to another etcd cluster"));
        doubt.raiseIf(changes());
        if (doubt.isRaised() && repeat == Calls.Repeat.NEVER) {
            throw unanswered();
        }
        moveOn();
    }

    /** After an endpoint that was of no use. */
    private void moveOn() {
        if (!untried.isEmpty()) {
            nextStart = System.nanoTime();
        } else if (!strained) {
            nextStart = System.nanoTime() + backoff.whileAway();
        }
    }

    private void mustNotAllBeBadTls() {
        if (badTls.containsAll(endpoints.order())) {
            throw new DcsException.Misconfigured(
                    "could not establish a TLS connection to etcd: "
                            + Fault.text(last)
                            + "; check protocol, cacert, cert and key",
                    last);
        }
    }

    /**
     * The last endpoint of a lap gets all that is left: a slow answer beats none, and a connection
     * that is dead is noticed by the watch, which throws it away under this request.
     */
    private void start(Endpoint endpoint, int shares) {
        Client client = connections.to(endpoint);
        long left = deadline.remainingNanos();
        long share = Math.min(left, Math.max(longestSilence(), left / shares));
        Attempt attempt = new Attempt(left);
        long startedAt = System.nanoTime();
        connections.requested(client);
        CompletableFuture<T> answer = attempt.start(() -> request.apply(client));
        Sent<T> one = new Sent<>(endpoint, client, attempt, answer, startedAt, share);
        underway.add(one);
        answer.whenComplete((said, failure) -> ended(one, Optional.ofNullable(failure)));
    }

    /** How long a working connection may be silent, in nanoseconds. */
    private long longestSilence() {
        return Math.max(SMALLEST_SHARE, responseTimes.timeoutNanos(commits()));
    }

    /** On a thread of the library, also after the call has ended. */
    private void ended(Sent<T> one, Optional<Throwable> failure) {
        if (failure.filter(f -> Fault.of(f).isOfConnection()).isEmpty()) {
            connections.responded(one.client());
        }
        if (failure.isEmpty() && repeat != Calls.Repeat.WATCH && !measured.getAndSet(true)) {
            responseTimes.record(commits(), one.age());
        }
        ended.add(one);
    }

    /** An endpoint that was overtaken is dead if it stays silent for much longer. */
    private void supervise(Sent<T> overtaken) {
        long limit = Math.max(overtaken.share(), longestSilence());
        CompletableFuture.delayedExecutor(limit - overtaken.age(), TimeUnit.NANOSECONDS)
                .execute(
                        () -> {
                            if (!overtaken.answer().isDone()
                                    || overtaken.answer().isCompletedExceptionally()) {
                                connections.discardIfUnresponsive(
                                        overtaken.client(), longestSilence());
                            }
                        });
    }

    private long waitNanos(Sent<T> one) {
        return GRACE
                + (overdue.contains(one)
                        ? one.attempt().remainingNanos()
                        : one.share() - one.age());
    }

    /** The next attempt to end, or whose time is up; empty when it is time to start another. */
    private Optional<Sent<T>> awaitEnd() throws InterruptedException {
        if (underway.isEmpty()) {
            pause(untilNextStart());
            return Optional.empty();
        }
        long patience = underway.stream().mapToLong(this::waitNanos).min().orElse(0);
        if (mayStart()) {
            patience = Math.min(patience, untilNextStart());
        }
        Sent<T> first = ended.poll(Math.max(0, patience), TimeUnit.NANOSECONDS);
        Optional<Sent<T>> next =
                first == null
                        ? underway.stream()
                                .filter(one -> waitNanos(one) <= 0)
                                .findFirst()
                                .filter(this::givesUp)
                        : Optional.of(first).filter(underway::contains);
        next.ifPresent(underway::remove);
        return next;
    }

    /**
     * Whether an attempt ends with its share. Otherwise it is overdue, and its response still
     * counts. Only a read closes a silent connection, since a write may be waiting for a disk.
     */
    private boolean givesUp(Sent<T> one) {
        if (one.attempt().remainingNanos() <= 0) {
            return true;
        }
        // Even a request that is still waiting for its connection may be applied later.
        doubt.raiseIf(changes());
        if (repeat == Calls.Repeat.NEVER) {
            // The request stays open, so that its response time is measured.
            remember(new TimeoutException("no response from " + one.endpoint()));
            throw unanswered();
        }
        if (repeat == Calls.Repeat.READ
                && connections.discardIfUnresponsive(one.client(), longestSilence())) {
            return true;
        }
        overdue.add(one);
        return false;
    }

    private Fault failed(Sent<T> one, Exception e) {
        Throwable failure = e instanceof ExecutionException ? e.getCause() : e;
        remember(failure);
        Fault fault = Fault.of(failure);
        doubt.raiseIf(changes() && one.attempt().sent() && !fault.rejected());
        LOG.debug("could not {} at {}", what, one.endpoint(), failure);
        strained |= !String.valueOf(Fault.text(failure)).contains(NO_LEADER);
        if (fault == Fault.UNREACHABLE && Fault.said(failure) && !one.attempt().sent()) {
            endpoints.absences().note(one.endpoint(), failure, deadline.ticker());
        }
        if (fault == Fault.NO_QUORUM) {
            endpoints.cluster().respondedWithoutQuorum(one.endpoint());
        }
        if (!Fault.said(failure)) {
            connections.discardIfUnresponsive(one.client(), longestSilence());
        } else if (fault.isOfConnection()) {
            connections.discard(one.client());
        }
        switch (fault) {
            case STALE_TOKEN:
            case FORBIDDEN:
            case AUTH_WANTED:
                return authenticateAnew(one, fault);
            case AUTH_DISABLED:
                connections.withoutCredentials();
                connections.replace(one.client());
                return fault;
            case BAD_CREDENTIALS:
                connections.replace(one.client());
                throw new DcsException.Misconfigured(
                        "etcd authentication failed; check username and password in the etcd3 or"
                                + " etcd section",
                        last);
            case LEASE_GONE:
            case NO_SPACE:
            case COMPACTED:
            case INVALID:
                endpoints.answered(one.endpoint());
                throw new StoreRejected(
                        fault,
                        doubt.isRaised(),
                        "could not " + what + ": " + Fault.text(last),
                        last);
            default:
                if (doubt.isRaised() && repeat == Calls.Repeat.NEVER) {
                    throw unanswered();
                }
                return fault;
        }
    }

    /** What was said tells more than that the time ran out over the next attempt. */
    private void remember(Throwable failure) {
        if (Fault.said(failure) || !Fault.said(last)) {
            last = failure;
        }
    }

    /** A right that is missing with a fresh token too is the operator's to give. */
    private Fault authenticateAnew(Sent<T> one, Fault fault) {
        if (fault == Fault.AUTH_WANTED && !connections.withCredentials()) {
            throw new DcsException.Misconfigured(
                    "etcd requires authentication; set username and password in the etcd3 or etcd"
                            + " section",
                    last);
        }
        if (authenticatedAnew.add(one.endpoint())) {
            connections.replace(one.client());
            return Fault.STALE_TOKEN;
        }
        if (fault == Fault.STALE_TOKEN) {
            connections.replace(one.client());
            return Fault.UNREACHABLE;
        }
        throw new DcsException.Misconfigured(
                "could not "
                        + what
                        + ": permission denied by etcd; grant the etcd user readwrite on the"
                        + " cluster's key prefix",
                last);
    }

    @Override
    protected DcsException unanswered() {
        String message =
                "could not %s: no response from etcd at %s (%s)"
                        .formatted(what, endpoints.text(), Fault.text(last));
        return new DcsException.NotApplied(message, last);
    }
}
