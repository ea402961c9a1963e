package io.matriarch.postgres.slots;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.Fault;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.ServerDiagnostics;
import io.matriarch.postgres.Cluster;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.Standbys;
import io.matriarch.postgres.sql.Sql;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes of permanent logical slots, and of their databases. */
@Tag("real")
@Tag("long")
class PermanentSlotsTest {
    private static final String SLOTS =
            "SELECT count(confirmed_flush_lsn) FROM pg_replication_slots";
    private static final String PLUGIN =
            "SELECT plugin FROM pg_replication_slots WHERE slot_name = 's0'";

    @TempDir Path base;
    private final Map<String, Object> slots = new TreeMap<>();
    private Node primary;
    private Node standby;
    private Cluster cluster;
    private int restarts;

    @BeforeEach
    void start() throws Exception {
        primary = node("a");
        standby = node("b");
        primary.bootstrap();
        primary.sql("CREATE DATABASE shop");
        cluster = new Cluster(primary).with(standby);
        cluster.apply(primary, Map.of());
        standby.mustRun(
                new PostgresAction.Clone(primary.member(Role.PRIMARY), true, primary.upstream()));
    }

    private Node node(String name) throws IOException {
        Node node = new Node(base, name);
        node.parameters.putAll(
                Map.of(
                        "wal_level",
                        "logical",
                        "hot_standby_feedback",
                        "on",
                        "max_replication_slots",
                        "70"));
        node.reopen();
        return node;
    }

    @AfterEach
    void stop() {
        standby.close();
        primary.close();
    }

    @Test
    void aSlotSurvivesTheRenamingOfItsDatabase() throws Exception {
        define(1, "test_decoding");
        until(() -> standby.sql(SLOTS).equals("1"));
        inShop("SELECT pg_logical_emit_message(true, 'unread', '')");

        primary.sql("ALTER DATABASE shop RENAME TO other");
        until(() -> faults().contains("with database \"other\"") || primary.sql(SLOTS).equals("0"));
        primary.sql("ALTER DATABASE other RENAME TO shop");
        until(() -> faults().isEmpty() && primary.sql(SLOTS).equals("1"));

        assertThat(inShop("SELECT data FROM pg_logical_slot_peek_changes('s0', NULL, NULL)"))
                .anyMatch(change -> change.contains("unread"));
        assertThat(standby.sql(SLOTS)).isEqualTo("1");
        assertThat(restarts).isOne();
    }

    @Test
    void aChangedSlotKeepsItsUnreadChangesUntilTheOperatorDropsIt() throws Exception {
        define(1, "test_decoding");
        until(() -> standby.sql(SLOTS).equals("1"));
        inShop("SELECT pg_logical_emit_message(true, 'unread', '')");

        define(1, "pgoutput");
        until(
                () ->
                        faults().contains("differs from its configuration")
                                || !primary.sql(PLUGIN).equals("test_decoding"));
        assertThat(List.of(primary.sql(PLUGIN), standby.sql(PLUGIN))).containsOnly("test_decoding");
        assertThat(inShop("SELECT data FROM pg_logical_slot_get_changes('s0', NULL, NULL)"))
                .anyMatch(change -> change.contains("unread"));

        primary.sql("SELECT pg_drop_replication_slot('s0')");
        until(
                () ->
                        primary.sql(PLUGIN).equals("pgoutput")
                                && standby.sql(PLUGIN).equals("pgoutput"));
        assertThat(faults()).isEmpty();
    }

    @Test
    void sixtySlotsTakeOneRestart() throws Exception {
        define(60, "pgoutput");
        until(() -> standby.sql(SLOTS).equals("60"));
        assertThat(restarts).isOne();
    }

    private void define(int count, String plugin) {
        for (int i = 0; i < count; i++) {
            slots.put("s" + i, Map.of("database", "shop", "plugin", plugin));
        }
    }

    /** Does the work of both HA loops meanwhile. */
    private void until(Callable<Boolean> condition) {
        eventually()
                .until(
                        () -> {
                            cluster.publish();
                            List.of(primary, standby)
                                    .forEach(
                                            node ->
                                                    cluster.apply(
                                                            node,
                                                            Map.of("slots", Map.copyOf(slots))));
                            if (!standby.ports().observation().slotsAwaitingRestart().isEmpty()) {
                                restarts++;
                                standby.mustRun(new PostgresAction.Restart(Standbys.LIMIT));
                            }
                            return condition.call();
                        });
    }

    private String faults() {
        CompletableFuture<ServerDiagnostics> result = new CompletableFuture<>();
        primary.postgres.diagnose(List.of(), result::complete);
        return result.join().faults().stream().map(Fault::evidence).collect(Collectors.joining());
    }

    private List<String> inShop(String query) throws SQLException {
        try (Connection connection = primary.connect("shop")) {
            return Sql.column(connection, query);
        }
    }
}
