package io.matriarch.postgres.diagnostics;

import io.matriarch.engine.model.HostDefect;
import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.engine.model.ProblemCode;
import io.matriarch.postgres.sql.Sql;
import io.matriarch.postgres.sql.SqlErrors;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Reads from the catalogs which locales and files the data needs, and has PostgreSQL test each one.
 * While the host lacks nothing, no query reads a row for each table. A need that many databases
 * share is tested once.
 */
final class HostNeeds {
    private static final String INVALID_VALUE = "22023";
    private static final String UNDEFINED_FILE = "58P01";

    private static final String DATABASE_LOCALES =
            """
            SELECT format('database "%s"', min(datname::text)), locale
            FROM pg_database, unnest(ARRAY[datcollate, datctype]::text[]) locale
            WHERE datallowconn GROUP BY locale
            """;

    /** The name of the column with the ICU locale depends on the version. */
    private static final String DATABASE_VERSIONS =
            """
            SELECT format('database "%s"', min(datname::text)), datcollversion,
                   pg_database_collation_actual_version(min(oid))
            FROM pg_database d WHERE datallowconn AND datcollversion IS NOT NULL
            GROUP BY datlocprovider, datcollate, datcollversion,
                     to_jsonb(d) ->> 'daticulocale', to_jsonb(d) ->> 'datlocale'
            """;

    private static final String LOGIN_LIBRARIES =
            """
            SELECT min(concat_ws(' in ', 'role "' || rolname || '"', 'database "' || datname || '"',
                                 CASE WHEN setrole = 0 AND setdatabase = 0 THEN 'every login' END)),
                   CASE WHEN setting LIKE 'local%' AND item NOT LIKE '%/%' THEN '$libdir/plugins/' ELSE '' END
                       || trim(item, ' "')
            FROM pg_db_role_setting
                 LEFT JOIN pg_roles r ON r.oid = setrole LEFT JOIN pg_database d ON d.oid = setdatabase,
                 unnest(setconfig) setting, unnest(string_to_array(split_part(setting, '=', 2), ',')) item
            WHERE setting ~ '^(session|local)_preload_libraries=' AND trim(item, ' "') <> ''
              AND rolcanlogin IS NOT FALSE AND datallowconn IS NOT FALSE
            GROUP BY 2
            """;

    private static final String OUTPUT_PLUGINS =
            """
            SELECT format('logical slot "%s"', min(slot_name::text)), plugin
            FROM pg_replication_slots WHERE plugin IS NOT NULL GROUP BY plugin
            """;

    /** Objects below this OID come with PostgreSQL. */
    private static final String FUNCTION_LIBRARIES =
            """
            SELECT format('function "%s" in database "%s"', min(proname::text), current_database()), probin
            FROM pg_proc WHERE oid >= 16384 AND probin IS NOT NULL GROUP BY probin
            """;

    private static final String DICTIONARY_FILES =
            """
            SELECT format('dictionary "%s" in database "%s"', min(dictname::text), current_database()),
                   option[2] || CASE WHEN tmplname = 'thesaurus' THEN '.ths' ELSE suffix END
            FROM pg_ts_dict d JOIN pg_ts_template t ON t.oid = dicttemplate,
                 regexp_matches(dictinitoption, '([a-z]+) = ''([a-z0-9_]+)''', 'g') option
                 JOIN (VALUES ('dictfile', '.dict'), ('afffile', '.affix'), ('stopwords', '.stop'),
                              ('synonyms', '.syn'), ('rules', '.rules')) files (name, suffix)
                   ON name = option[1]
            WHERE d.oid >= 16384 AND (t.oid < 16384 OR tmplname = 'unaccent') GROUP BY 2
            """;

    /** With LIMIT, a collation costs one index lookup, however many columns use it. */
    private static final String USED_COLLATIONS =
            """
            SELECT DISTINCT format('collation "%%s" in database "%%s"', collname, current_database()), %s
            FROM pg_collation c, LATERAL (
                SELECT FROM pg_depend WHERE refclassid = 'pg_collation'::regclass AND refobjid = c.oid
                ORDER BY refobjsubid LIMIT 1) used
            WHERE %s
            """;

    /**
     * Objects below this OID, such as the collation "unicode", have no rows in pg_depend. Their
     * indexes are searched instead, and CASE limits that to a version that differs.
     */
    private static final String BUILT_IN_COLLATION_VERSIONS =
            """
            SELECT format('collation "%s" in database "%s"', collname, current_database()),
                   collversion, pg_collation_actual_version(oid)
            FROM pg_collation c
            WHERE oid < 12000 AND collversion IS NOT NULL
              AND CASE WHEN collversion <> pg_collation_actual_version(oid)
                       THEN EXISTS (SELECT FROM pg_index WHERE c.oid = ANY (indcollation)) END
            """;

    /**
     * Only a library without a file is loaded, to get the error. Loading any other would run its
     * code. If a role or a database has its own search path, a plain name cannot be judged.
     */
    private static final String WITHOUT_FILE =
            """
            SELECT * FROM (%s) needs (owner, name)
            WHERE NOT EXISTS (
                SELECT FROM pg_config lib, unnest(ARRAY['', '.so']) suffix, unnest(needs.name::text || ARRAY(
                    SELECT directory || '/' || replace(needs.name, '$libdir/', '')
                    FROM unnest(string_to_array(current_setting('dynamic_library_path'), ':')) directory)) path
                WHERE lib.name = 'PKGLIBDIR'
                  AND NOT (pg_stat_file(replace(path, '$libdir', lib.setting) || suffix, true)).isdir)
              AND (name LIKE '%%/%%' OR NOT EXISTS (
                SELECT FROM pg_db_role_setting, unnest(setconfig) setting
                WHERE setting LIKE 'dynamic_library_path=%%'))
            """;

    /** A kind of need, with the statement that tests it, and the error if the host lacks it. */
    private enum Kind {
        /** PostgreSQL validates the value with setlocale(), as it does for a login. */
        LOCALE(ProblemCode.LOCALE_MISSING, "SELECT set_config('lc_time', %s, true)", INVALID_VALUE),
        LIBRARY(ProblemCode.FILE_MISSING, "LOAD %s", UNDEFINED_FILE),
        FILE(
                ProblemCode.FILE_MISSING,
                "SELECT pg_stat_file(setting || '/tsearch_data/' || %s) FROM pg_config WHERE name = 'SHAREDIR'",
                UNDEFINED_FILE);

        private final ProblemCode code;
        private final String test;
        private final String sqlState;

        Kind(ProblemCode code, String test, String sqlState) {
            this.code = code;
            this.test = test;
            this.sqlState = sqlState;
        }
    }

    private final Connection server;
    private final List<HostDefect> defects = new ArrayList<>();

    private HostNeeds(Connection server) {
        this.server = server;
    }

    /** The defects that the shared catalogs show, from a session in any database. */
    static List<HostDefect> checkServer(Connection server) throws SQLException {
        HostNeeds needs = new HostNeeds(server);
        needs.test(Kind.LOCALE, DATABASE_LOCALES, true);
        needs.test(Kind.LIBRARY, WITHOUT_FILE.formatted(LOGIN_LIBRARIES), true);
        needs.test(Kind.LIBRARY, WITHOUT_FILE.formatted(OUTPUT_PLUGINS), false);
        if (PostgresFeature.DATABASE_COLLATION_VERSION.isIn(
                server.getMetaData().getDatabaseMajorVersion())) {
            needs.compareVersions(DATABASE_VERSIONS);
        }
        return needs.defects;
    }

    /** The defects of the objects in the session's database. */
    static List<HostDefect> checkDatabase(Connection database) throws SQLException {
        HostNeeds needs = new HostNeeds(database);
        needs.test(Kind.LIBRARY, WITHOUT_FILE.formatted(FUNCTION_LIBRARIES), false);
        needs.test(Kind.FILE, DICTIONARY_FILES, false);
        needs.test(
                Kind.LOCALE,
                USED_COLLATIONS.formatted(
                        "unnest(ARRAY[collcollate, collctype])", "collprovider = 'c'"),
                false);
        needs.compareVersions(
                USED_COLLATIONS.formatted(
                        "collversion, pg_collation_actual_version(c.oid)",
                        "collversion IS NOT NULL"));
        needs.compareVersions(BUILT_IN_COLLATION_VERSIONS);
        return needs.defects;
    }

    /** The query returns the object that needs something, and the name of what it needs. */
    private void test(Kind kind, String query, boolean stopsLogins) throws SQLException {
        String sorted =
                "SELECT %s, %s FROM (%s) needs (owner, name) ORDER BY 1, 2"
                        .formatted(Sql.sendable("owner"), Sql.sendable("name"), query);
        try (Statement statement = server.createStatement();
                ResultSet row = statement.executeQuery(sorted)) {
            while (row.next()) {
                String need =
                        "%s needs the %s \"%s\""
                                .formatted(
                                        row.getString(1),
                                        kind.name().toLowerCase(Locale.ROOT),
                                        row.getString(2));
                error(kind, row.getString(2))
                        .ifPresent(error -> add(kind.code, stopsLogins, need, error));
            }
        }
    }

    private Optional<String> error(Kind kind, String name) throws SQLException {
        try (Statement statement = server.createStatement()) {
            statement.execute(kind.test.formatted(Sql.literal(name)));
            return Optional.empty();
        } catch (SQLException e) {
            if (kind.sqlState.equals(e.getSQLState())) {
                return Optional.of(SqlErrors.text(e));
            }
            throw e;
        }
    }

    /** The query returns an object, the version of its collation, and this host's version. */
    private void compareVersions(String query) throws SQLException {
        String different =
                "SELECT %s, built, actual FROM (%s OFFSET 0) versions (owner, built, actual) WHERE built <> actual ORDER BY 1"
                        .formatted(Sql.sendable("owner"), query);
        try (Statement statement = server.createStatement();
                ResultSet row = statement.executeQuery(different)) {
            while (row.next()) {
                add(
                        ProblemCode.COLLATION_VERSION_DIFFERS,
                        false,
                        row.getString(1) + " needs the collation version " + row.getString(2),
                        "the host has version " + row.getString(3));
            }
        }
    }

    private void add(ProblemCode code, boolean stopsLogins, String need, String error) {
        defects.add(new HostDefect(code.key(), stopsLogins, SqlErrors.oneLine(need), error));
    }
}
