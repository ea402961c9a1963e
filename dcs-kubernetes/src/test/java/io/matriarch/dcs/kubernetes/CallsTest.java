package io.matriarch.dcs.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.matriarch.conformance.Opening;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Ticker;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What becomes of each HTTP code. A server that answers by a script: a real one can be made to give
 * few of them, and those are tested on it.
 */
class CallsTest {
    /**
     * One answer of the server.
     *
     * @param code 0 for none at all
     */
    private record Answer(int code, String retryAfter) {}

    private static final String PATH = "/api/v1/x";

    @TempDir Path folder;

    private final Deque<Answer> script = new ArrayDeque<>();
    private int asked;
    private HttpServer server;
    private Wire wire;
    private Calls calls;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
        wire = Opened.wire(folder, server.getAddress().getPort());
        calls = new Calls(wire, servers(), Set.of(418));
    }

    @AfterEach
    void stop() {
        calls.close();
        wire.close();
        server.stop(0);
    }

    private synchronized void answer(HttpExchange exchange) throws IOException {
        asked++;
        Answer next = script.isEmpty() ? new Answer(200, "") : script.poll();
        try (exchange) {
            exchange.getRequestBody().readAllBytes();
            if (next.code() == 0) {
                // Closing without an answer: the reply is lost.
                return;
            }
            if (!next.retryAfter().isEmpty()) {
                exchange.getResponseHeaders().add("Retry-After", next.retryAfter());
            }
            byte[] body = "{\"message\":\"as scripted\"}".getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(next.code(), body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private synchronized void script(int... codes) {
        for (int code : codes) {
            script.add(new Answer(code, ""));
        }
    }

    private synchronized int asked() {
        return asked;
    }

    /** Passes when the server has received this many more requests, however long that takes. */
    private Deadline afterRequests(int count) {
        return Deadline.after(() -> TimeUnit.MINUTES.toNanos(asked()), Duration.ofMinutes(count));
    }

    private Reply write() {
        return write(Opening.within(60));
    }

    private Reply write(Deadline deadline) {
        return calls.call(ApiRequest.patch("write", PATH, Json.object()), deadline);
    }

    @Test
    void whatBlamesTheRequestIsTheCallersMatter() {
        for (int code : new int[] {400, 404, 409, 413, 422}) {
            script(code);
            Reply reply = write();
            assertThat(reply.is(code)).isTrue();
            assertThat(reply.doubtful()).isFalse();
            assertThat(reply.message()).isEqualTo("as scripted");
        }
        assertThat(asked()).isEqualTo(5);
    }

    @Test
    void whatIsNoAnswerIsRepeatedAndRemembered() {
        script(500, 503, 504, 409);
        Reply reply = write();
        assertThat(reply.is(Reply.CONFLICT)).isTrue();
        assertThat(reply.doubtful()).isTrue();
        // Turned away before anything was done.
        script(429, 418, 409);
        assertThat(write().doubtful()).isFalse();
        assertThat(asked()).isEqualTo(7);
    }

    @Test
    void aLostReplyLeavesAWriteInDoubtAndNoRead() {
        script(0, 200);
        assertThat(write().doubtful()).isTrue();
        script(0, 200);
        assertThat(calls.call(ApiRequest.get("read", PATH), Opening.within(60)).doubtful())
                .isFalse();
        script(503, 503, 503, 503, 503, 503, 503, 503, 503, 503);
        assertThatThrownBy(() -> write(afterRequests(2)))
                .isInstanceOf(DcsException.OutcomeUnknown.class);
        assertThatThrownBy(() -> calls.call(ApiRequest.get("read", PATH), afterRequests(2)))
                .isInstanceOf(DcsException.NotApplied.class)
                .hasMessageContaining("could not read: no response from the Kubernetes API at http")
                .hasMessageContaining("as scripted");
    }

    @Test
    void theServerSaysWhenToAskAgain() {
        synchronized (this) {
            script.add(new Answer(409, "1"));
        }
        long begun = System.nanoTime();
        assertThat(write().good()).isTrue();
        assertThat(Duration.ofNanos(System.nanoTime() - begun))
                .isGreaterThanOrEqualTo(Duration.ofSeconds(1));
        assertThat(asked()).isEqualTo(2);
    }

    /** After the first 403 the server is asked whether it is ready. */
    @Test
    void aMissingRightIsBorneWithOnlyWhereItMustBe() {
        script(403, 200, 403);
        assertThatThrownBy(() -> write())
                .isInstanceOf(DcsException.Misconfigured.class)
                .hasMessageContaining("could not write: forbidden");
        assertThat(asked()).isEqualTo(3);
        ApiRequest request = ApiRequest.patch("renewing", PATH, Json.object());
        script(403, 200, 403, 403, 200);
        assertThat(calls.patiently(request, Opening.within(60)).good()).isTrue();
        assertThat(asked()).isEqualTo(8);
        script(403, 200, 403, 403, 403, 403, 403, 403, 403, 403);
        assertThatThrownBy(() -> calls.patiently(request, afterRequests(5)))
                .isInstanceOf(DcsException.Misconfigured.class);
    }

    @Test
    void aServerThatHasJustStartedForbidsNothingYet() {
        script(403, 403, 403, 500, 403, 200, 200);
        Reply reply = write();
        assertThat(reply.good()).isTrue();
        assertThat(reply.doubtful()).isFalse();
        assertThat(asked()).isEqualTo(7);
        script(403, 500, 403, 500, 403, 500, 403, 500, 403, 500, 403, 500);
        assertThatThrownBy(() -> write(afterRequests(6)))
                .isInstanceOf(DcsException.NotApplied.class)
                .hasMessageContaining("as scripted");
    }

    @Test
    void refusedCredentialsAreReadAgainOnce() {
        script(401, 200);
        assertThat(write().good()).isTrue();
        // The client library asks once more by itself, with a token that it renewed.
        script(401, 401, 401, 401);
        assertThatThrownBy(() -> write())
                .isInstanceOf(DcsException.Misconfigured.class)
                .hasMessageContaining("authentication to the Kubernetes API failed");
    }

    /** Some gateways answer so while they cannot ask who the member is. */
    @Test
    void refusedCredentialsAreNoAnswerIfTheOperatorSaysSo() {
        try (Calls bearing = new Calls(wire, servers(), Set.of(Reply.UNAUTHORIZED))) {
            script(401, 401, 401, 401, 401, 401, 200);
            assertThat(bearing.call(ApiRequest.get("read", PATH), Opening.within(60)).good())
                    .isTrue();
            script(401, 401, 401, 401, 401, 401, 401, 401, 401, 401, 401, 401);
            assertThatThrownBy(() -> bearing.call(ApiRequest.get("read", PATH), afterRequests(6)))
                    .isInstanceOf(DcsException.NotApplied.class)
                    .hasMessageContaining("as scripted");
        }
    }

    /** Each time costs a line in the log. */
    @Test
    void aListOfApiServersThatIsNotThereIsLookedForOnceAMinute() {
        AtomicLong seconds = new AtomicLong();
        Ticker ticker = () -> TimeUnit.SECONDS.toNanos(seconds.get());
        Discovery discovery = new Discovery(calls, servers(), ticker, true);
        script(404, 404);
        for (int second : List.of(0, 1, 10, 59, 60, 70, 119)) {
            seconds.set(second);
            discovery.run();
            assertThat(asked()).as("at %d s", second).isEqualTo(second < 60 ? 1 : 2);
        }
    }

    private Servers servers() {
        return new Servers(() -> Server.configured(wire.configured()));
    }

    /** Each client has threads and sockets, which live on for a while. */
    @Test
    void credentialsThatAreRefusedAllTheTimeCostNoNewClients() throws IOException {
        assertThat(write().good()).isTrue();
        wire.doubt();
        wire.doubt();
        assertThat(wire.generation()).isZero();
        Files.setLastModifiedTime(folder.resolve("config"), FileTime.fromMillis(1_000_000));
        wire.doubt();
        assertThat(wire.generation()).isEqualTo(1);
        assertThat(write().good()).isTrue();
    }

    /** With pauses that double up to 0.8 s, these attempts would take 13 s. */
    @Test
    @Tag("long")
    void thePauseDoesNotGrowWhileConnectionsAreRefused() {
        Server refusing = Server.configured(wire.configured());
        server.stop(0);
        AtomicLong attempts = new AtomicLong();
        Servers counting =
                new Servers(
                        () -> {
                            attempts.incrementAndGet();
                            return refusing;
                        });
        Deadline afterAttempts =
                Deadline.after(
                        () -> TimeUnit.MINUTES.toNanos(attempts.get()), Duration.ofMinutes(21));
        long startedAt = System.nanoTime();
        try (Calls refused = new Calls(wire, counting, Set.of())) {
            assertThatThrownBy(() -> refused.call(ApiRequest.get("read", PATH), afterAttempts))
                    .isInstanceOf(DcsException.NotApplied.class);
        }
        assertThat(Duration.ofNanos(System.nanoTime() - startedAt))
                .isLessThan(Duration.ofSeconds(12));
    }

    @Test
    void nothingIsSentAfterTheDeadline() {
        assertThatThrownBy(() -> write(Opening.within(0)))
                .isInstanceOf(DcsException.NotApplied.class);
        assertThat(asked()).isZero();
    }
}
