package io.matriarch.postgres.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.matriarch.engine.model.HostDefect;
import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.sql.Addresses;
import io.matriarch.postgres.sql.Sql;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a host can lack. The catalogs are changed, because all servers here share one host. */
@Tag("real")
@Tag("version-dependent")
class HostDefectMonitorTest {
    private static final String FUNCTION =
            "CREATE FUNCTION geo_area() RETURNS language_handler AS '$libdir/plpgsql', 'plpgsql_call_handler' LANGUAGE c";
    private static final String WITHOUT_LIBRARY =
            "UPDATE pg_proc SET probin = '$libdir/gis' WHERE proname = 'geo_area'";

    @TempDir static Path base;
    private static Node node;

    private long now;
    private final HostDefectMonitor monitor =
            new HostDefectMonitor(HostDefectMonitorTest::login, () -> now);

    @BeforeAll
    static void start() throws Exception {
        node = Diagnoses.node(base, "a");
        node.bootstrap();
        node.sql("CREATE DATABASE app");
        node.sql("CREATE ROLE web LOGIN");
        node.sql("ALTER ROLE web SET session_preload_libraries = auto_explain, '$libdir/plpgsql'");
        execute(
                "app",
                FUNCTION
                        + """
                ; CREATE COLLATION used (LOCALE = 'C.UTF-8'); CREATE COLLATION unused FROM used;
                UPDATE pg_collation SET collcollate = 'yy_YY' WHERE collname = 'unused';
                CREATE TABLE t (a text COLLATE used);
                CREATE TEXT SEARCH DICTIONARY words (TEMPLATE = simple, STOPWORDS = english)
                """);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            database "app" needs the locale "xx_XX" | locale_missing | true | UPDATE pg_database SET datctype = %s WHERE datname = 'app' | 'xx_XX' | datcollate
            role "web" needs the library "audit" | file_missing | true | ALTER ROLE web SET session_preload_libraries = %s | plpgsql, audit | auto_explain
            role "web" in database "app" needs the library "$libdir/plugins/plpgsql" | file_missing | true | ALTER ROLE web IN DATABASE app SET local_preload_libraries = %s | plpgsql | DEFAULT
            function "geo_area" in database "app" needs the library "$libdir/gis" | file_missing | false | UPDATE pg_proc SET probin = '$libdir/%s' WHERE proname = 'geo_area' | gis | plpgsql
            dictionary "words" in database "app" needs the file "own.stop" | file_missing | false | UPDATE pg_ts_dict SET dictinitoption = $$stopwords = '%s'$$ WHERE dictname = 'words' | own | english
            collation "used" in database "app" needs the locale "xx_XX" | locale_missing | false | UPDATE pg_collation SET collcollate = %s WHERE collname = 'used' | 'xx_XX' | collctype
            """)
    void aDefectIsReportedUntilItIsRepaired(
            String need,
            String code,
            boolean stopsLogins,
            String change,
            String broken,
            String repaired)
            throws Exception {
        String database = stopsLogins ? "postgres" : "app";
        execute(database, change.formatted(broken));
        try {
            assertThat(poll(2, true))
                    .extracting(HostDefect::need, HostDefect::code, HostDefect::stopsLogins)
                    .containsExactly(tuple(need, code, stopsLogins));
            assertThat(poll(1, false)).as("after a promotion").hasSize(1);
        } finally {
            execute(database, change.formatted(repaired));
        }
        assertThat(poll(1, false)).isEmpty();
    }

    @Test
    void databasesAreVisitedInTurnAndOneRepairCoversAll() throws Exception {
        List<String> names = List.of("gis 'ä\"/", "gis2");
        for (String name : names) {
            node.sql("CREATE DATABASE " + Sql.identifier(name));
            execute(name, FUNCTION + ";" + WITHOUT_LIBRARY);
        }
        assertThat(poll(4, false)).as("a primary visits no database").isEmpty();
        assertThat(poll(1, true)).as("the first is app").isEmpty();
        assertThat(poll(3, true))
                .singleElement()
                .extracting(HostDefect::need)
                .asString()
                .contains(names.get(0));

        for (String name : names) {
            execute(name, "DROP FUNCTION geo_area");
        }
        assertThat(poll(1, false)).isEmpty();
        for (String name : names) {
            node.sql("DROP DATABASE " + Sql.identifier(name)); // Fails beside an open session.
        }
    }

    @Test
    void aLocaleAndCollationVersionsAreObserved() throws Exception {
        // Some builds of PostgreSQL have no ICU.
        boolean versions =
                PostgresFeature.DATABASE_COLLATION_VERSION.isIn(node.major())
                        && node.sql("SELECT 'de-x-icu' IN (SELECT collname FROM pg_collation)")
                                .equals("t");
        node.sql(
                "CREATE DATABASE sorted TEMPLATE template0"
                        + (versions
                                ? " LOCALE_PROVIDER icu ICU_LOCALE 'de' COLLATION_VERSION '1.0'"
                                : ""));
        try {
            node.sql("UPDATE pg_database SET datctype = 'xx_XX' WHERE datname = 'sorted'");
            Diagnoses.awaitPresent(node, any -> node.observe().defects().stream().findFirst());

            assertThat(node.observe().defects())
                    .extracting(HostDefect::code)
                    .isEqualTo(
                            versions
                                    ? List.of("locale_missing", "collation_version_differs")
                                    : List.of("locale_missing"));
        } finally {
            node.sql("DROP DATABASE sorted");
        }
        if (versions) {
            execute(
                    "app",
                    "CREATE COLLATION icu (PROVIDER = icu, LOCALE = 'de', VERSION = '1.0'); ALTER TABLE t ADD b text COLLATE icu");
            assertThat(poll(2, true))
                    .extracting(HostDefect::need)
                    .containsExactly(
                            "collation \"icu\" in database \"app\" needs the collation version 1.0");
            execute("app", "ALTER COLLATION icu REFRESH VERSION");
            assertThat(poll(1, true)).isEmpty();
        }
    }

    /** The collation "unicode" is built in since PostgreSQL 16, and has a version only with ICU. */
    @Test
    void aBuiltInCollationCountsIfAnIndexUsesIt() throws Exception {
        String withVersion =
                "SELECT count(collversion) FROM pg_collation WHERE collname = 'unicode'";
        if (node.sql(withVersion).equals("0")) {
            return;
        }
        execute("app", "UPDATE pg_collation SET collversion = '1.0' WHERE collname = 'unicode'");
        try {
            assertThat(poll(2, true)).as("without an index").isEmpty();
            execute("app", "CREATE INDEX ON t (a COLLATE \"unicode\")");
            assertThat(poll(2, true))
                    .extracting(HostDefect::need)
                    .containsExactly(
                            "collation \"unicode\" in database \"app\" needs the collation version 1.0");
        } finally {
            execute("app", "ALTER COLLATION \"unicode\" REFRESH VERSION");
        }
        assertThat(poll(1, true)).isEmpty();
    }

    @Test
    void valuesFromAlterSystemShowNoText() throws Exception {
        node.sql("ALTER SYSTEM SET work_mem = '64MB'");
        node.sql("ALTER SYSTEM SET archive_command = 'push --key=secret'");

        Map<String, String> values = node.postgres.alteredSettings().orElseThrow().values();

        assertThat(values).hasSize(2).containsEntry("work_mem", "64MB");
        assertThat(values.get("archive_command")).matches("text #\\p{XDigit}{4}");
    }

    private List<HostDefect> poll(int times, boolean standby) throws SQLException {
        try (Connection connection = Sql.unhurried(login())) {
            for (int i = 0; i < times; i++) {
                now += Duration.ofSeconds(30).toNanos();
                monitor.poll(connection, standby);
            }
        }
        return monitor.current();
    }

    private static Map<String, String> login() {
        return Addresses.local(node.config(), node.config().superuser());
    }

    private static void execute(String database, String sql) throws SQLException {
        try (Connection connection =
                        node.connect(URLEncoder.encode(database, StandardCharsets.UTF_8));
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
