package io.matriarch.dcs.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.matriarch.conformance.Opening;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsConfig;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.Section;
import io.matriarch.spi.Value;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The API server's store was restored from a backup: its resourceVersions are lower than those that
 * this member saw. A server that shows what it is told to, and takes every write.
 */
class SetBackTest {
    @TempDir Path folder;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CountDownLatch watched = new CountDownLatch(1);
    private final AtomicLong passed = new AtomicLong();
    private final List<String> writes = new CopyOnWriteArrayList<>();
    private volatile String objects;
    private volatile String pods;
    private HttpServer server;
    private Dcs dcs;

    @BeforeEach
    void start() throws IOException, InterruptedException {
        stands(1000, "renewed last");
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.createContext("/", this::answer);
        server.start();
        Section section = new Section(KubernetesProvider.NAME, Opened.section(Map.of()));
        dcs =
                KubernetesDcs.open(
                        new DcsConfig(
                                Opening.SCOPE,
                                Optional.of("a"),
                                section,
                                Opening.settings(Duration.ofSeconds(20)),
                                passed::get),
                        Opened.surroundings(folder, server.getAddress().getPort()),
                        hint -> {});
        // It lists before, and must not note an old listing late.
        assertThat(watched.await(60, TimeUnit.SECONDS)).isTrue();
    }

    @AfterEach
    void stop() {
        if (dcs != null) {
            dcs.close();
        }
        server.stop(0);
        threads.shutdownNow();
    }

    private void stands(long version, String renewed) {
        String leader = "{\"leader\": \"b\", \"ttl\": \"20\", \"renewTime\": \"" + renewed + "\"}";
        objects =
                list(
                        version,
                        object("batman-leader", version - 1, leader),
                        object("batman-config", version - 2, "{\"config\": \"{}\"}"));
        pods = list(version, object("a", version - 3, "{}"));
    }

    private static String list(long version, String... items) {
        return "{\"metadata\": {\"resourceVersion\": \"%d\"}, \"items\": [%s]}"
                .formatted(version, String.join(", ", items));
    }

    private static String object(String name, long version, String annotations) {
        return "{\"metadata\": {\"name\": \"%s\", \"resourceVersion\": \"%d\", \"annotations\": %s}}"
                .formatted(name, version, annotations);
    }

    private void answer(HttpExchange exchange) throws IOException {
        String request =
                new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        String uri = exchange.getRequestURI().toString();
        if (uri.contains("watch=true")) {
            // Begins, and shows nothing.
            exchange.sendResponseHeaders(200, 0);
            watched.countDown();
            return;
        }
        String text = uri.contains("/pods") ? pods : objects;
        if (!exchange.getRequestMethod().equals("GET")) {
            writes.add(request);
            text = object("a", 1001, "{\"status\": \"{}\"}, \"labels\": {\"role\": \"replica\"}");
        }
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        try (exchange) {
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private Optional<String> leader() {
        return dcs.read(Opening.SCOPE, Opening.within(60)).leader();
    }

    private void pass(int seconds) {
        passed.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
    }

    @Test
    void aLeaderThatDiedSinceIsFollowedAfterItsTtl() {
        assertThat(leader()).contains("b");
        stands(500, "renewed before the backup");
        assertThat(leader()).contains("b");
        pass(15);
        assertThat(leader()).contains("b");
        pass(5);
        assertThat(leader()).isEmpty();
    }

    @Test
    void whatWasWrittenSinceTheBackupIsWrittenAgain() {
        leader();
        dcs.touch(Opening.replica("a", "{}"), Opening.within(60));
        dcs.touch(Opening.replica("a", "{}"), Opening.within(60));
        stands(500, "renewed before the backup");
        leader();
        dcs.touch(Opening.replica("a", "{}"), Opening.within(60));
        assertThat(writes).hasSize(2);
        dcs.write(EntryKind.CONFIG, Optional.of(Value.of("{}")), Guard.any(), Opening.within(60));
        assertThat(writes).hasSize(3);
        assertThat(writes.get(2)).contains("\"498\"");
    }
}
