package io.matriarch.postgres.slots;

import static io.matriarch.postgres.Standbys.LIMIT;
import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.postgres.Cluster;
import io.matriarch.postgres.LogLines;
import io.matriarch.postgres.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Standbys load a logical slot one after the other, without fixed pauses. */
@Tag("real")
@Tag("long")
class RestartTurnTest {
    private static final Map<String, Object> DOCUMENT =
            Map.of("slots", Map.of("orders", Map.of("database", "postgres", "plugin", "pgoutput")));

    @TempDir Path base;

    @Test
    void theNextStandbyBeginsWhenTheOneBeforeIsDone() throws Exception {
        try (Node a = node("a");
                Node b = node("b");
                Node c = node("c")) {
            a.mustRun(new PostgresAction.Bootstrap());
            // "a1" comes first, but does not run.
            Cluster cluster = new Cluster(a).with("a1").with(b).with(c);
            for (Node standby : List.of(b, c)) {
                standby.mustRun(
                        new PostgresAction.Clone(a.member(Role.PRIMARY), true, a.upstream()));
            }
            eventually()
                    .until(
                            () -> {
                                cluster.publish();
                                List.of(a, b, c).forEach(node -> cluster.apply(node, DOCUMENT));
                                return mayRestart(b);
                            });

            // A synchronous standby can need two cycles of 10 s before it restarts.
            await().during(Duration.ofSeconds(12))
                    .atMost(LIMIT)
                    .failFast(() -> mayRestart(c))
                    .until(() -> cycle(cluster, DOCUMENT, b, c));

            Map<String, Object> paused = Map.of("slots", DOCUMENT.get("slots"), "pause", true);
            eventually().until(() -> cycle(cluster, paused, b, c) && !mayRestart(b));
            eventually().until(() -> cycle(cluster, DOCUMENT, b, c) && mayRestart(b));
            assertThat(mayRestart(c)).isFalse();

            b.mustRun(new PostgresAction.Restart(LIMIT));
            await().atMost(Duration.ofSeconds(4))
                    .until(() -> cycle(cluster, DOCUMENT, c) && mayRestart(c));
        }
    }

    @Test
    void membersThatShareASlotNameAreReported() throws Exception {
        try (Node a = node("a");
                LogLines log = new LogLines(SlotTroubles.class)) {
            a.mustRun(new PostgresAction.Bootstrap());
            new Cluster(a).with("db-1").with("db.1").apply(a, Map.of());
            eventually()
                    .untilAsserted(
                            () ->
                                    assertThat(log.lines())
                                            .anyMatch(
                                                    l ->
                                                            l.contains(
                                                                    "db-1 and db.1 share slot \"db_1\"")));
        }
    }

    /** Returns true, for use in a condition. */
    private static boolean cycle(Cluster cluster, Map<String, Object> document, Node... nodes) {
        List.of(nodes).forEach(node -> cluster.apply(node, document));
        return true;
    }

    private static boolean mayRestart(Node standby) {
        return standby.ports().observation().slotsAwaitingRestart().contains("orders");
    }

    private Node node(String name) throws Exception {
        Node node = new Node(base, name);
        node.parameters.put("wal_level", "logical");
        node.reopen();
        return node;
    }
}
