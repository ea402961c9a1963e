package io.matriarch.postgres.slots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Cluster;
import io.matriarch.postgres.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Logical slots that PostgreSQL itself brings to its standbys, as it can from version 17 on. */
@Tag("real")
@Tag("long")
class ServersOwnSlotsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir Path base;

    @Test
    void theyOutliveARestartAndComeBackAfterASwitchover() throws Exception {
        try (Node a = node("a");
                Node b = node("b")) {
            a.mustRun(new PostgresAction.Bootstrap());
            Assumptions.assumeTrue(
                    a.observe().status().orElseThrow().serverVersion() >= 170000,
                    "needs PostgreSQL 17; dev/postgresql 17 fetches one");
            a.sql(
                    "SELECT pg_create_logical_replication_slot('own', 'pgoutput', false, false, true)");
            Cluster cluster = new Cluster(a).with(b);
            until(cluster, a, a, "b own");
            b.mustRun(new PostgresAction.Clone(a.member(Role.PRIMARY), true, a.upstream()));
            until(cluster, a, b, "a own(synced)");
            b.mustRun(new PostgresAction.Restart(LIMIT));
            until(cluster, a, b, "a own(synced)");

            a.mustRun(new PostgresAction.Stop(StopMode.FAST, true, Optional.empty(), "stop"));
            b.mustRun(new PostgresAction.Promote(0));
            cluster.leads(b);
            cluster.with(a);
            until(cluster, b, b, "a own(synced)");
            a.mustRun(new PostgresAction.StartStandby(Optional.of(b.upstream()), LIMIT, "rejoin"));
            until(cluster, b, a, "b own(synced)");
        }
    }

    private Node node(String name) throws Exception {
        Node node = new Node(base, name);
        node.parameters.put("wal_level", "logical");
        node.parameters.put("hot_standby_feedback", "on");
        node.parameters.put("sync_replication_slots", "on");
        node.parameters.put("wal_receiver_status_interval", "1s");
        node.reopen();
        return node;
    }

    /** As the daemon goes on looking after its slots while a consumer of the leader's reads. */
    private static void until(Cluster cluster, Node leader, Node node, String slots) {
        await().atMost(LIMIT)
                .untilAsserted(
                        () -> {
                            leader.sql("SELECT pg_log_standby_snapshot()");
                            leader.sql(
                                    "SELECT pg_replication_slot_advance('own',"
                                            + " pg_current_wal_lsn())");
                            cluster.publish();
                            cluster.apply(node, Map.of());
                            assertThat(
                                            node.sql(
                                                    "SELECT string_agg(slot_name || CASE WHEN"
                                                            + " synced THEN '(synced)' ELSE '' END,"
                                                            + " ' ' ORDER BY slot_name) FROM"
                                                            + " pg_replication_slots"))
                                    .as(node::serverLog)
                                    .isEqualTo(slots);
                        });
    }
}
