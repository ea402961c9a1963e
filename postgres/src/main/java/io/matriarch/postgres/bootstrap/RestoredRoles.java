package io.matriarch.postgres.bootstrap;

import io.matriarch.engine.config.Credentials;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.postgres.sql.StoredPassword;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * In a backup, the roles of {@code postgresql.authentication} can have older passwords or rights,
 * or have expired. That would lock the members out.
 */
public final class RestoredRoles {
    private static final String EXPIRED = "coalesce(rolvaliduntil < now(), false)";
    private static final String MAY_REWIND =
            "has_database_privilege(oid, current_database(), 'connect') AND has_function_privilege(oid, 'pg_read_binary_file(text)', 'execute')";

    private RestoredRoles() {}

    /** The names of the roles that cannot log in or do their job. It works on a standby too. */
    public static Set<String> lockedOut(Connection connection, PostgresConfig config)
            throws SQLException {
        Set<String> names = new TreeSet<>();
        lockedOut(connection, config.superuser(), "rolsuper").ifPresent(names::add);
        lockedOut(connection, config.replication(), "rolsuper OR rolreplication")
                .ifPresent(names::add);
        lockedOut(connection, config.rewind(), MAY_REWIND).ifPresent(names::add);
        return names;
    }

    private static Optional<String> lockedOut(
            Connection connection, Credentials role, String rights) throws SQLException {
        if (role.username().isEmpty()) {
            return Optional.empty();
        }
        String name = role.username().get();
        List<String> stored =
                Sql.column(
                        connection,
                        "SELECT coalesce(rolpassword, '') FROM pg_authid WHERE rolcanlogin AND NOT %s AND (%s) AND rolname = %s"
                                .formatted(EXPIRED, rights, Sql.literal(name)));
        boolean usable =
                !stored.isEmpty()
                        && role.password().stream()
                                .allMatch(
                                        password ->
                                                StoredPassword.matches(
                                                        stored.get(0), name, password));
        return usable ? Optional.empty() : role.username();
    }

    /** Sets the roles up again if one of them is locked out. */
    public static void renew(Connection connection, PostgresConfig config) throws SQLException {
        Set<String> names = lockedOut(connection, config);
        if (names.isEmpty()) {
            return;
        }
        Roles.superuser(connection, config);
        Roles.others(connection, config);
        List<String> expired =
                Sql.column(connection, "SELECT rolname FROM pg_authid WHERE " + EXPIRED);
        try (Statement statement = connection.createStatement()) {
            for (String name : names) {
                if (expired.contains(name)) {
                    statement.execute(
                            "ALTER ROLE " + Sql.identifier(name) + " VALID UNTIL 'infinity'");
                }
                if (config.rewind().username().equals(Optional.of(name))) {
                    statement.execute(
                            "GRANT CONNECT ON DATABASE %s TO %s"
                                    .formatted(
                                            Sql.identifier(config.database()),
                                            Sql.identifier(name)));
                }
            }
        }
    }
}
