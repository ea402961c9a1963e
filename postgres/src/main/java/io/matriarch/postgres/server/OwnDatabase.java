package io.matriarch.postgres.server;

import io.matriarch.postgres.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The database of the daemon's own connections. Another one is tried before it is used: with one
 * that is not there a member would see nothing of its server any more.
 */
public final class OwnDatabase {
    private static final Logger log = LoggerFactory.getLogger(OwnDatabase.class);

    /** It is not there, does not take connections, or the server's rules keep the user away. */
    private static final Set<String> REFUSALS = Set.of("3D", "28", "42", "55");

    private final CurrentInstallation installation;
    private Optional<String> refused = Optional.empty();

    public OwnDatabase(CurrentInstallation installation) {
        this.installation = installation;
    }

    /** Takes the configured one into use if that is possible. */
    public void follow() {
        String wanted = installation.get().configured().database();
        String used = installation.get().config().database();
        if (wanted.equals(used)) {
            refused = Optional.empty();
            return;
        }
        if (refused.filter(wanted::equals).isPresent()) {
            return;
        }
        try {
            connect(wanted).close();
            installation.useDatabase(wanted);
        } catch (SQLException e) {
            if (refuses(e)) {
                refused = Optional.of(wanted);
                log.error("{}, then reload; using database \"{}\" until then", told(e), used);
            } else {
                log.debug("could not connect to database \"{}\": {}", wanted, e.getMessage());
            }
        }
    }

    /** What was refused may be possible by now. */
    public void tryAgain() {
        refused = Optional.empty();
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
