package io.matriarch.daemon.http;

import io.matriarch.engine.codec.InputLimits;
import io.undertow.server.HttpServerExchange;
import io.undertow.server.RequestTooBigException;
import io.undertow.util.Headers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xnio.channels.StreamSourceChannel;

/**
 * Reads the body of one request on the connection's I/O thread. Memory is allocated as the bytes
 * arrive, not when they are announced, and counts against the budget of {@link ClientConnections}.
 */
final class BodyReader implements RequestHandler.Body {
    private static final Logger LOG = LoggerFactory.getLogger(BodyReader.class);
    private static final int READ_BYTES = 1024;

    private final HttpServerExchange exchange;
    private final ClientConnections.Client client;
    private final Request head;
    private byte[] body = new byte[0];
    private int length;

    BodyReader(HttpServerExchange exchange, ClientConnections.Client client, Request head) {
        this.exchange = exchange;
        this.client = client;
        this.head = head;
    }

    static boolean isChunked(HttpServerExchange exchange) {
        return exchange.getRequestHeaders().contains(Headers.TRANSFER_ENCODING);
    }

    static boolean isAnnounced(HttpServerExchange exchange) {
        return isChunked(exchange) || exchange.getRequestHeaders().contains(Headers.CONTENT_LENGTH);
    }

    @Override
    public CompletionStage<Response> readFor(Endpoint endpoint) {
        if (!isAnnounced(exchange)) {
            return endpoint.answer(head);
        }
        CompletableFuture<Endpoint> read = new CompletableFuture<>();
        exchange.getIoThread().execute(() -> start(endpoint, read));
        return read.thenCompose(next -> next.answer(head.withBody(takeText())));
    }

    /**
     * @param read completed with the endpoint, or with one that sends an error response
     */
    private void start(Endpoint endpoint, CompletableFuture<Endpoint> read) {
        if (exchange.getRequestContentLength() > InputLimits.MAX_BYTES) {
            read.complete(refuse(413));
            return;
        }
        client.awaitBody(isChunked(exchange));
        StreamSourceChannel channel = exchange.getRequestChannel();
        if (channel == null) {
            // The connection was closed during the access check.
            read.complete(refuse(400));
            return;
        }
        channel.getReadSetter().set(ready -> readAvailable(channel, endpoint, read));
        readAvailable(channel, endpoint, read);
        if (!read.isDone()) {
            channel.resumeReads();
        }
    }

    private void readAvailable(
            StreamSourceChannel channel, Endpoint endpoint, CompletableFuture<Endpoint> read) {
        Endpoint next;
        try {
            ByteBuffer buffer = ByteBuffer.allocate(READ_BYTES);
            int count = channel.read(buffer);
            while (count > 0 && append(buffer.array(), count)) {
                count = channel.read(buffer.clear());
            }
            if (count == 0) {
                return;
            }
            next = count < 0 ? endpoint : refuse(503);
        } catch (RequestTooBigException e) {
            next = refuse(413);
        } catch (IOException e) {
            LOG.debug("could not read the body of a REST API request", e);
            next = refuse(400);
        }
        channel.suspendReads();
        channel.getReadSetter().set(null);
        client.processing();
        read.complete(next);
    }

    /** Returns false if the budget has no room for these bytes. */
    private boolean append(byte[] bytes, int count) throws RequestTooBigException {
        int needed = length + count;
        if (needed > InputLimits.MAX_BYTES) {
            throw new RequestTooBigException();
        }
        int capacity =
                needed <= body.length ? body.length : Math.min(2 * needed, InputLimits.MAX_BYTES);
        if (!client.hold(capacity)) {
            return false;
        }
        if (capacity > body.length) {
            body = Arrays.copyOf(body, capacity);
        }
        System.arraycopy(bytes, 0, body, length, count);
        length = needed;
        return true;
    }

    private Endpoint refuse(int status) {
        exchange.setPersistent(false);
        length = 0;
        return request -> CompletableFuture.completedFuture(Response.page(status));
    }

    private String takeText() {
        String text = new String(body, 0, length, StandardCharsets.UTF_8);
        body = new byte[0];
        return text;
    }
}
