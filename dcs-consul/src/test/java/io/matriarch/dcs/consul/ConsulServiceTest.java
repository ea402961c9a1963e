package io.matriarch.dcs.consul;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.matriarch.conformance.Opening;
import io.matriarch.servers.ConsulBinary;
import io.matriarch.servers.ConsulServers;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.MemberEntry;
import io.matriarch.spi.Section;
import io.matriarch.spi.Ticker;
import io.matriarch.spi.Value;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code register_service}: the member as a service of the agent. */
@Tag("long")
@Tag("real")
class ConsulServiceTest {
    private static ConsulServers consul;

    private final AtomicLong skippedNanos = new AtomicLong();
    private final Ticker ticker = () -> System.nanoTime() + skippedNanos.get();

    @BeforeAll
    static void start() {
        consul = ConsulServers.start(ConsulBinary.newest(), 1);
    }

    @AfterAll
    static void stop() {
        if (consul != null) {
            consul.close();
        }
    }

    private Dcs member(Map<String, Object> more) {
        Map<String, Object> section = new HashMap<>(more);
        section.put("host", consul.host(0));
        return Opened.open(
                section, Optional.of("a"), Duration.ofSeconds(30), Opened.NOBODY, ticker);
    }

    private void skipSessionTtl() {
        skippedNanos.addAndGet(Duration.ofSeconds(15).toNanos());
    }

    private void touch(Dcs dcs, String role, String state) {
        touch(dcs, role, state, "10.0.0.11");
    }

    private void touch(Dcs dcs, String role, String state, String host) {
        touch(dcs, role, state, host, host + ":8008");
    }

    private void touch(Dcs dcs, String role, String state, String host, String api) {
        Value value =
                new Value(
                        "{\"state\":\"" + state + "\"}",
                        Map.of(
                                "conn_url", "postgres://" + host + ":6432/postgres",
                                "api_url", "http://" + api + "/patroni"));
        MemberEntry me = new MemberEntry("a", value, role, state);
        assertThat(dcs.touch(me, Deadline.after(ticker, Duration.ofSeconds(5))).isApplied())
                .isTrue();
    }

    /** Some agents write JSON for people. */
    private static String services() {
        return consul.api("GET", "/v1/agent/services", "").replaceAll("\\s", "");
    }

    @Test
    void theServiceFollowsTheMemberRecord() {
        Map<String, Object> section =
                Map.of("register_service", "on", "service_tags", List.of("blue"));
        try (Dcs dcs = member(section)) {
            touch(dcs, "primary", "starting");
            assertThat(services()).isEqualTo("{}");
            touch(dcs, "primary", "running");
            assertThat(services())
                    .contains("\"batman/a\"")
                    .contains("\"Service\":\"batman\"")
                    .contains("\"10.0.0.11\"", "6432")
                    .containsSubsequence("\"blue\"", "\"primary\"", "\"master\"");
            touch(dcs, "standby_leader", "running");
            assertThat(services())
                    .containsSubsequence("\"blue\"", "\"standby-leader\"")
                    .doesNotContain("\"master\"");
            touch(dcs, "standby_leader", "stopped");
            assertThat(services()).isEqualTo("{}");
        }
    }

    /** An agent loses either when it restarts without its files, or after long failures. */
    @ParameterizedTest
    @ValueSource(strings = {"service/deregister/batman%2Fa", "check/deregister/service:batman%2Fa"})
    void aMissingServiceOrHealthCheckIsRegisteredAgain(String removal) {
        try (Dcs dcs = member(Map.of("register_service", true))) {
            touch(dcs, "primary", "running");
            consul.api("PUT", "/v1/agent/" + removal, "");
            assertThat(checks()).doesNotContain("batman/a");
            skipSessionTtl();
            touch(dcs, "primary", "running");
            assertThat(services()).contains("\"batman/a\"", "\"primary\"");
            assertThat(checks()).contains("\"service:batman/a\"");
            touch(dcs, "primary", "stopped");
        }
    }

    /** Registering again would reset the health check, and take the member out of DNS. */
    @Test
    void anExistingServiceIsNotRegisteredAgain() {
        try (Dcs dcs = member(Map.of("register_service", true))) {
            touch(dcs, "primary", "running");
            consul.api(
                    "PUT",
                    "/v1/agent/service/register",
                    "{\"ID\": \"batman/a\", \"Name\": \"batman\", \"Tags\": [\"edited\"],"
                            + " \"Check\": {\"TTL\": \"1m\"}}");
            skipSessionTtl();
            touch(dcs, "primary", "running");
            assertThat(services()).contains("\"edited\"");
            touch(dcs, "primary", "stopped");
        }
    }

    private static String checks() {
        return consul.api("GET", "/v1/agent/checks", "");
    }

    @Test
    void aReloadRegistersAndRemoves() {
        Section off = new Section("consul", Map.of("host", consul.host(0)));
        Section on = off.with("register_service", true);
        Section tagged =
                on.with("service_tags", List.of("blue")).with("service_check_interval", "9s");
        try (Dcs dcs = member(Map.of())) {
            assertThat(dcs.reload(off, on)).isEmpty();
            touch(dcs, "replica", "running");
            assertThat(services()).contains("\"batman/a\"").doesNotContain("blue");
            assertThat(dcs.reload(on, tagged)).isEmpty();
            touch(dcs, "replica", "running");
            assertThat(services()).containsSubsequence("\"blue\"", "\"replica\"");
            assertThat(dcs.reload(tagged, off)).isEmpty();
            touch(dcs, "replica", "running");
            assertThat(services()).isEqualTo("{}");
        }
    }

    /** Not every agent tells the interval that it was given, but each keeps to it. */
    @Test
    void theAgentAsksForTheRoleAtTheInterval() throws IOException, InterruptedException {
        BlockingQueue<Asked> asked = new LinkedBlockingQueue<>();
        HttpServer api =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        api.createContext(
                "/",
                exchange -> {
                    asked.add(new Asked(exchange.getRequestURI().getPath(), System.nanoTime()));
                    exchange.sendResponseHeaders(200, -1);
                    exchange.close();
                });
        api.start();
        try (Dcs dcs = member(Map.of("register_service", true, "service_check_interval", "2s"))) {
            touch(
                    dcs,
                    "replica",
                    "running",
                    "127.0.0.1",
                    "127.0.0.1:" + api.getAddress().getPort());
            Asked before = next(asked);
            Duration between = Duration.ofDays(1);
            // Without the setting it would be five seconds each time; one may be late.
            for (int n = 0; n < 4 && between.compareTo(Duration.ofSeconds(4)) > 0; n++) {
                Asked again = next(asked);
                between = Duration.ofNanos(again.at() - before.at());
                before = again;
            }
            assertThat(between).isBetween(Duration.ofSeconds(1), Duration.ofSeconds(4));
            touch(dcs, "replica", "stopped");
        } finally {
            api.stop(0);
        }
    }

    private static Asked next(BlockingQueue<Asked> asked) throws InterruptedException {
        Asked next = asked.poll(10, TimeUnit.SECONDS);
        assertThat(next).extracting(Asked::path).isEqualTo("/replica");
        return next;
    }

    /**
     * @param at when, in nanoseconds of the monotonic clock
     */
    private record Asked(String path, long at) {}

    /** An agent that will not take it, here for a duration that none is, costs a warning only. */
    @Test
    void aServiceThatCannotBeRegisteredCostsNothing() {
        try (Dcs dcs = member(Map.of("register_service", "on", "service_check_interval", "x"))) {
            touch(dcs, "primary", "running");
            assertThat(dcs.read(Opening.SCOPE, Opening.within(5)).members()).containsKey("a");
            assertThat(services()).isEqualTo("{}");
        }
    }

    /** Container tools make such names, and {@link java.net.URI} does not take them for hosts. */
    @Test
    void aHostNameMayHaveAnUnderscore() {
        try (Dcs dcs = member(Map.of("register_service", true))) {
            touch(dcs, "replica", "running", "pg_0");
            assertThat(services()).contains("\"Address\":\"pg_0\"", "6432");
            touch(dcs, "replica", "stopped");
        }
    }

    @Test
    void anAddressThatIsNoneCostsNothing() {
        try (Dcs dcs = member(Map.of("register_service", true))) {
            touch(dcs, "replica", "running", "pg 0");
            assertThat(services()).isEqualTo("{}");
        }
    }

    @Test
    void nothingIsRegisteredUnlessAskedFor() {
        try (Dcs dcs = member(Map.of())) {
            touch(dcs, "primary", "running");
            assertThat(services()).isEqualTo("{}");
        }
    }
}
