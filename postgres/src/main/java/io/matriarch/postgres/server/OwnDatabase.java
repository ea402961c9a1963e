package io.matriarch.postgres.server;

import io.matriarch.postgres.sql.Sql;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The database of the daemon's own connections. Another one is tried before it is used: with one
 * that is not there a member would see nothing of its server any more.
 */
public final class OwnDatabase {
    /** It is not there, does not take connections, or the server's rules keep the user away. */
    private static final Set<String> REFUSALS = Set.of("3D", "28", "42", "55");

    private final CurrentInstallation installation;

    public OwnDatabase(CurrentInstallation installation) {
        this.installation = installation;
    }

    /** Changes to the configured database, after a login to it has worked. */
    public void follow() throws IOException, SQLException {
        String wanted = installation.get().configured().database();
        String used = installation.get().config().database();
        if (wanted.equals(used)) {
            return;
        }
        try {
            connect(wanted).close();
            installation.useDatabase(wanted);
        } catch (SQLException e) {
            if (!refuses(e)) {
                throw e;
            }
            throw new IOException(
                    "%s; using database \"%s\" until then".formatted(told(e), used), e);
        }
    }

    /** Why own connections could not use it; empty also while the server cannot be asked. */
    public Optional<String> refusal(String name) {
        try {
            connect(name).close();
            return Optional.empty();
        } catch (SQLException e) {
            return refuses(e) ? Optional.of(told(e)) : Optional.empty();
        }
    }

    private Connection connect(String name) throws SQLException {
        Map<String, String> keys = installation.get().login();
        keys.put("dbname", name);
        return Sql.monitor(keys);
    }

    static boolean refuses(SQLException failure) {
        String state = failure.getSQLState();
        return state != null && state.length() == 5 && REFUSALS.contains(state.substring(0, 2));
    }

    private static String told(SQLException failure) {
        return "could not connect to postgresql.database: "
                + failure.getMessage()
                + "; create the database or correct the name";
    }
}
