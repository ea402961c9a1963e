package io.matriarch.postgres.rewind;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.engine.port.Upstream;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.sql.Addresses;
import io.matriarch.postgres.sql.Sql;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Server-wide, database and role settings do not disturb our sessions or PostgreSQL's tools. */
@Tag("real")
@Tag("long")
class SessionSettingsTest {
    private static final List<String> SETTINGS =
            List.of(
                    "default_transaction_read_only = on",
                    "default_transaction_isolation = serializable",
                    "default_transaction_deferrable = on",
                    "statement_timeout = 1",
                    "lock_timeout = 1",
                    "idle_in_transaction_session_timeout = 1",
                    "search_path = nowhere",
                    "role = unprivileged",
                    "DateStyle = German",
                    "client_encoding = SJIS",
                    "bytea_output = escape",
                    "standard_conforming_strings = off",
                    "local_preload_libraries = absent",
                    "quote_all_identifiers = on",
                    "IntervalStyle = iso_8601",
                    "array_nulls = off",
                    "transform_null_equals = on",
                    "extra_float_digits = -15",
                    "exit_on_error = on");

    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(2);

    @TempDir Path base;

    @Test
    void aFormerPrimaryIsRewoundAndClonedFromAReadOnlyPrimary() throws Exception {
        try (Node a = readOnly("a");
                Node b = readOnly("b");
                Node c = readOnly("c")) {
            a.mustRun(new PostgresAction.Bootstrap());
            diverge(a, b);
            Servers.assertDiverged(a, b, true);
            a.mustRun(new PostgresAction.Rewind(b.member(Role.PRIMARY)));
            Servers.follow(a, b);
            awaitStreaming(a);

            // As in a standby cluster: of several hosts, libpq has to find the primary.
            String both = "postgres://127.0.0.1:%d,127.0.0.1:%d/postgres".formatted(a.port, b.port);
            c.mustRun(
                    new PostgresAction.Clone(
                            Node.member("b", both, Role.PRIMARY), true, new Upstream("b", both)));
            awaitStreaming(c);
        }
    }

    @Test
    void settingsOfRolesAndDatabasesAreOverridden() throws Exception {
        try (Node a = Servers.node(base, "a");
                Node b = Servers.node(base, "b")) {
            a.mustRun(new PostgresAction.Bootstrap());
            restrictSessions(a);
            a.reopen();
            assertThat(a.observe().status()).isPresent();
            try (Connection idle = Sql.unhurried(superuser(a))) {
                Thread.sleep(IDLE_TIMEOUT.plusMillis(500).toMillis());
                assertThat(value(idle, "SELECT current_user || pg_sleep(0.1)::text"))
                        .isEqualTo("postgres");
            }
            diverge(a, b);
            // The role's client_encoding has no such letter.
            execute(b, "COPY (SELECT) TO '" + b.data() + "/größe'");
            a.mustRun(new PostgresAction.Rewind(b.member(Role.PRIMARY)));
            execute(b, "COPY (SELECT WHERE false) TO PROGRAM 'rm größe ../../a/data/größe'");
            Servers.follow(a, b);
            awaitStreaming(a);
        }
    }

    @Test
    void aDdlTriggerDoesNotStopTheGrants() throws Exception {
        try (Node a = Servers.node(base, "a")) {
            Path script =
                    Files.writeString(
                            base.resolve("freeze.sql"),
                            """
    CREATE FUNCTION no_ddl() RETURNS event_trigger LANGUAGE plpgsql
      AS $$BEGIN RAISE 'the schema is frozen'; END$$;
    CREATE EVENT TRIGGER no_ddl ON ddl_command_start EXECUTE FUNCTION no_ddl()
    """);
            a.postBootstrap =
                    Optional.of(Node.binaries() + "/psql -v ON_ERROR_STOP=1 -f " + script);
            a.mustRun(new PostgresAction.Bootstrap());
        }
    }

    private Node readOnly(String name) throws Exception {
        Node node = Servers.node(base, name);
        node.parameters.put("default_transaction_read_only", "on");
        node.reopen();
        return node;
    }

    private static void restrictSessions(Node node) throws SQLException {
        try (Connection connection = node.connect();
                Statement statement = connection.createStatement()) {
            int major = connection.getMetaData().getDatabaseMajorVersion();
            List<String> settings = new ArrayList<>(SETTINGS);
            if (major >= 14) {
                settings.add("idle_session_timeout = " + IDLE_TIMEOUT.toMillis());
            }
            if (major >= 17) {
                settings.add("transaction_timeout = 50");
            }
            statement.execute("CREATE ROLE unprivileged ROLE rewinder");
            for (String setting : settings) {
                for (String target :
                        List.of(
                                "DATABASE postgres",
                                "ROLE postgres",
                                "ROLE rewinder",
                                "ROLE replicator")) {
                    statement.execute("ALTER " + target + " SET " + setting);
                }
            }
        }
    }

    /** Clones and promotes the successor, and stops the primary after it has written more. */
    private static void diverge(Node primary, Node successor) throws SQLException {
        successor.mustRun(
                new PostgresAction.Clone(primary.member(Role.PRIMARY), true, primary.upstream()));
        awaitStreaming(successor);
        successor.mustRun(new PostgresAction.Promote(0));
        execute(successor, "CHECKPOINT");
        execute(primary, "CREATE TABLE public.lost AS SELECT 1");
        primary.mustRun(new PostgresAction.Stop(StopMode.FAST, true, Optional.empty(), "stop"));
    }

    private static void awaitStreaming(Node node) {
        Awaitility.await()
                .atMost(Servers.LIMIT)
                .until(() -> node.observe().status().filter(s -> s.streaming()).isPresent());
    }

    private static Map<String, String> superuser(Node node) {
        return Addresses.local(node.config(), node.config().superuser());
    }

    private static void execute(Node node, String sql) throws SQLException {
        try (Connection connection = Sql.unhurried(superuser(node));
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static String value(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            row.next();
            return row.getString(1);
        }
    }
}
