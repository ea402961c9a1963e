package io.matriarch.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Uses up a server's connections. As the superuser, it also gets the reserved ones. */
final class ConnectionHog implements AutoCloseable {
    private static final String TOO_MANY_CONNECTIONS = "53300";

    private final Node node;
    private final List<Connection> held = new ArrayList<>();

    ConnectionHog(Node node) {
        this.node = node;
    }

    /** Connects until the server refuses. */
    void takeFreeConnections() {
        try {
            while (true) {
                held.add(node.connect());
            }
        } catch (SQLException e) {
            assertThat(e.getSQLState()).as(e.getMessage()).isEqualTo(TOO_MANY_CONNECTIONS);
        }
    }

    @Override
    public void close() throws SQLException {
        for (Connection connection : held) {
            connection.close();
        }
    }
}
