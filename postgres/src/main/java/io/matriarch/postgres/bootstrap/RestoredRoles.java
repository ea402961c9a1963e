package io.matriarch.postgres.bootstrap;

import io.matriarch.engine.config.Credentials;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.postgres.sql.StoredPassword;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * A backup can have older passwords than the configuration, and would then lock the members out.
 */
public final class RestoredRoles {
    private RestoredRoles() {}

    /**
     * Sets the roles in {@code postgresql.authentication} up again, unless all their passwords
     * match.
     */
    public static void renew(Connection connection, PostgresConfig config) throws SQLException {
        if (matches(connection, config.superuser())
                && matches(connection, config.replication())
                && matches(connection, config.rewind())) {
            return;
        }
        Roles.superuser(connection, config);
        Roles.others(connection, config);
    }

    private static boolean matches(Connection connection, Credentials role) throws SQLException {
        if (role.username().isEmpty()) {
            return true;
        }
        String name = role.username().get();
        return Sql.column(
                        connection,
                        "SELECT coalesce(rolpassword, '') FROM pg_catalog.pg_authid WHERE rolcanlogin AND rolname = "
                                + Sql.literal(name))
                .stream()
                .anyMatch(
                        stored ->
                                role.password().stream()
                                        .allMatch(
                                                password ->
                                                        StoredPassword.matches(
                                                                stored, name, password)));
    }
}
