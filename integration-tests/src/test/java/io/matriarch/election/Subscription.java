package io.matriarch.election;

import io.matriarch.faults.SubscriberServer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

/** A native subscription to the table of commits. */
final class Subscription {
    static final String SLOT = "subscription";

    private final SubscriberServer server;

    Subscription(TestCluster cluster, String publication, boolean failover) throws Exception {
        server = new SubscriberServer(cluster.lab());
        try (Connection connection = server.connect();
                Statement statement = connection.createStatement()) {
            // Without a key, a duplicate shows up instead of stopping the replication.
            statement.execute("create table commits (id text)");
            statement.execute(
                    "create subscription %s connection '%s' publication %s with (%scopy_data = false)"
                            .formatted(
                                    SLOT,
                                    SubscriberServer.addresses(cluster.lab()),
                                    publication,
                                    failover ? "failover, " : ""));
        }
    }

    void drop() throws SQLException {
        try (Connection connection = server.connect();
                Statement statement = connection.createStatement()) {
            statement.execute("drop subscription " + SLOT);
        }
    }

    List<String> rows() throws SQLException {
        try (Connection connection = server.connect();
                Statement statement = connection.createStatement();
                ResultSet row =
                        statement.executeQuery(
                                "select coalesce(array_agg(id), '{}') from commits")) {
            row.next();
            return List.of((String[]) row.getArray(1).getArray());
        }
    }
}
