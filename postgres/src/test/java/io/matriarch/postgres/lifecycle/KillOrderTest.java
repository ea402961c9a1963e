package io.matriarch.postgres.lifecycle;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.server.ProcessFreezer;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.lifecycle.HungServerFenceTest.Fencer;
import io.matriarch.postgres.os.ProcFs;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.sql.Sql;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An apply worker that waits for a synchronous standby must not see its postmaster die. */
@Tag("real")
@Tag("long")
class KillOrderTest {
    /** They are older than the worker, so a kill in the order of process IDs reaches it late. */
    private static final int SESSIONS = 300;

    private static final String WAITING =
            "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND backend_type LIKE 'logical%'";

    @TempDir Path base;

    @ParameterizedTest
    @EnumSource
    void aKilledSubscriberConfirmsNothingThatNoStandbyHas(Fencer fencer) throws Exception {
        List<Connection> sessions = new ArrayList<>();
        try (Node publisher = node("publisher");
                Node subscriber = node("a")) {
            for (int i = 0; i < SESSIONS; i++) {
                sessions.add(subscriber.connect());
            }
            subscribe(subscriber, publisher);
            publisher.sql("INSERT INTO t VALUES (1)");
            eventually().until(() -> subscriber.sql(WAITING).equals("1"));

            List<ServerProcess> server = GuardedPrimary.processes(subscriber.postmaster());
            kill(subscriber, fencer);
            eventually().until(() -> server.stream().noneMatch(ServerProcess::alive));
            eventually()
                    .until(
                            () -> publisher.sql("SELECT active FROM pg_replication_slots"),
                            "f"::equals);

            assertThat(
                            publisher.sql(
                                    "SELECT count(*) FROM pg_logical_slot_peek_binary_changes('s', NULL, NULL, 'proto_version', '1', 'publication_names', 'p') WHERE get_byte(data, 0) = ascii('I')"))
                    .as("the rows that the publisher would send to the next primary")
                    .isEqualTo("1");
            subscriber.reopen();
        } finally {
            for (Connection session : sessions) {
                session.close();
            }
        }
    }

    private Node node(String name) throws Exception {
        Node node = new Node(base, name);
        node.parameters.put("wal_level", "logical");
        node.parameters.put("max_connections", Integer.toString(SESSIONS + 20));
        node.reopen();
        node.bootstrap();
        node.observe();
        node.sql("CREATE TABLE t (x int)");
        return node;
    }

    private static void subscribe(Node subscriber, Node publisher) throws Exception {
        publisher.sql("CREATE PUBLICATION p FOR TABLE t");
        String address =
                "host=127.0.0.1 port=%d dbname=postgres user=postgres password='it\\'s \\\\secret'"
                        .formatted(publisher.port);
        subscriber.sql(
                "CREATE SUBSCRIPTION s CONNECTION %s PUBLICATION p WITH (copy_data = false, synchronous_commit = on)"
                        .formatted(Sql.literal(address)));
        publisher.sql("INSERT INTO t VALUES (0)");
        eventually().until(() -> subscriber.sql("SELECT count(*) FROM t"), "1"::equals);
        String end = publisher.sql("SELECT pg_current_wal_flush_lsn()");
        String confirmed =
                "SELECT confirmed_flush_lsn >= '%s' FROM pg_replication_slots".formatted(end);
        eventually().until(() -> publisher.sql(confirmed), "t"::equals);

        subscriber.ports().actions().awaitStandbys(StandbyNames.all(List.of("b")));
        eventually().until(() -> subscriber.sql("SHOW synchronous_standby_names"), "b"::equals);
        subscriber.sql("CHECKPOINT"); // The checkpointer makes commits wait.
    }

    private static void kill(Node node, Fencer fencer) throws Exception {
        if (fencer == Fencer.DAEMON) {
            node.mustRun(new PostgresAction.Stop(StopMode.KILL, false, Optional.empty(), "killed"));
            return;
        }
        arm(node, Duration.ofMinutes(5));
        eventually().until(() -> node.postgres.guardianProtects().orElse(false));
        for (ServerProcess guardian : GuardianProcess.others(node.data(), Optional.empty())) {
            lowerPriority(guardian.pid());
        }

        // The guardian kills only a server that does not shut down.
        ProcessFreezer.freeze(node.postmaster().pid());
        arm(node, Duration.ofSeconds(3));
    }

    private static void arm(Node node, Duration lease) {
        long end = System.nanoTime() + lease.toNanos();
        node.ports().fencing().arm(end - Duration.ofSeconds(1).toNanos(), end);
        node.ports().fencing().disarm(); // Cancels only the daemon's own timer.
    }

    /** With its raised priority, the guardian usually outruns the worker in any order. */
    private static void lowerPriority(long pid) throws Exception {
        assertThat(new ProcessBuilder("renice", "19", "-p", Long.toString(pid)).start().waitFor())
                .isZero();
        Path group = ProcFs.of(pid, "autogroup");
        if (Files.exists(group)) {
            Files.writeString(group, "19");
        }
    }
}
