package io.matriarch.postgres.monitor;

import static io.matriarch.postgres.Standbys.LIMIT;
import static io.matriarch.postgres.Standbys.eventually;
import static io.matriarch.postgres.Standbys.start;
import static io.matriarch.postgres.Standbys.stop;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.ServerState;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.replication.PromotionTest;
import java.nio.file.Path;
import java.time.Duration;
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
            a.mustRun(new PostgresAction.Bootstrap());
            assertThat(probe(b, a.url(), LIMIT)).isEqualTo(ServerState.PRIMARY);
            assertThat(probe(b, b.url(), LIMIT)).isEqualTo(ServerState.DOWN);
            assertThat(probe(b, "no URL", LIMIT)).isEqualTo(ServerState.UNKNOWN);

            PromotionTest.signal("STOP", a.postmaster());
            long begin = System.nanoTime();
            ServerState frozen = probe(b, a.url(), Duration.ofMillis(200));
            Duration took = Duration.ofNanos(System.nanoTime() - begin);
            PromotionTest.signal("CONT", a.postmaster());
            assertThat(frozen).isEqualTo(ServerState.UNKNOWN);
            assertThat(took).isLessThan(Duration.ofSeconds(2));

            String both = "postgres://127.0.0.1:%d,127.0.0.1:%d/postgres".formatted(b.port, a.port);
            a.sql("ALTER ROLE replicator NOLOGIN");
            assertThat(probe(b, both, LIMIT)).isEqualTo(ServerState.UNKNOWN);
            a.sql("ALTER ROLE replicator LOGIN");

            a.sql("ALTER SYSTEM SET default_transaction_read_only = on");
            a.sql("SELECT pg_reload_conf()");
            eventually().until(() -> a.sql("SHOW transaction_read_only").equals("on"));
            assertThat(probe(b, both, LIMIT)).isEqualTo(ServerState.PRIMARY);

            stop(a, StopMode.FAST);
            assertThat(probe(b, both, LIMIT)).isEqualTo(ServerState.DOWN);
            start(a, Optional.empty());
            assertThat(probe(b, a.url(), LIMIT)).isEqualTo(ServerState.STANDBY);
        }
    }

    private static ServerState probe(Node from, String url, Duration budget) {
        CompletableFuture<ServerState> state = new CompletableFuture<>();
        from.postgres.probeServer(url, budget, state::complete);
        return state.join();
    }
}
