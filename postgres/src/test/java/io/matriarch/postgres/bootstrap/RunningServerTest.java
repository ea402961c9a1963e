package io.matriarch.postgres.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real server is asked what it is, as for a first configuration. */
@Tag("real")
class RunningServerTest {
    @TempDir Path base;

    @Test
    void tellsItsSettingsAndRulesToASuperuser() throws Exception {
        try (Node a = new Node(base, "a")) {
            a.mustRun(new PostgresAction.Bootstrap());
            String address = "host=127.0.0.1 port=" + a.port;
            String user = a.config().superuser().username().orElseThrow();
            String password = a.config().superuser().password().orElseThrow();
            RunningServer server =
                    RunningServer.ask(
                            address + " user=" + user, Map.of("PGPASSWORD", password), "");
            assertThat(server.settings())
                    .containsEntry("unix_socket_directories", a.home.toString())
                    .containsEntry("data_directory", a.data().toString())
                    .containsEntry("port", Integer.toString(a.port))
                    .doesNotContainKey("enable_seqscan");
            assertThat(server.accessRules())
                    .contains("host all all 127.0.0.1/32 scram-sha-256")
                    .noneMatch(line -> line.startsWith("#"));
            assertThat(Path.of(server.binDir(), "postgres")).matches(Files::isExecutable);
            assertThat(RunningServer.listens(a.data(), a.port)).isTrue();
            assertThat(RunningServer.listens(a.data(), a.port + 1)).isFalse();
            assertThatThrownBy(() -> RunningServer.ask(address + " user=" + user, Map.of(), ""))
                    .isInstanceOf(RunningServer.PasswordNeeded.class);
            a.sql("CREATE ROLE clerk LOGIN PASSWORD 'x'");
            assertThatThrownBy(() -> RunningServer.ask(address + " user=clerk", Map.of(), "x"))
                    .isInstanceOf(SQLException.class)
                    .hasMessageContaining("does not have superuser privilege");
        }
    }

    /** A restored backup has the original's files, and no daemon has started it. */
    @Test
    void aServerThatWasStartedByHandDoesNotTellTheScopeInItsFiles() throws Exception {
        try (Node a = new Node(base, "a")) {
            a.mustRun(new PostgresAction.Bootstrap());
            Files.writeString(a.data().resolve("patroni.dynamic.json"), "{}");
            assertThat(settings(a)).containsKey("cluster_name");
            a.mustRun(new PostgresAction.Stop(StopMode.FAST, true, Optional.empty(), "stop"));

            List<String> start = new ArrayList<>(Node.PREFIX);
            start.addAll(
                    List.of(
                            Node.binaries() + "/pg_ctl",
                            "start",
                            "--pgdata=" + a.data(),
                            "--log=" + a.home.resolve("by-hand.log")));
            assertThat(new ProcessBuilder(start).directory(a.home.toFile()).start().waitFor())
                    .isZero();
            a.reopen();
            a.observe();

            assertThat(settings(a)).doesNotContainKey("cluster_name");
            Files.delete(a.data().resolve("patroni.dynamic.json"));
            assertThat(settings(a)).containsKey("cluster_name");
        }
    }

    private static Map<String, String> settings(Node node) throws SQLException {
        String dsn = "host=127.0.0.1 user=postgres port=" + node.port;
        return RunningServer.ask(dsn, Map.of(), node.config().superuser().password().orElseThrow())
                .settings();
    }
}
