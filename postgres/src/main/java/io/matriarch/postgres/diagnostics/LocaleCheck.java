package io.matriarch.postgres.diagnostics;

import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.engine.port.Fault;
import io.matriarch.postgres.sql.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Whether a standby's host has the locales of all databases, in the version with which their
 * indexes were built. It reads only pg_database, and tests each locale once, so it needs no session
 * in a user's database.
 */
final class LocaleCheck {
    private static final String INVALID_VALUE = "22023";

    private static final String LOCALES =
            """
            SELECT locale, min(oid::int8) FROM pg_database, unnest(ARRAY[datcollate, datctype]::text[]) locale
            WHERE datallowconn GROUP BY locale ORDER BY locale
            """;

    /** The name of the column with the ICU locale depends on the version. */
    private static final String OTHER_VERSION =
            """
            WITH kinds AS MATERIALIZED (
              SELECT min(oid::int8)::oid AS sample, datcollversion AS built
              FROM pg_database d WHERE datallowconn AND datcollversion IS NOT NULL
              GROUP BY datlocprovider, datcollate, datcollversion,
                       to_jsonb(d) ->> 'daticulocale', to_jsonb(d) ->> 'datlocale')
            SELECT format('database "%%s" was created with collation version %%s, but this host has %%s',
                          %s, built, actual)
            FROM kinds JOIN pg_database d ON d.oid = sample, pg_database_collation_actual_version(sample) actual
            WHERE built <> actual ORDER BY sample LIMIT 1
            """
                    .formatted(Sql.sendable("datname"));

    private LocaleCheck() {}

    static Optional<Fault> run(Connection standby) throws SQLException {
        Map<String, Long> databases = new LinkedHashMap<>();
        try (Statement statement = standby.createStatement();
                ResultSet row = statement.executeQuery(LOCALES)) {
            while (row.next()) {
                databases.put(row.getString(1), row.getLong(2));
            }
        }
        for (Map.Entry<String, Long> locale : databases.entrySet()) {
            if (!isInstalled(standby, locale.getKey())) {
                String name =
                        String.join(
                                "",
                                Sql.column(
                                        standby,
                                        "SELECT "
                                                + Sql.sendable("datname")
                                                + " FROM pg_database WHERE oid = "
                                                + locale.getValue()));
                return Optional.of(
                        Fault.of(
                                Fault.Kind.MISSING_LOCALE,
                                "database \"%s\" needs the locale \"%s\""
                                        .formatted(name, locale.getKey())));
            }
        }
        return PostgresFeature.DATABASE_COLLATION_VERSION.isIn(
                        standby.getMetaData().getDatabaseMajorVersion())
                ? Sql.column(standby, OTHER_VERSION).stream()
                        .findFirst()
                        .map(text -> Fault.of(Fault.Kind.OTHER_COLLATION_VERSION, text))
                : Optional.empty();
    }

    /** PostgreSQL validates the value with setlocale(), as it does for a login. */
    private static boolean isInstalled(Connection server, String locale) throws SQLException {
        try {
            Sql.column(server, "SELECT set_config('lc_time', " + Sql.literal(locale) + ", true)");
            return true;
        } catch (SQLException e) {
            if (INVALID_VALUE.equals(e.getSQLState())) {
                return false;
            }
            throw e;
        }
    }
}
