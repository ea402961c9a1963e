package io.matriarch.postgres.upgrade;

import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.procedure.PatientLogin;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.sql.ConnInfo;
import io.matriarch.postgres.sql.LoginTriggers;
import io.matriarch.postgres.sql.SessionSettings;
import io.matriarch.postgres.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** The member's running server, as the check reads it. */
record LiveServer(Supplier<Installation> installation) {
    Map<String, String> address(String database) {
        Map<String, String> keys = new LinkedHashMap<>(installation.get().login());
        keys.put("dbname", database);
        return keys;
    }

    Connection connect(String database) throws SQLException {
        return PatientLogin.connect(address(database), List.of());
    }

    /** The databases that accept connections. */
    List<String> databases() throws SQLException {
        try (Connection server = connect(installation.get().config().database())) {
            return Sql.column(
                    server,
                    "SELECT datname FROM pg_catalog.pg_database WHERE datallowconn AND datconnlimit <> -2");
        }
    }

    /** For a command line, and so without the passwords. The options are in the environment. */
    String connectionString(String database, int clientMajor) {
        Map<String, String> keys = address(database);
        keys.keySet().removeAll(Set.of("password", "sslpassword", "options"));
        return ConnInfo.write(keys, clientMajor);
    }

    /** For a client program. Its commits wait for no standby, and its lock waits have a limit. */
    Map<String, String> environment() {
        return Map.of(
                "PGPASSWORD",
                installation.get().config().superuser().password().orElse(Commands.UNSET),
                "PGOPTIONS",
                clientOptions(installation.get().directory().major()));
    }

    static String clientOptions(int major) {
        return SessionSettings.forVersion(major)
                + " -c synchronous_commit=off -c lock_timeout=5min"
                + LoginTriggers.offOption(major);
    }
}
