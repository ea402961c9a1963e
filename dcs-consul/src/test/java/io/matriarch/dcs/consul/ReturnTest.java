package io.matriarch.dcs.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.matriarch.conformance.Opening;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Section;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How a call waits for Consul's return, by the requests that an agent with a script counts. */
class ReturnTest {
    private static final Ask READ = Ask.get("/v1/kv/x");
    private static final String NOBODY = "\"\"";

    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicInteger questions = new AtomicInteger();
    private volatile IntFunction<String> leader = question -> NOBODY;
    private volatile String failure = "No known Consul servers";
    private volatile int failures = 1;
    private HttpServer server;
    private Calls calls;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/v1/status/leader",
                e -> answer(e, 200, leader.apply(questions.incrementAndGet())));
        server.createContext(
                "/v1/kv/",
                e -> answer(e, requests.incrementAndGet() > failures ? 200 : 500, failure));
        server.start();
        ConsulSettings settings =
                ConsulSettings.of(
                        new Section(
                                "consul",
                                Map.of("host", "127.0.0.1:" + server.getAddress().getPort())));
        Connections connections = new Connections(false, new Tls(settings.tls()));
        calls =
                new Calls(
                        new Agent("test", settings.agent(), Optional::empty, connections),
                        Optional.empty());
        calls.timing(Duration.ofMinutes(3));
    }

    @AfterEach
    void stop() {
        calls.close();
        server.stop(0);
    }

    private static void answer(HttpExchange exchange, int status, String text) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(status, text.length());
            exchange.getResponseBody().write(text.getBytes(StandardCharsets.US_ASCII));
        }
    }

    private void call(Ask ask, Deadline deadline) {
        assertThat(calls.call("reading", Calls.Repeat.HARMLESS, ask, deadline).ok()).isTrue();
    }

    /** On a clock that moves by a second with each question for the leader. */
    private Deadline far() {
        return Deadline.after(
                () -> TimeUnit.SECONDS.toNanos(questions.get()), Duration.ofMinutes(2));
    }

    @Test
    void theRequestFollowsTheFirstWordOfALeaderAndTheNextOneAsksNothing() {
        leader = question -> question < 4 ? NOBODY : "\"127.0.0.1:8300\"";
        call(READ, far());
        call(READ, far());
        assertThat(questions).hasValue(4);
        assertThat(requests).hasValue(3);
    }

    @Test
    void noRequestIsHeldBackForLongerThanAnElection() {
        call(READ, far());
        assertThat(questions).hasValue((int) Calls.ELECTION.toSeconds());
    }

    @Test
    void aStaleReadWaitsForNoLeader() {
        call(READ.with("stale"), far());
        assertThat(questions).hasValue(0);
    }

    /** Takes 3 s; with pauses that grow it would take 45. */
    @Test
    @Tag("long")
    void withoutALeaderThePausesStayShort() {
        failure = "No cluster leader";
        failures = 60;
        call(READ, Opening.within(40));
    }

    @Test
    void overloadedServersAreAskedEverMoreRarely() {
        failure = "rate limit exceeded";
        failures = 6;
        assertThatThrownBy(() -> call(READ, Opening.within(1.5)))
                .isInstanceOf(DcsException.NotApplied.class);
        assertThat(questions).hasValue(0);
    }
}
