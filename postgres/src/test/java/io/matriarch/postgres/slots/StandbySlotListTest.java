package io.matriarch.postgres.slots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.matriarch.conformance.server.ProcessFreezer;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Cluster;
import io.matriarch.postgres.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The managed synchronized_standby_slots on real servers. Needs PostgreSQL 17 or later. */
@Tag("real")
@Tag("long")
class StandbySlotListTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String LIST = "SHOW synchronized_standby_slots";

    /** Some minor versions also get a slot for the placeholder of a standby. */
    private static final String SLOTS =
            "SELECT string_agg(slot_name, ' ' ORDER BY slot_name) FILTER (WHERE slot_name <> '"
                    + StandbyNames.NOBODY
                    + "') FROM pg_replication_slots";

    private static final String WORKERS_BACKEND =
            "SELECT pid FROM pg_stat_activity WHERE application_name = 'b' AND backend_type = 'client backend' AND query <> ''";
    private static final String WORKERS_WAIT =
            "SELECT wait_event FROM pg_stat_activity WHERE backend_type = 'slotsync worker'";
    private static final Map<String, Object> MANAGED =
            Map.of(
                    "manage_synchronized_standby_slots",
                    true,
                    "synchronous_mode",
                    true,
                    "ignore_slots",
                    List.of(Map.of("name", "ignored")));

    @TempDir Path base;

    @Test
    void theListFollowsTheSynchronousStandbys() throws Exception {
        try (Node a = node("a")) {
            a.mustRun(new PostgresAction.Bootstrap());
            Cluster cluster = new Cluster(a).with("mine");
            until(cluster, a, SLOTS, "mine");
            a.parameters.put("synchronized_standby_slots", "mine");

            a.ports().actions().awaitStandbys(StandbyNames.nobody(false));
            until(cluster, a, LIST, StandbyNames.NOBODY);
            a.sql("SET debug_parallel_query = on; SELECT count(*) FROM pg_class");

            a.ports().actions().awaitStandbys(StandbyNames.any(1, List.of("c", "b-1")));
            until(cluster, a, LIST, "b_1,c");
            until(cluster.with("b-1").with("c"), a, SLOTS + " WHERE restart_lsn IS NULL", "b_1 c");

            a.sql("ALTER SYSTEM SET synchronized_standby_slots = ''");
            a.sql("SELECT pg_reload_conf()");
            await().until(() -> a.sql(LIST).isEmpty());
            until(cluster, a, LIST, "b_1,c");

            a.mustRun(new PostgresAction.Stop(StopMode.FAST, false, Optional.empty(), "stop"));
            a.reopen();
            a.mustRun(new PostgresAction.StartPrimary(LIMIT));
            assertThat(a.sql(LIST)).isEqualTo("b_1,c");

            a.observe();
            cluster.apply(a, Map.of("synchronous_mode", true));
            await().atMost(LIMIT).until(() -> a.sql(LIST).equals("mine"));
        }
    }

    @Test
    void aFormerPrimaryKeepsItsSlotsUntilAnotherMemberLeads() throws Exception {
        try (Node a = node("a");
                Node b = node("b")) {
            a.mustRun(new PostgresAction.Bootstrap());
            a.sql(
                    "SELECT pg_create_logical_replication_slot(n, 'pgoutput', failover => true) FROM unnest('{ignored,own}'::name[]) n");
            a.mustRun(new PostgresAction.Stop(StopMode.FAST, false, Optional.empty(), "stop"));
            a.mustRun(new PostgresAction.StartStandby(Optional.empty(), LIMIT, "rejoin"));
            Cluster cluster = new Cluster(a).with(b);
            cluster.losesLeader();
            until(cluster, a, SLOTS, "b ignored own");
            assertThat(a.observe().status().orElseThrow().logical().usable())
                    .containsOnly("ignored", "own");
            cluster.leads(b);
            until(cluster, a, SLOTS, "b");
        }
    }

    @Test
    void aPrimaryThatDoesNotRespondToTheSlotSyncWorkerDelaysNoPromotion() throws Exception {
        try (Node a = node("a");
                Node b = node("b")) {
            a.mustRun(new PostgresAction.Bootstrap());
            Cluster cluster = new Cluster(a).with(b);
            until(cluster, a, SLOTS, "b");
            b.mustRun(new PostgresAction.Clone(a.member(Role.PRIMARY), true, a.upstream()));
            cluster.apply(b, MANAGED);
            String backend =
                    await().atMost(LIMIT)
                            .until(() -> a.sql(WORKERS_BACKEND), pid -> !pid.isEmpty());
            ProcessFreezer.freeze(Long.parseLong(backend));
            until(cluster, b, WORKERS_WAIT, "LibpqwalreceiverReceive");
            b.mustRun(new PostgresAction.Promote(0));
        }
    }

    private Node node(String name) throws IOException {
        Node node = new Node(base, name);
        node.parameters.put("wal_level", "logical");
        node.reopen();
        return node;
    }

    /** Runs cycles as the daemon does, until the query has this result. */
    private static void until(Cluster cluster, Node node, String query, String expected) {
        await().atMost(LIMIT)
                .untilAsserted(
                        () -> {
                            node.observe();
                            cluster.apply(node, MANAGED);
                            assertThat(node.sql(query)).as(node::serverLog).isEqualTo(expected);
                        });
    }
}
