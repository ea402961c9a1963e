package io.matriarch.postgres.replication;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.port.Fault;
import io.matriarch.engine.port.ServerDiagnostics;
import io.matriarch.postgres.Cluster;
import io.matriarch.postgres.Node;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real")
class SynchronousSubscriptionsTest {
    private static final Map<String, Object> SYNCHRONOUS = Map.of("synchronous_mode", true);
    private static final String SETTINGS =
            "SELECT string_agg(subname || '=' || subsynccommit, ' ' ORDER BY subname) FROM pg_subscription";
    private static final String SLOTS = "SELECT slot_name FROM pg_replication_slots";

    @TempDir Path base;

    private Node node;
    private Cluster cluster;

    @BeforeEach
    void start() throws Exception {
        node = new Node(base, "a");
        node.bootstrap();
        node.observe();
        cluster = new Cluster(node);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void offBecomesOnInEveryDatabaseAndOnlyInSynchronousMode() throws Exception {
        node.sql("CREATE DATABASE closed");
        try (Connection other = node.connect("closed");
                Statement sql = other.createStatement()) {
            sql.execute(create("a", ""));
        }
        node.sql("ALTER DATABASE closed ALLOW_CONNECTIONS false");
        node.sql(create("b", ", synchronous_commit = 'False'"));
        node.sql(create("c", ", synchronous_commit = local"));
        node.sql(create("d", ", synchronous_commit = remote_apply"));

        // Slot maintenance comes later in the same cycle.
        cluster.with("b");
        await(Map.of(), () -> node.sql(SLOTS).equals("b"));
        assertThat(node.sql(SETTINGS)).isEqualTo("a=off b=False c=local d=remote_apply");

        await(SYNCHRONOUS, () -> node.sql(SETTINGS).equals("a=on b=on c=local d=remote_apply"));

        // Without a cycle of the HA loop, and while commits wait for a standby that is gone
        node.ports().actions().awaitStandbys(StandbyNames.all(List.of("b")));
        eventually().until(() -> node.sql("SHOW synchronous_standby_names"), "b"::equals);
        node.sql("SET synchronous_commit = local; " + create("e", ""));
        eventually().until(() -> node.sql(SETTINGS).endsWith(" e=on"));
    }

    @Test
    void locksAreReportedAndStopNothingElse() throws Exception {
        node.sql(create("a", ""));
        node.sql(create("b", ""));
        try (Connection owner = node.connect();
                Statement sql = owner.createStatement()) {
            sql.execute("BEGIN; LOCK pg_subscription");
            cluster.with("b");
            await(SYNCHRONOUS, () -> node.sql(SLOTS).equals("b"));
            assertThat(faults()).contains("subscriptions", "lock timeout");

            sql.execute("ROLLBACK");
        }
        await(SYNCHRONOUS, () -> node.sql(SETTINGS).equals("a=on b=on") && faults().isEmpty());
    }

    @Test
    void aLockedSubscriptionDelaysNoOther() throws Exception {
        node.sql(create("a", ""));
        node.sql(create("b", ""));
        try (Connection owner = node.connect();
                Statement sql = owner.createStatement()) {
            sql.execute("BEGIN; ALTER SUBSCRIPTION a SET (synchronous_commit = local)");
            await(SYNCHRONOUS, () -> faults().contains("subscription \"a\" in database"));
            assertThat(node.sql(SETTINGS)).isEqualTo("a=off b=on");
            sql.execute("COMMIT");
        }
        await(SYNCHRONOUS, () -> faults().isEmpty());
        assertThat(node.sql(SETTINGS)).isEqualTo("a=local b=on");
    }

    private static String create(String name, String options) {
        return "CREATE SUBSCRIPTION %s CONNECTION 'dbname=none' PUBLICATION p WITH (connect = false%s)"
                .formatted(name, options);
    }

    /** Runs cycles until the condition holds. */
    private void await(Map<String, Object> dynamic, Callable<Boolean> condition) {
        eventually()
                .until(
                        () -> {
                            cluster.apply(node, dynamic);
                            return condition.call();
                        });
    }

    private String faults() {
        CompletableFuture<ServerDiagnostics> result = new CompletableFuture<>();
        node.postgres.diagnose(List.of(), result::complete);
        return result.join().faults().stream()
                .map(Fault::evidence)
                .collect(Collectors.joining("\n"));
    }
}
