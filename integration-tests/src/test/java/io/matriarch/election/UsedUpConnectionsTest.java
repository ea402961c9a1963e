package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.MemberWriter;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Clients hold all connection slots of all members, and the daemons have lost their own. */
@Tag("real")
@Tag("long")
class UsedUpConnectionsTest {
    private static final String DAEMON_SESSIONS =
            " from pg_stat_activity where backend_type = 'client backend'"
                    + " and application_name like 'Patroni%'";

    @RegisterExtension final TestCluster cluster = new TestCluster();

    private final List<Connection> clients = new ArrayList<>();

    @Test
    void healthChecksSwitchoverAndFailoverNeedNoFreeSlot() throws Throwable {
        Node first =
                cluster.start(
                        Plans.replace(Plans.synchronous(), "connections: 50", "connections: 25"));
        Node second = cluster.awaitSynchronous(first, cluster.others(first));
        Node third = cluster.others(first, second).get(0);
        first.commitRows("before");
        useUpSlots(first);
        Connection onSecond = useUpSlots(second);
        Connection onThird = useUpSlots(third);

        cluster.during(
                Duration.ofSeconds(3 * Plans.LOOP_WAIT),
                () -> {
                    assertThat(first.status("/primary")).isEqualTo(200);
                    assertThat(second.status("/replica")).isEqualTo(200);
                });

        cluster.lab()
                .rest()
                .switchover(cluster.lab().member(first.name()), first.name(), second.name());
        cluster.await("the switchover", () -> second.status("/primary") == 200);
        cluster.await(
                "both standbys",
                () -> count(onSecond, " from pg_stat_replication where state = 'streaming'") == 2);

        first.stop();
        cluster.await("a synchronous standby", () -> third.status("/sync") == 200);
        second.kill();
        cluster.await("the failover", () -> third.status("/primary") == 200);
        cluster.await("the promotion", () -> count(onThird, " where not pg_is_in_recovery()") == 1);
    }

    /** Returns one of the clients. */
    private Connection useUpSlots(Node node) throws Exception {
        Connection own = connect(node);
        cluster.await(
                "all connection slots of " + node.name(),
                () -> {
                    count(own, " from (select pg_terminate_backend(pid)" + DAEMON_SESSIONS + ") t");
                    connectUntilRefused(node);
                    return count(own, DAEMON_SESSIONS) == 0
                            && count(
                                            own,
                                            " from pg_stat_activity where backend_type = 'client backend'")
                                    == 25;
                });
        return own;
    }

    private void connectUntilRefused(Node node) throws Exception {
        try {
            while (true) {
                connect(node);
            }
        } catch (SQLException e) {
            assertThat(e.getSQLState()).as(e.getMessage()).isEqualTo("53300");
        }
    }

    private Connection connect(Node node) throws Exception {
        int port = cluster.lab().member(node.name()).publicPostgresPort();
        Connection client = MemberWriter.connect(port, cluster.lab().password());
        clients.add(client);
        return client;
    }

    private static int count(Connection connection, String from) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("select count(*)" + from)) {
            row.next();
            return row.getInt(1);
        }
    }

    @AfterEach
    void disconnect() throws SQLException {
        for (Connection client : clients) {
            client.close();
        }
    }
}
