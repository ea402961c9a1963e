package io.matriarch.dcs.consul;

import com.ecwid.consul.SingleUrlParameters;
import com.ecwid.consul.transport.HttpResponse;
import com.ecwid.consul.transport.TransportException;
import com.ecwid.consul.v1.ConsulRawClient;
import com.ecwid.consul.v1.Request;
import io.matriarch.backend.Daemons;
import io.matriarch.backend.LateResponse;
import io.matriarch.backend.TlsErrors;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.ErrorText;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.apache.http.conn.ConnectTimeoutException;

/**
 * The way to the local agent, for single requests. Each is made on a thread of its own, so that the
 * caller is back by its deadline also while a name is looked up or a reply trickles in. Safe for
 * any thread.
 */
final class Agent implements AutoCloseable {
    private final Address address;
    private final Supplier<Optional<String>> token;
    private final Connections connections;
    private final ExecutorService threads;

    /**
     * @param token asked for each request: it may be replaced at any time
     */
    Agent(
            String purpose,
            Address address,
            Supplier<Optional<String>> token,
            Connections connections) {
        this.address = address;
        this.token = token;
        this.connections = connections;
        this.threads = Executors.newCachedThreadPool(Daemons.named("consul-" + purpose));
    }

    /** Runs a call without blocking the caller. After {@link #close}, the call is not run. */
    CompletableFuture<Void> inBackground(Runnable call) {
        try {
            return CompletableFuture.runAsync(call, threads);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Sends a request once. */
    Answer send(Ask ask, Deadline deadline) throws Unanswered {
        return send(ask, deadline, deadline, new LateResponse<>(deadline, nanos -> {}));
    }

    /**
     * Sends a request once, as one attempt of a call.
     *
     * @param timeout when to stop waiting; {@code late} may keep the request open until the
     *     deadline
     */
    Answer send(Ask ask, Deadline timeout, Deadline deadline, LateResponse<Answer> late)
            throws Unanswered {
        Trip trip = new Trip(connections.client(), deadline);
        ConsulRawClient client =
                new ConsulRawClient(trip, address.schemeAndHost(), address.port(), "");
        CompletableFuture<Answer> reply = new CompletableFuture<>();
        try {
            threads.execute(
                    () -> {
                        try {
                            reply.complete(answer(reply(client, ask, deadline)));
                        } catch (Unanswered | RuntimeException | Error e) {
                            reply.completeExceptionally(e);
                        }
                    });
        } catch (RejectedExecutionException e) {
            throw new Unanswered(
                    Unanswered.Kind.NOT_SENT, "the connection to Consul was closed", e);
        }
        Runnable abort =
                () -> {
                    if (!reply.isDone()) {
                        trip.giveUp();
                    }
                };
        try {
            return late.await(reply, abort, timeout.remainingNanos());
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Unanswered unanswered
                    ? unanswered
                    : unanswered(Unanswered.Kind.LOST, e.getCause());
        } catch (TimeoutException e) {
            throw new Unanswered(
                    Unanswered.Kind.LOST, "no response from the Consul agent at " + address, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Unanswered(Unanswered.Kind.LOST, "interrupted while waiting for Consul", e);
        }
    }

    /** On a thread of its own. A connection that breaks under a request may have been refused. */
    private HttpResponse reply(ConsulRawClient client, Ask ask, Deadline deadline)
            throws Unanswered {
        try {
            return execute(client, ask);
        } catch (RuntimeException e) {
            Throwable cause =
                    e instanceof TransportException && e.getCause() != null ? e.getCause() : e;
            Optional<SSLException> alert = refusal(cause, deadline);
            throw alert.isPresent()
                    ? unanswered(Unanswered.Kind.LOST_TO_BAD_TLS, alert.get())
                    : unanswered(kind(cause), cause);
        }
    }

    private Optional<SSLException> refusal(Throwable failure, Deadline deadline) {
        boolean broke = failure instanceof SocketException && kind(failure) == Unanswered.Kind.LOST;
        return connections
                .context()
                .filter(tls -> broke)
                .flatMap(tls -> Refusal.find(tls, address, deadline));
    }

    private HttpResponse execute(ConsulRawClient client, Ask ask) {
        Request.Builder request = Request.Builder.newBuilder().setEndpoint(ask.path());
        ask.parameters().forEach(p -> request.addUrlParameter(new SingleUrlParameters(p)));
        token.get().ifPresent(request::setToken);
        // Of a PUT the library sends binary content only.
        ask.body()
                .map(text -> text.getBytes(StandardCharsets.UTF_8))
                .ifPresent(request::setBinaryContent);
        return switch (ask.method()) {
            case GET -> client.makeGetRequest(request.build());
            case PUT -> client.makePutRequest(request.build());
            case DELETE -> client.makeDeleteRequest(request.build());
        };
    }

    private static Answer answer(HttpResponse reply) {
        return new Answer(
                reply.getStatusCode(),
                Optional.ofNullable(reply.getContent()).orElse(""),
                Optional.ofNullable(reply.getConsulIndex()).orElse(0L),
                false);
    }

    private Unanswered unanswered(Unanswered.Kind kind, Throwable cause) {
        return new Unanswered(
                kind,
                "request to the Consul agent at " + address + " failed: " + ErrorText.of(cause),
                cause);
    }

    private static Unanswered.Kind kind(Throwable failure) {
        if (TlsErrors.isRejection(failure)) {
            return Unanswered.Kind.BAD_TLS;
        }
        for (Throwable t = failure; t != null; t = t.getCause()) {
            if (t instanceof ConnectException
                    || t instanceof ConnectTimeoutException
                    || t instanceof NoRouteToHostException
                    || t instanceof UnknownHostException) {
                return Unanswered.Kind.NOT_SENT;
            }
        }
        return Unanswered.Kind.LOST;
    }

    @Override
    public void close() {
        threads.shutdownNow();
        connections.close();
    }
}
