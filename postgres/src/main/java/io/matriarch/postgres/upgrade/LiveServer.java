package io.matriarch.postgres.upgrade;

import io.matriarch.postgres.os.Commands;
import io.matriarch.postgres.server.Instance;
import io.matriarch.postgres.sql.Addresses;
import io.matriarch.postgres.sql.ConnInfo;
import io.matriarch.postgres.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
        return Sql.unhurried(
                address(database),
                ServerSettings.withoutLoginTriggers(instance.directory().major()));
    }

    /** For a command line, and so without the passwords. */
    String connectionString(String database, int clientMajor) {
        Map<String, String> keys = address(database);
        keys.keySet().removeAll(Set.of("password", "sslpassword"));
        return ConnInfo.write(keys, clientMajor);
    }

    /** For a client program. Its commits wait for no standby. */
    Map<String, String> environment() {
        return Map.of(
                "PGPASSWORD",
                instance.config().superuser().password().orElse(Commands.UNSET),
                "PGOPTIONS",
                clientOptions(instance.directory().major()));
    }

    static String clientOptions(int major) {
        return Stream.concat(
                        Stream.of(
                                "synchronous_commit=off",
                                "statement_timeout=0",
                                "default_transaction_read_only=off"),
                        ServerSettings.withoutLoginTriggers(major).stream())
                .map("-c "::concat)
                .collect(Collectors.joining(" "));
    }
}
