package io.matriarch.postgres.bootstrap;

import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.postgres.conf.ConfigFiles;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.sql.Addresses;
import io.matriarch.postgres.sql.Sql;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the accounts that the members use in a primary that runs, so that nobody has to stop it. A
 * superuser without a password gets it over the Unix socket, where most servers know the user of
 * this process by the kernel's word.
 */
final class RunningAccounts {
    private static final Logger log = LoggerFactory.getLogger(RunningAccounts.class);
    private static final String INVALID_PASSWORD = "28P01";

    private final Supplier<Installation> installation;
    private final ConfigFiles files;
    private final PostgresConfig config;

    RunningAccounts(Supplier<Installation> installation, ConfigFiles files) {
        this.installation = installation;
        this.files = files;
        this.config = installation.get().config();
    }

    /**
     * @return why they cannot be made; then nothing was changed
     */
    Optional<String> make() throws IOException {
        boolean passwordsCount = !files.existing().trustsRemoteClients();
        Map<String, String> own = Addresses.local(config, config.superuser());
        try (Connection connection = open(own);
                Statement statement = connection.createStatement()) {
            Optional<String> objection =
                    passwordsCount
                            ? Accounts.objection(config, stored(statement))
                            : Optional.empty();
            if (objection.isPresent()) {
                return objection;
            }
            Roles.quiet(connection);
            // Standbys that commits wait for may be gone.
            statement.execute("SET synchronous_commit TO local");
            connection.setAutoCommit(false);
            for (String each : Accounts.statements(config, Accounts.Existing.KEPT)) {
                statement.execute(each);
            }
            connection.commit();
            Sql.monitor(own).close();
            log.info("the roles in postgresql.authentication are set up");
            return Optional.empty();
        } catch (SQLException e) {
            return Optional.of(told(e));
        }
    }

    /**
     * As the member itself will log in, or by the socket while only the password stands against
     * that.
     */
    private Connection open(Map<String, String> own) throws SQLException {
        try {
            return Sql.monitor(own);
        } catch (SQLException e) {
            if (!INVALID_PASSWORD.equals(e.getSQLState())) {
                throw e;
            }
            for (String user : List.of(name(), System.getProperty("user.name"))) {
                Optional<Map<String, String>> socket = Addresses.bySocket(config, user);
                if (socket.isPresent()) {
                    try {
                        return Sql.monitor(socket.get());
                    } catch (SQLException refused) {
                        log.debug("could not connect as {} over the Unix socket", user, refused);
                    }
                }
            }
            throw e;
        }
    }

    private String name() {
        return config.superuser().username().orElseGet(() -> System.getProperty("user.name"));
    }

    private Map<String, String> stored(Statement statement) throws SQLException {
        Map<String, String> stored = new HashMap<>();
        for (String question : Accounts.questions(config)) {
            try (ResultSet row = statement.executeQuery(question)) {
                if (row.next() && row.getString(1) != null) {
                    stored.put(row.getMetaData().getColumnLabel(1), row.getString(1));
                }
            }
        }
        return stored;
    }

    private String told(SQLException failure) {
        boolean password = INVALID_PASSWORD.equals(failure.getSQLState());
        return "could not set up roles as user \""
                + name()
                + "\" on the PostgreSQL server running in "
                + installation.get().dataPath()
                + ": "
                + failure.getMessage()
                + "; "
                + (password
                        ? "to give the role the password in postgresql.authentication.superuser,"
                                + " run as the server's owner: psql -c '\\password "
                                + name()
                                + "'"
                        : "allow the connection in pg_hba.conf, or set postgresql.use_unix_socket:"
                                + " true");
    }
}
