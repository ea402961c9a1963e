package io.matriarch.postgres.upgrade;

import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.procedure.LoginTriggers;
import io.matriarch.postgres.procedure.PatientLogin;
import io.matriarch.postgres.server.Instance;
import io.matriarch.postgres.sql.Addresses;
import io.matriarch.postgres.sql.ConnInfo;
import io.matriarch.postgres.sql.SessionSettings;
import io.matriarch.postgres.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The member's running server, as the check reads it. */
record LiveServer(Instance instance) {
    Map<String, String> address(String database) {
        Map<String, String> keys =
                new LinkedHashMap<>(
                        Addresses.local(instance.config(), instance.config().superuser()));
        keys.put("dbname", database);
        return keys;
    }

    Connection connect(String database) throws SQLException {
        return PatientLogin.connect(
                address(database), LoginTriggers.off(instance.directory().major()));
    }

    /** The databases that accept connections. */
    List<String> databases() throws SQLException {
        try (Connection server = connect(instance.config().database())) {
            return Sql.column(
                    server,
                    "SELECT datname FROM pg_catalog.pg_database WHERE datallowconn AND datconnlimit <> -2");
        }
    }

    /** For a command line, and so without the passwords. */
    String connectionString(String database, int clientMajor) {
        Map<String, String> keys = address(database);
        keys.keySet().removeAll(Set.of("password", "sslpassword"));
        return ConnInfo.write(keys, clientMajor);
    }

    /** For a client program. Its commits wait for no standby, and its lock waits have a limit. */
    Map<String, String> environment() {
        return Map.of(
                "PGPASSWORD",
                instance.config().superuser().password().orElse(Commands.UNSET),
                "PGOPTIONS",
                clientOptions(instance.directory().major()));
    }

    static String clientOptions(int major) {
        return SessionSettings.forVersion(major)
                + " -c synchronous_commit=off -c lock_timeout=5min"
                + LoginTriggers.off(major).stream()
                        .map(" -c "::concat)
                        .collect(Collectors.joining());
    }
}
