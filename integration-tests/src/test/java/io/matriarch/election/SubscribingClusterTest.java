package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.faults.SubscriberServer;
import io.matriarch.lab.Signals;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A synchronous cluster subscribes to another server, and fails over. */
@Tag("real")
@Tag("long")
class SubscribingClusterTest {
    private static final int ROWS = 100;

    @RegisterExtension final TestCluster cluster = new TestCluster();

    /** The subscription that declines the protection shows that this failover can lose rows. */
    @ParameterizedTest(name = "fenced: {0}")
    @ValueSource(booleans = {true, false})
    void aFailoverTakesBackNothingThatTheClusterHasConfirmed(boolean fenced) throws Exception {
        Node primary = cluster.start(Plans.strict(Plans.synchronous()).timed(15, 2, 6));
        cluster.awaitSynchronous(primary, cluster.others(primary));
        try (Connection publisher = new SubscriberServer(cluster.lab()).connect();
                Statement sql = publisher.createStatement()) {
            subscribe(primary, sql, "plain", "");
            subscribe(primary, sql, "declined", ", synchronous_commit = local");
            String setting = "select subsynccommit from pg_subscription where subname = 'plain'";
            cluster.await("the new setting", () -> primary.value(setting).equals("on"));
            awaitBothStreaming(publisher);

            for (Node standby : cluster.others(primary)) {
                primary.freezeWalSender(standby);
            }
            for (int id = 1; id <= ROWS; id++) {
                sql.execute("insert into plain values (" + id + ")");
                sql.execute("insert into declined values (" + id + ")");
            }
            awaitConfirmation(publisher, "declined");
            Node next = fenced ? fence(primary) : loseHost(primary);

            assertThat(missingRows(next, sql, "plain")).as("missing rows").isZero();
            assertThat(missingRows(next, sql, "declined")).isEqualTo(ROWS);
        }
    }

    /** The guardian stops PostgreSQL, as the daemon would after a loss of the other members. */
    private Node fence(Node primary) throws Exception {
        Signals.freeze(primary.daemon().pid());
        try {
            return cluster.awaitPrimary(cluster.others(primary));
        } finally {
            primary.killDaemon();
        }
    }

    /** All processes of a host end at once. A worker that outlives its postmaster stops waiting. */
    private Node loseHost(Node primary) throws Exception {
        for (String worker : primary.column("select pid from pg_stat_subscription")) {
            Signals.freeze(Long.parseLong(worker));
        }
        primary.kill();
        return cluster.awaitPrimary(cluster.others(primary));
    }

    private static void subscribe(Node primary, Statement publisher, String name, String options)
            throws SQLException {
        String table = "create table " + name + " (id int primary key)";
        publisher.execute(table);
        publisher.execute("create publication %1$s for table %1$s".formatted(name));
        String port = Node.column(publisher.getConnection(), "show port").getFirst();
        primary.execute(table);
        primary.execute(
                "create subscription %1$s connection 'host=127.0.0.1 port=%2$s user=postgres' publication %1$s with (copy_data = false%3$s)"
                        .formatted(name, port, options));
    }

    private void awaitBothStreaming(Connection publisher) {
        String streaming = "select count(*) from pg_stat_replication where state = 'streaming'";
        cluster.await(
                "both subscriptions", () -> Node.column(publisher, streaming).equals(List.of("2")));
    }

    private void awaitConfirmation(Connection publisher, String slot) throws SQLException {
        String end = Node.column(publisher, "select pg_current_wal_lsn()").getFirst();
        String confirmed =
                "select slot_name from pg_replication_slots where confirmed_flush_lsn >= '%s'"
                        .formatted(end);
        cluster.await("the confirmation", () -> Node.column(publisher, confirmed).contains(slot));
    }

    private int missingRows(Node primary, Statement publisher, String table) throws SQLException {
        publisher.execute("insert into " + table + " values (0)");
        cluster.await(
                "the last row of " + table,
                () -> primary.column("select id from " + table).contains("0"));
        return ROWS - Integer.parseInt(primary.value("select count(*) - 1 from " + table));
    }
}
