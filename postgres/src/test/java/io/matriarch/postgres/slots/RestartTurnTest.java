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
            await().during(Duration.ofSeconds(2)).until(() -> !mayRestart(c));
            b.mustRun(new PostgresAction.Restart(LIMIT));
            await().atMost(Duration.ofSeconds(4)).until(() -> mayRestart(c));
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
