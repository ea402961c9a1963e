package io.matriarch.postgres.monitor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.conformance.server.ProcessFreezer;
import io.matriarch.engine.model.HealthProbe;
import io.matriarch.postgres.Node;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real")
@Tag("version-dependent")
class HealthProbesTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir Path base;

    @Test
    void aProbeWaitsExactlyAsLongAsTheServerGivesNoResponse() throws Exception {
        try (Node node = new Node(base, "a")) {
            assertThat(probe(node, HealthProbe.DATA_DISK)).succeedsWithin(LIMIT);
            assertThat(node.data()).doesNotExist();
            node.bootstrap();
            node.observe();

            String log = node.serverLog();
            assertThat(probe(node, HealthProbe.CONNECTION)).succeedsWithin(LIMIT);
            assertThat(probe(node, HealthProbe.DATA_DISK)).succeedsWithin(LIMIT);
            assertThat(probe(node, HealthProbe.WAL_DISK)).succeedsWithin(LIMIT);
            assertThat(node.data().resolve("pg_wal/pgsql_tmp.matriarch_probe")).hasSize(4096);
            assertThat(node.serverLog()).isEqualTo(log);

            CompletableFuture<Void> stopped;
            ProcessFreezer.freeze(node.postmaster().pid());
            try {
                stopped = probe(node, HealthProbe.CONNECTION);
                assertWaits(stopped);
            } finally {
                ProcessFreezer.thaw(node.postmaster().pid());
            }
            assertThat(stopped).succeedsWithin(LIMIT);

            assertBlockedLoginsAreFound(node);
        }
    }

    /** The postmaster still forks, but no backend gets as far as a response. */
    private static void assertBlockedLoginsAreFound(Node node) throws Exception {
        try (Connection connection = node.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("BEGIN; LOCK pg_catalog.pg_authid");
            assertThat(node.observeOnce().status()).isEmpty();
            CompletableFuture<Void> login = probe(node, HealthProbe.CONNECTION);
            assertWaits(login);
            statement.execute("COMMIT");
            assertThat(login).succeedsWithin(LIMIT);
        }
    }

    private static void assertWaits(CompletableFuture<Void> probe) {
        assertThatThrownBy(() -> probe.get(300, TimeUnit.MILLISECONDS))
                .isInstanceOf(TimeoutException.class);
    }

    private static CompletableFuture<Void> probe(Node node, HealthProbe probe) {
        CompletableFuture<Void> responded = new CompletableFuture<>();
        node.ports().observation().probe(probe, () -> responded.complete(null));
        return responded;
    }
}
