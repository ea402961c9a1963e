package io.matriarch.postgres.conf;

import static io.matriarch.postgres.Standbys.LIMIT;
import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.postgres.Cluster;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.Standbys;
import io.matriarch.postgres.bootstrap.RunningServer;
import io.matriarch.postgres.server.ServerParts;
import io.matriarch.postgres.sql.Sql;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** PostgreSQL's configuration files are not UTF-8. */
@Tag("real")
class StrayBytesTest {
    private static final Charset WINDOWS_1251 = Charset.forName("windows-1251");

    /** The bytes of "В…" are valid UTF-8 for U+0085, which Java takes for a line break. */
    private static final String COMMENT = "# Настройки. В…restore_command = 'x'\n";

    private static final String SETTING = "\nsearch_path = 'схема'\n";
    private static final String AUTO_CONF = "postgresql.auto.conf";
    private static final List<String> FILES =
            List.of("postgresql.base.conf", AUTO_CONF, "pg_hba.conf", "pg_ident.conf");

    @TempDir Path base;

    @Test
    void theyAreKeptThroughAReloadARestartAndAClone() throws Exception {
        try (Node a = new Node(base, "a");
                Node b = new Node(base, "b")) {
            a.bootstrap();
            for (String file : FILES) {
                append(a, file, COMMENT);
            }
            append(a, AUTO_CONF, SETTING + "\nsynchronous_standby_names = 'В…x'\n");

            a.ports().actions().awaitStandbys(StandbyNames.all(List.of("b")));
            eventually().until(() -> a.sql("SHOW synchronous_standby_names"), "b"::equals);
            a.parameters.put("work_mem", "5MB");
            new Cluster(a).with(b).apply(a, Map.of());
            eventually().until(() -> a.sql("SHOW work_mem"), "5MB"::equals);
            a.mustRun(new PostgresAction.Restart(LIMIT));
            assertThat(a.sql("SHOW search_path")).isNotEmpty();
            Standbys.cloneFrom(a, b);

            for (Node node : List.of(a, b)) {
                for (String file : FILES) {
                    assertThat(read(node, file)).contains(COMMENT);
                }
                assertThat(read(node, "pg_hba.conf.backup")).endsWith(COMMENT);
                assertThat(read(node, AUTO_CONF)).endsWith(COMMENT + SETTING + "\n");
            }
        }
    }

    @Test
    void configuredRulesReplaceSuchAFile() throws Exception {
        try (Node a = new Node(base, "a")) {
            a.bootstrap();
            append(a, "pg_hba.conf", COMMENT);
            a.hba = a.rules;
            a.reopen();

            a.mustRun(new PostgresAction.Restart(LIMIT));

            assertThat(read(a, "pg_hba.conf")).isEqualTo(ConfigFiles.list(a.rules));
        }
    }

    @Test
    void aGeneratedConfigurationGetsTheRulesWithoutSuchComments() throws Exception {
        try (Node a = new Node(base, "a")) {
            a.bootstrap();
            String dsn = "host=127.0.0.1 user=postgres port=" + a.port;
            String password = a.config().superuser().password().orElseThrow();
            append(a, "pg_hba.conf", COMMENT + "local all \"a#b\" peer " + COMMENT);

            assertThat(RunningServer.ask(dsn, Map.of(), password).accessRules())
                    .endsWith("local all \"a#b\" peer");

            append(a, "pg_hba.conf", "local all иван peer\n");
            assertThatThrownBy(() -> RunningServer.ask(dsn, Map.of(), password))
                    .hasMessageContaining("hba_file is not valid UTF-8");
        }
    }

    /** Such a database refuses to send text that is not UTF-8. */
    @Test
    void namesAndSettingsFailNoQueryInSqlAscii() throws Exception {
        try (Node a = new Node(base, "a")) {
            a.initdbOptions =
                    List.of(
                            "--encoding=SQL_ASCII",
                            "--locale=C",
                            "--auth=scram-sha-256",
                            "--no-sync");
            a.parameters.put("wal_level", "logical");
            a.bootstrap();
            append(a, "postgresql.base.conf", "restore_command = 'cp /архив/%f %p'\n" + SETTING);
            a.sql("CREATE DATABASE app");
            try (Connection app = a.connect("app")) {
                Sql.column(
                        app, "SELECT pg_create_logical_replication_slot('app', 'test_decoding')");
            }
            a.sql("UPDATE pg_database SET datname = E'\\xe1\\xe0\\xe7\\xe0' WHERE datname = 'app'");
            a.mustRun(new PostgresAction.Restart(LIMIT));

            assertThat(a.observe().status().orElseThrow().archiveRecovery()).isTrue();
            new Cluster(a).with("b").apply(a, Map.of());
            eventually()
                    .until(
                            () ->
                                    a.sql(
                                            "SELECT count(*) FROM pg_replication_slots WHERE slot_name = 'b'"),
                            "1"::equals);
            assertThat(a.sql("SELECT " + Sql.sendable("'база'::name"))).isEqualTo("база");

            String dsn = "host=127.0.0.1 user=postgres port=" + a.port;
            assertThat(
                            RunningServer.ask(
                                            dsn,
                                            Map.of(),
                                            a.config().superuser().password().orElseThrow())
                                    .settings())
                    .containsKey("wal_level")
                    .doesNotContainKey("restore_command");
            ServerParts parts = new ServerParts(a);
            ConfigFiles files =
                    new ConfigFiles(
                            parts.installation,
                            parts.tracker,
                            parts.dcs,
                            parts.overrides,
                            parts.memberFiles);
            assertThatThrownBy(
                            () ->
                                    new StoppedSettings(parts.installation, files)
                                            .get("restore_command"))
                    .hasMessageContaining("\"restore_command\": its value is not valid UTF-8");
        }
    }

    private static void append(Node node, String file, String text) throws IOException {
        Files.writeString(node.data().resolve(file), text, WINDOWS_1251, StandardOpenOption.APPEND);
    }

    private static String read(Node node, String file) throws IOException {
        return Files.readString(node.data().resolve(file), WINDOWS_1251);
    }
}
