package io.matriarch.dcs.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.matriarch.conformance.Opening;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Lease;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Value;
import io.matriarch.spi.Version;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The reply to a write is lost, and it is not known whether it takes effect: nothing that happens
 * later in the same call may be told as if it had not been sent. An agent that answers writes by a
 * script, because a real one cannot be made to lose one reply and to reject the next request.
 */
class LostReplyTest {
    private static final int LOST = 0;
    private static final int TOO_LARGE = 413;
    private static final int FORBIDDEN = 403;
    private static final int CONFLICT = 409;
    private static final int GUARD = -409;

    /** The HTTP codes of writes, one after the other; below zero of a guard that did not hold. */
    private final Deque<Integer> script = new ArrayDeque<>();

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private String stored = "[]";

    /** What stands from the next write on whose reply is lost. */
    private Optional<String> storedLater = Optional.empty();

    /** The query of each reading of the scope that says how fresh it must be. */
    private final List<String> readings = new CopyOnWriteArrayList<>();

    /** Whether something in between answers what is read. */
    private volatile boolean foreign;

    private HttpServer server;
    private Dcs dcs;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.createContext("/v1/kv/", this::read);
        server.createContext("/v1/txn", this::write);
        server.createContext("/v1/session/", e -> answer(e, 200, "{\"ID\": \"s\"}"));
        server.start();
        dcs = member("default");
    }

    private Dcs member(String consistency) {
        String host = "127.0.0.1:" + server.getAddress().getPort();
        return Opened.patientMember(Map.of("host", host, "consistency", consistency), "a");
    }

    @AfterEach
    void stop() {
        dcs.close();
        server.stop(0);
        threads.shutdownNow();
    }

    private synchronized void writesEnd(Integer... codes) {
        script.addAll(Arrays.asList(codes));
    }

    private synchronized void stands(String key, String text, long index) {
        stored = entry(key, text, index);
    }

    private static String entry(String key, String text, long index) {
        return "[{\"Key\": \"service/batman/%s\", \"Value\": \"%s\", \"ModifyIndex\": %d}]"
                .formatted(
                        key,
                        Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8)),
                        index);
    }

    private synchronized void read(HttpExchange exchange) throws IOException {
        String query = exchange.getRequestURI().getQuery();
        boolean watches = query.contains("index=");
        if (!watches && query.startsWith("recurse&")) {
            readings.add(query);
        }
        if (foreign) {
            exchange.sendResponseHeaders(404, -1);
            exchange.close();
            return;
        }
        answer(exchange, watches ? LOST : 200, stored);
    }

    private synchronized void write(HttpExchange exchange) throws IOException {
        assertThat(script).as("the script").isNotEmpty();
        int code = script.poll();
        if (code == LOST) {
            stored = storedLater.orElse(stored);
        }
        String why = code == GUARD ? "index is stale" : "Permission denied";
        answer(
                exchange,
                Math.abs(code),
                Math.abs(code) == CONFLICT
                        ? "{\"Errors\": [{\"OpIndex\": 0, \"What\": \"%s\"}]}".formatted(why)
                        : "as scripted");
    }

    private static void answer(HttpExchange exchange, int code, String text) throws IOException {
        try (exchange) {
            exchange.getRequestBody().readAllBytes();
            if (code == LOST) {
                // Closing without an answer.
                return;
            }
            byte[] body = text.getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().add("X-Consul-Index", "9");
            exchange.sendResponseHeaders(code, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private Outcome<Version> write(String text, Guard guard) {
        return dcs.write(EntryKind.SYNC, Optional.of(Value.of(text)), guard, Opening.within(60));
    }

    private void mustBeUnknown(Runnable call, Integer... codes) {
        writesEnd(codes);
        assertThatThrownBy(call::run).isInstanceOf(DcsException.OutcomeUnknown.class);
        assertThat(script).isEmpty();
    }

    /** Another member wrote the same under the same version, and was told that it won. */
    @Test
    void whatStandsAfterALostReplyMayBeWhatAnotherWrote() {
        stands("sync", "2", 5);
        mustBeUnknown(() -> write("2", Guard.version(new Version("4"))), LOST);
    }

    @Test
    void anUnconditionalWriteIsDoneIfItsTextStands() {
        stands("sync", "1", 4);
        dcs.read(Opening.SCOPE, Opening.within(60));
        stands("sync", "2", 5);
        writesEnd(LOST);
        assertThat(write("2", Guard.any()).applied()).contains(new Version("5"));
    }

    @Test
    void aWriteThatIsRejectedAfterALostReplyMayStillArrive() {
        mustBeUnknown(() -> write("1", Guard.absent()), LOST, TOO_LARGE);
        mustBeUnknown(() -> write("1", Guard.absent()), LOST, FORBIDDEN);
        mustBeUnknown(() -> write("1", Guard.absent()), LOST, CONFLICT);
    }

    @Test
    void aWriteThatIsRejectedAtOnceDidNothing() {
        writesEnd(TOO_LARGE);
        assertThatThrownBy(() -> write("1", Guard.absent()))
                .isInstanceOf(DcsException.NotApplied.class);
        writesEnd(CONFLICT);
        assertThatThrownBy(() -> write("1", Guard.absent()))
                .isInstanceOf(DcsException.Misconfigured.class);
    }

    @Test
    void aLeaseThatIsRejectedAfterALostReplyMayStillBeTaken() {
        mustBeUnknown(this::acquire, LOST, TOO_LARGE);
        mustBeUnknown(this::acquire, LOST, CONFLICT);
        mustBeUnknown(
                () -> dcs.renew(Snapshot.empty(0), LeaderUpdate.NONE, Opening.within(60)),
                LOST,
                FORBIDDEN);
        writesEnd(FORBIDDEN);
        assertThatThrownBy(this::acquire).isInstanceOf(DcsException.Misconfigured.class);
    }

    private Outcome<Lease> acquire() {
        return dcs.acquire(Snapshot.empty(0), Opening.within(60));
    }

    @Test
    void aReleaseThatIsRejectedAfterALostReplyMayStillArrive() {
        stands("leader", "a", 4);
        mustBeUnknown(() -> release(Optional.of(Value.of("{}"))), LOST, TOO_LARGE, FORBIDDEN);
    }

    /** The lost reply may have been that it was released. */
    @Test
    void aReleaseIsUnknownIfAnotherLeadsAfterALostReply() {
        stands("leader", "a", 4);
        storedLater = Optional.of(entry("leader", "b", 6));
        mustBeUnknown(() -> release(Optional.empty()), LOST, GUARD);
        assertThat(release(Optional.empty()).isApplied()).isFalse();
    }

    /** No index is known that the reading must have reached. */
    @Test
    void theReadingAfterALostReplyIsOfAQuorum() {
        try (Dcs stale = member("stale")) {
            stands("sync", "1", 4);
            stale.read(Opening.SCOPE, Opening.within(60));
            storedLater = Optional.of(entry("sync", "2", 5));
            writesEnd(LOST);
            Outcome<Version> outcome =
                    stale.write(
                            EntryKind.SYNC,
                            Optional.of(Value.of("2")),
                            Guard.any(),
                            Opening.within(60));
            assertThat(outcome.isApplied()).isTrue();
            stale.read(Opening.SCOPE, Opening.within(60));
            stale.read(Opening.SCOPE, Opening.within(60));
        }
        assertThat(readings)
                .containsExactly("recurse&stale", "recurse&consistent", "recurse&stale");
    }

    /** A proxy that knows no such path does not tell that there is no such key. */
    @Test
    void whatIsMissingInBetweenIsNotMissingInTheStore() {
        foreign = true;
        mustHaveNoAnswer(() -> release(Optional.empty()));
        mustHaveNoAnswer(() -> dcs.read(Opening.SCOPE, Opening.within(60)));
        writesEnd(GUARD);
        mustHaveNoAnswer(() -> write("1", Guard.version(new Version("4"))));
    }

    private static void mustHaveNoAnswer(Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOf(DcsException.NotApplied.class)
                .hasMessageContaining("not from the Consul API");
    }

    private Outcome<Outcome.Done> release(Optional<Value> status) {
        return dcs.release(new Lease("a", 4, 0, new Version("4")), status, Opening.within(60));
    }

    @Test
    void aMemberRecordThatIsRejectedAfterALostReplyMayStillArrive() {
        mustBeUnknown(
                () -> dcs.touch(Opening.replica("a", "{}"), Opening.within(60)), LOST, TOO_LARGE);
    }
}
