package io.matriarch.dcs.consul;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.MemberEntry;
import io.matriarch.spi.Section;
import io.matriarch.spi.Value;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** A stub agent that responds late or without a body, which a real agent cannot be made to do. */
class ServiceRecordTest {
    private static final MemberEntry ME =
            new MemberEntry(
                    "a",
                    new Value(
                            "{}",
                            Map.of(
                                    "conn_url", "postgres://10.0.0.11:5432/postgres",
                                    "api_url", "http://10.0.0.11:8008/patroni")),
                    "replica",
                    "running");

    private final BlockingQueue<String> asked = new LinkedBlockingQueue<>();
    private final CountDownLatch thought = new CountDownLatch(1);
    private HttpServer server;
    private Calls calls;
    private ServiceRecord service;

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            asked.add(exchange.getRequestURI().getPath());
            thought.await();
            exchange.sendResponseHeaders(200, -1);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
        ConsulSettings settings =
                ConsulSettings.of(
                        new Section(
                                "consul",
                                Map.of(
                                        "host",
                                        "127.0.0.1:" + server.getAddress().getPort(),
                                        "register_service",
                                        true)));
        Address address = settings.agent();
        Connections connections = new Connections(address.tls(), new Tls(settings.tls()));
        Agent agent = new Agent("test", address, Optional::empty, connections);
        calls = new Calls(agent, Optional.empty());
        service = new ServiceRecord("batman", "a", settings.registration(), calls);
    }

    @AfterEach
    void stop() {
        calls.close();
        thought.countDown();
        server.stop(0);
    }

    @Test
    void neitherAReloadNorAnotherCallWaitsForTheAgent() throws Exception {
        // On a clock that stands still its time is never over.
        Deadline never = new Deadline(() -> 0, Duration.ofSeconds(5).toNanos());
        CompletableFuture<Void> keeping =
                CompletableFuture.runAsync(
                        () -> keep(service, never), task -> new Thread(task).start());
        assertThat(asked.poll(60, TimeUnit.SECONDS)).isEqualTo("/v1/agent/service/register");
        CompletableFuture.runAsync(
                        () -> service.registration(Optional.empty()),
                        task -> new Thread(task).start())
                .get(60, TimeUnit.SECONDS);
        CompletableFuture.runAsync(() -> keep(service, never), task -> new Thread(task).start())
                .get(60, TimeUnit.SECONDS);
        thought.countDown();
        keeping.get(60, TimeUnit.SECONDS);
        keep(service, never);
        assertThat(asked).contains("/v1/agent/service/deregister/batman/a");
        asked.clear();
        keep(service, never);
        assertThat(asked).isEmpty();
    }

    /** Each check fails here, because the response has no body. */
    @Test
    void theServiceIsCheckedOncePerSessionTtlAndARepeatedFailureIsLoggedOnce() {
        thought.countDown();
        Logger logger = (Logger) LoggerFactory.getLogger(ServiceRecord.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        try {
            AtomicLong now = new AtomicLong();
            for (int second = 0; second <= 45; second += 5) {
                now.set(TimeUnit.SECONDS.toNanos(second));
                keep(service, Deadline.after(now::get, Duration.ofSeconds(5)));
            }
        } finally {
            logger.detachAppender(log);
        }
        assertThat(asked).filteredOn("/v1/agent/checks"::equals).hasSize(3);
        assertThat(log.list).singleElement().asString().contains("could not check");
    }

    private static void keep(ServiceRecord service, Deadline deadline) {
        service.keep(ME, Duration.ofSeconds(15), deadline);
    }
}
