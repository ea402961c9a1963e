package io.matriarch.daemon.http;

import io.matriarch.daemon.http.ClientConnections.Client;
import io.matriarch.engine.client.RestResponse;
import io.matriarch.engine.codec.Product;
import io.matriarch.engine.config.RestApiConfig;
import io.matriarch.engine.rest.RequestTarget;
import io.undertow.server.HttpHandler;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.SSLSessionInfo;
import io.undertow.util.Headers;
import io.undertow.util.HttpString;
import io.undertow.util.SameThreadExecutor;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns what Undertow read into a {@link Request}, and a {@link Response} into what it writes. */
final class ExchangeHandler implements HttpHandler {
    private static final Logger LOG = LoggerFactory.getLogger(ExchangeHandler.class);

    private final RequestHandler handler;
    private final Supplier<RestApiConfig> config;
    private final ClientConnections connections;

    ExchangeHandler(
            RequestHandler handler, Supplier<RestApiConfig> config, ClientConnections connections) {
        this.handler = handler;
        this.config = config;
        this.connections = connections;
    }

    @Override
    public void handleRequest(HttpServerExchange exchange) {
        if (LOG.isDebugEnabled()) {
            long start = System.nanoTime();
            exchange.addExchangeCompleteListener(
                    (done, next) -> {
                        log(done, start);
                        next.proceed();
                    });
        }
        // Undertow's default status is 200, which a connection that is closing must not get.
        connections
                .of(exchange)
                .ifPresentOrElse(
                        client -> answer(exchange, client), () -> exchange.setStatusCode(503));
    }

    /**
     * Undertow would wait until the client has hung up, too, lest a reset for what was not read
     * overtakes the answer. A request without a body has been read whole. TLS has an end of its
     * own.
     */
    private static void hangUpAfter(HttpServerExchange exchange, Client client) {
        if (!exchange.isPersistent() && exchange.getConnection().getSslSessionInfo() == null) {
            exchange.addExchangeCompleteListener(
                    (done, next) -> {
                        client.close();
                        next.proceed();
                    });
        }
    }

    private void answer(HttpServerExchange exchange, Client client) {
        client.processing();
        if (!BodyReader.isAnnounced(exchange)) {
            hangUpAfter(exchange, client);
        }
        Request head = head(exchange);
        CompletableFuture<Response> answer =
                handler.handle(head, new BodyReader(exchange, client, head)).toCompletableFuture();
        BiConsumer<Response, Throwable> send =
                (response, failure) ->
                        finish(exchange, client, failure == null ? response : failed(failure));
        if (answer.isDone()) {
            answer.whenComplete(send);
        } else {
            // Only on the connection's own thread: while another one ends an exchange, Undertow
            // lets this one spin on the next request, and all its other clients wait.
            exchange.dispatch(
                    SameThreadExecutor.INSTANCE,
                    () -> answer.whenCompleteAsync(send, exchange.getIoThread()));
        }
    }

    private static Response failed(Throwable failure) {
        LOG.error("unexpected error in a REST API request", failure);
        return Response.text(500, "internal error");
    }

    private void finish(HttpServerExchange exchange, Client client, Response response) {
        client.idle();
        if (exchange.isComplete() || !exchange.getConnection().isOpen()) {
            return;
        }
        exchange.addExchangeCompleteListener(
                (done, next) -> {
                    client.idle();
                    next.proceed();
                });
        if (!exchange.isRequestComplete()) {
            // Undertow discards the rest of the body after it has sent the response.
            client.awaitBody(BodyReader.isChunked(exchange));
        }
        int bytes = send(exchange, response);
        if (!exchange.isResponseComplete()) {
            client.hold(bytes);
        }
    }

    private static Request head(HttpServerExchange exchange) {
        return new Request(
                exchange.getRequestMethod().toString(),
                RequestTarget.of(exchange.getRequestURI(), exchange.getQueryString()),
                Optional.empty(),
                Optional.ofNullable(exchange.getRequestHeaders().getFirst(Headers.AUTHORIZATION)),
                exchange.getSourceAddress().getAddress(),
                verifiedClient(exchange));
    }

    private static boolean verifiedClient(HttpServerExchange exchange) {
        SSLSessionInfo session = exchange.getConnection().getSslSessionInfo();
        if (session == null) {
            return false;
        }
        try {
            return session.getPeerCertificates().length > 0;
        } catch (javax.net.ssl.SSLPeerUnverifiedException
                | io.undertow.server.RenegotiationRequiredException e) {
            // The handshake would have failed on a bad certificate: there was none.
            return false;
        }
    }

    /** Returns the size of the response body in bytes. */
    private int send(HttpServerExchange exchange, Response response) {
        exchange.setStatusCode(response.status());
        exchange.getResponseHeaders().put(Headers.SERVER, serverToken());
        response.headers()
                .forEach(
                        (name, value) ->
                                exchange.getResponseHeaders().put(new HttpString(name), value));
        response.contentType()
                .ifPresent(type -> exchange.getResponseHeaders().put(Headers.CONTENT_TYPE, type));
        if (response.extraHeaders()) {
            config.get()
                    .extraHeaders()
                    .forEach(
                            (name, value) ->
                                    exchange.getResponseHeaders().put(new HttpString(name), value));
        }
        // A text would be cut into Undertow's own buffers, which are small.
        byte[] body = response.body().getBytes(RestResponse.charset(response.contentType()));
        exchange.getResponseSender().send(ByteBuffer.wrap(body));
        return body.length;
    }

    private String serverToken() {
        return config.get().serverTokens().equalsIgnoreCase("minimal")
                ? "Matriarch/" + Product.version()
                : "Matriarch";
    }

    private static void log(HttpServerExchange exchange, long start) {
        LOG.debug(
                "API thread: {} - - \"{} {} {}\" {} - latency: {} ms",
                exchange.getSourceAddress().getAddress().getHostAddress(),
                exchange.getRequestMethod(),
                exchange.getRequestURI(),
                exchange.getProtocol(),
                exchange.getStatusCode(),
                String.format(Locale.ROOT, "%.3f", (System.nanoTime() - start) / 1e6));
    }
}
