package io.matriarch.postgres.server;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.server.LoopbackPorts;
import io.matriarch.engine.model.PendingChange;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.postgres.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A changed configuration must not lose the server that runs with the old one. */
@Tag("real")
class ReachTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir Path base;

    @Test
    void aChangedPortHoldsFromTheNextStart() throws Exception {
        try (Node a = new Node(base, "a")) {
            a.bootstrap();
            a.listen = LoopbackPorts.free(1).get(0);
            Map<String, PendingChange> waiting =
                    Map.of("port", new PendingChange("" + a.port, "" + a.listen));
            apply(a);
            eventually().until(() -> a.observe().pendingRestart().equals(waiting));
            assertThat(a.observe().status()).isPresent();
            assertThat(a.ports().observation().connUrl()).contains(a.url());

            a.postgres.close();
            a.useUnixSocket = true;
            a.parameters.put("unix_socket_directories", a.home.resolve("other").toString());
            a.open();
            eventually()
                    .until(
                            () -> {
                                apply(a);
                                return a.observe().pendingRestart().keySet();
                            },
                            Set.of("port", "unix_socket_directories")::equals);
            assertThat(a.observe().status()).isPresent();
            assertThat(a.ports().observation().connUrl()).contains(a.url());

            a.parameters.put("unix_socket_directories", a.home.toString());
            a.ports().actions().requestReload();
            apply(a);
            a.mustRun(new PostgresAction.Restart(LIMIT));
            LocalState restarted = a.observe();
            assertThat(restarted.status()).isPresent();
            assertThat(restarted.pendingRestart()).isEmpty();
            assertThat(a.ports().observation().connUrl())
                    .contains("postgres://127.0.0.1:" + a.listen + "/postgres");
        }
    }

    @Test
    void aDatabaseIsUsedOnceItIsThere() throws Exception {
        try (Node a = new Node(base, "a")) {
            a.bootstrap();
            a.database = "app";
            apply(a);
            assertThat(a.observe().status()).isPresent();

            a.postgres.close();
            a.open();
            assertThat(a.observe().status()).isPresent();
            apply(a);
            assertThat(a.ports().observation().connUrl()).contains(a.url());

            a.sql("CREATE DATABASE app");
            eventually()
                    .until(
                            () -> {
                                apply(a);
                                return a.ports()
                                        .observation()
                                        .connUrl()
                                        .orElse("")
                                        .endsWith("/app");
                            });
            assertThat(a.observe().status()).isPresent();

            a.connectHost = "localhost";
            a.ports().actions().requestReload();
            apply(a);
            assertThat(a.ports().observation().connUrl())
                    .as("needs no restart")
                    .contains("postgres://localhost:" + a.port + "/app");
        }
    }

    private static void apply(Node node) {
        node.apply(Settings.defaults(), Optional.empty());
    }
}
