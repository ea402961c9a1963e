package io.matriarch.postgres.monitor;

import static io.matriarch.postgres.Standbys.LIMIT;
import static io.matriarch.postgres.Standbys.eventually;
import static io.matriarch.postgres.Standbys.start;
import static io.matriarch.postgres.Standbys.stop;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.server.ProcessFreezer;
import io.matriarch.engine.model.ServerState;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.server.ServerParts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real")
@Tag("version-dependent")
class ServerProbeTest {
    @TempDir Path base;

    @Test
    void onlyARefusedConnectionMeansDown() throws Exception {
        try (Node a = new Node(base, "a");
                Node b = new Node(base, "b")) {
            a.bootstrap();
            awaitState(b, a.url(), ServerState.PRIMARY);
            awaitState(b, b.url(), ServerState.DOWN);
            assertThat(probe(b, "no URL", LIMIT)).isEqualTo(ServerState.UNKNOWN);

            ProcessFreezer.freeze(a.postmaster().pid());

            ServerState frozen = probe(b, a.url(), Duration.ofMillis(200));

            ProcessFreezer.thaw(a.postmaster().pid());
            assertThat(frozen).isEqualTo(ServerState.UNKNOWN);

            String both = "postgres://127.0.0.1:%d,127.0.0.1:%d/postgres".formatted(b.port, a.port);
            a.sql("ALTER ROLE replicator NOLOGIN");
            assertThat(probe(b, both, LIMIT)).isEqualTo(ServerState.UNKNOWN);
            a.sql("ALTER ROLE replicator LOGIN");

            a.sql("ALTER SYSTEM SET default_transaction_read_only = on");
            a.sql("SELECT pg_reload_conf()");
            eventually().until(() -> a.sql("SHOW transaction_read_only").equals("on"));
            awaitState(b, both, ServerState.PRIMARY);

            stop(a, StopMode.FAST);
            awaitState(b, both, ServerState.DOWN);
            start(a, Optional.empty());
            awaitState(b, a.url(), ServerState.STANDBY);
        }
    }

    @Test
    void thePrimaryOfAnotherClusterDoesNotCount() throws Exception {
        try (Node a = new Node(base, "a");
                Node b = new Node(base, "b")) {
            a.bootstrap();
            awaitState(b, a.url(), ServerState.PRIMARY);
            b.bootstrap();
            awaitState(b, b.url(), ServerState.PRIMARY);
            assertThat(probe(b, a.url(), LIMIT)).isEqualTo(ServerState.UNKNOWN);
        }
    }

    @Test
    void theBudgetEndsAProbeThatNeverFinishes() {
        ServerProbe stuck =
                new ServerProbe(ServerParts.of("b", base, Map.of()).installation, task -> {});
        assertThat(stuck.probe("postgres://127.0.0.1/postgres", Duration.ofMillis(1)))
                .succeedsWithin(LIMIT)
                .isEqualTo(ServerState.UNKNOWN);
    }

    /** Repeats a probe whose connection has timed out because the machine stalled. */
    private static void awaitState(Node from, String url, ServerState expected) {
        assertThat(
                        eventually()
                                .until(
                                        () -> probe(from, url, LIMIT),
                                        state -> state != ServerState.UNKNOWN))
                .isEqualTo(expected);
    }

    private static ServerState probe(Node from, String url, Duration budget) {
        CompletableFuture<ServerState> state = new CompletableFuture<>();
        from.ports().observation().probeServer(url, budget, state::complete);
        return state.join();
    }
}
