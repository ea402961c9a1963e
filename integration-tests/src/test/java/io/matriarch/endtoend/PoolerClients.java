package io.matriarch.endtoend;

import io.matriarch.lab.Lab;
import io.matriarch.lab.MemberWriter;
import io.matriarch.lab.Pgbench;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

/** The application that connects through the {@link PoolerHosts}. */
public final class PoolerClients {
    static final String APP_PASSWORD = "it's-the-app";

    private final Lab lab;
    private final PoolerHosts hosts;

    /** Creates the role {@code app} and its tables, which {@link PoolerHosts#setUp} needs. */
    public PoolerClients(Lab lab, PoolerHosts hosts, String primary) throws Exception {
        this.lab = lab;
        this.hosts = hosts;
        int port = lab.member(primary).postgresPort();
        Pgbench.run(lab, port, List.of("-i", "-q"));
        try (Connection superuser = MemberWriter.connectPatiently(port, lab.password())) {
            execute(superuser, "SET password_encryption = 'scram-sha-256'");
            execute(superuser, "CREATE ROLE app LOGIN PASSWORD $$" + APP_PASSWORD + "$$");
            execute(superuser, "GRANT ALL ON ALL TABLES IN SCHEMA public TO app");
        }
    }

    public PoolerLoad load(int host) throws Exception {
        return new PoolerLoad(lab, hosts.ports().get(host), "app", APP_PASSWORD);
    }

    public boolean writes(int host) {
        try (Connection client = transaction(host, 5)) {
            client.commit();
            return true;
        } catch (SQLException e) {
            return false;
        }
    }

    /** A client in the middle of a transaction that has written. */
    public Connection transaction(int host) throws SQLException {
        return transaction(host, 120);
    }

    private Connection transaction(int host, int timeoutSeconds) throws SQLException {
        String url = "jdbc:postgresql://127.0.0.1:%d/postgres?socketTimeout=%d&prepareThreshold=0";
        Connection client =
                DriverManager.getConnection(
                        url.formatted(hosts.ports().get(host), timeoutSeconds),
                        "app",
                        APP_PASSWORD);
        try {
            client.setAutoCommit(false);
            execute(client, "INSERT INTO pgbench_history (tid) VALUES (0)");
            return client;
        } catch (SQLException e) {
            client.close();
            throw e;
        }
    }

    static void execute(Connection client, String sql) throws SQLException {
        try (Statement statement = client.createStatement()) {
            statement.execute(sql);
        }
    }
}
