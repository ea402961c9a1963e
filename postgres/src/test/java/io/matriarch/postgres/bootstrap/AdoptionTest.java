package io.matriarch.postgres.bootstrap;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.PendingChange;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.CachedInitdb;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.conf.ForeignConfig;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.sql.Addresses;
import io.matriarch.postgres.sql.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A server as Debian's packages make it: its configuration lies elsewhere, and nobody has a
 * password.
 */
@Tag("real")
@Tag("version-dependent")
class AdoptionTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** By this the engine starts whatever is there for the first time. */
    private static final PostgresAction START =
            new PostgresAction.StartStandby(Optional.empty(), LIMIT, "start");

    @TempDir Path base;

    private static void run(Node node, String... command) throws Exception {
        List<String> words = new ArrayList<>(Node.PREFIX);
        words.addAll(List.of(command));
        Process process = new ProcessBuilder(words).redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes());
        assertThat(process.waitFor()).as(said).isZero();
    }

    private Path packaged(Node node) throws Exception {
        Path etc = base.resolve("etc");
        String script =
                """
                %4$s -U postgres --auth-local=peer --auth-host=scram-sha-256 --no-sync %2$s
                mkdir -p %1$s/conf.d && cd %2$s && mv postgresql.conf pg_hba.conf pg_ident.conf %1$s
                cat >>%1$s/postgresql.conf <<END
                data_directory = '%2$s'
                hba_file = '%1$s/pg_hba.conf'
                ident_file = '%1$s/pg_ident.conf'
                external_pid_file = '%3$s/15-main.pid'
                unix_socket_directories = '%3$s'
                port = %5$d
                include_dir = 'conf.d'
                END
                echo "work_mem = 6MB" >%1$s/conf.d/ours.conf
                echo "work_mem = 7MB" >%1$s/conf.d/no.conf.bak
                echo auto >%1$s/start.conf
                echo 'postgres "-D" "%2$s" "-c" "config_file=%1$s/postgresql.conf"' >postmaster.opts
                """
                        .formatted(etc, node.data(), node.home, CachedInitdb.program(), node.port);
        Files.createDirectory(etc);
        Files.setOwner(etc, Files.getOwner(node.home));
        run(node, "/bin/sh", "-ec", script);
        return etc;
    }

    private static void control(Node node, Path etc, String verb) throws Exception {
        String said = node.home.resolve("packaged.log").toString();
        String options = "-c config_file=" + etc.resolve("postgresql.conf");
        String program = Node.binaries() + "/pg_ctl";
        run(node, program, verb, "-w", "-D", node.data().toString(), "-l", said, "-o", options);
    }

    /** It says why, and has written nothing. */
    private static void refused(Node node, String why) {
        assertThat(node.run(START))
                .isInstanceOfSatisfying(
                        ActionResult.Failed.class,
                        failed -> assertThat(failed.reason()).contains(why));
        assertThat(node.data().resolve("postgresql.base.conf")).doesNotExist();
        assertThat(node.data().resolve("pg_hba.conf")).doesNotExist();
        assertThat(node.data().resolve("standby.signal")).doesNotExist();
    }

    @Test
    void itIsTakenOverWholeOrNotAtAll() throws Exception {
        try (Node a = new Node(base, "a");
                Node b = new Node(base, "b")) {
            Path etc = packaged(a);
            refused(a, "start.conf is set to \"auto\"");

            Files.writeString(etc.resolve("start.conf"), "manual\n");
            a.mustRun(START);
            assertThat(a.sql("SHOW work_mem")).isEqualTo("6MB");
            assertThat(a.sql("SHOW data_directory")).isEqualTo(a.data().toString());
            assertThat(etc.resolve("postgresql.conf")).as("left as it was").exists();
            a.mustRun(new PostgresAction.Promote(0));

            // The root of another volume, as a file system makes it.
            Path remains = Files.createDirectories(b.data().resolve("lost+found"));
            Files.setOwner(b.data(), Files.getOwner(a.data()));
            b.useSlots = false;
            b.open();
            b.mustRun(new PostgresAction.Clone(a.member(Role.PRIMARY), true, a.upstream()));
            assertThat(b.sql("SHOW work_mem")).isEqualTo("6MB");
            assertThat(b.sql("SELECT pg_is_in_recovery()")).isEqualTo("t");
            assertThat(remains).doesNotExist();
        }
    }

    @Test
    void settingsFromTheCommandLineThatItsDataNeedsAreKept() throws Exception {
        try (Node a = new Node(base, "a")) {
            Path etc = packaged(a);
            Files.writeString(etc.resolve("start.conf"), "manual\n");
            Map<String, String> needed =
                    Map.of(
                            "wal_level", "logical",
                            "max_replication_slots", "12",
                            "max_prepared_transactions", "2",
                            "track_commit_timestamp", "on");
            StringBuilder options = new StringBuilder("-c config_file=" + etc + "/postgresql.conf");
            needed.forEach((name, value) -> options.append(" -c " + name + "=" + value));
            String script =
                    """
                    %1$s/pg_ctl start -w -D %2$s -l %3$s/packaged.log -o '%4$s'
                    %1$s/psql -h %3$s -p %5$d -v ON_ERROR_STOP=1 postgres <<END
                    SELECT pg_create_logical_replication_slot('cdc', 'pgoutput');
                    SELECT pg_create_physical_replication_slot('s' || n) FROM generate_series(1, 11) n;
                    CREATE TABLE t AS SELECT 1;
                    BEGIN; INSERT INTO t VALUES (2); PREPARE TRANSACTION 'open';
                    END
                    %1$s/pg_ctl stop -w -D %2$s
                    """
                            .formatted(Node.binaries(), a.data(), a.home, options, a.port);
            run(a, "/bin/sh", "-ec", script);
            a.parameters.putAll(needed);
            a.reopen();

            a.mustRun(START);
            a.mustRun(new PostgresAction.Promote(0));

            assertThat(a.sql("SELECT count(*) FROM pg_replication_slots")).isEqualTo("12");
            assertThat(a.sql("SELECT gid FROM pg_prepared_xacts")).isEqualTo("open");
            assertThat(a.sql("SELECT pg_xact_commit_timestamp(xmin) FROM t")).isNotNull();
        }
    }

    @Test
    void oneThatRunsGoesOn() throws Exception {
        try (Node node = new Node(base, "a")) {
            Path etc = packaged(node);
            control(node, etc, "start");
            ServerProcess server = node.postmaster();
            node.reopen();
            assertThat(node.observe().postmasterAlive()).as("nobody's server yet").isFalse();
            PostgresAction stop =
                    new PostgresAction.Stop(StopMode.FAST, false, Optional.empty(), "stop");
            assertThat(node.run(stop)).isInstanceOf(ActionResult.Failed.class);
            refused(node, "start.conf is set to \"auto\"");
            Files.writeString(etc.resolve("start.conf"), "manual\n");
            // This process has another name than the superuser, and there is no password.
            refused(node, "psql -c '\\password postgres'");

            Path rules = etc.resolve("pg_hba.conf");
            Files.writeString(rules, Files.readString(rules).replace("peer", "trust"));
            control(node, etc, "reload");
            Map<String, String> socket =
                    Addresses.bySocket(node.config(), "postgres").orElseThrow();
            try (Connection client = Sql.monitor(socket);
                    Statement session = client.createStatement()) {
                eventually().until(() -> node.run(START).succeeded());
                try (ResultSet alive = session.executeQuery("SELECT 1")) {
                    assertThat(alive.next()).as("the session of a client").isTrue();
                }
            }
            assertThat(server.alive()).isTrue();
            LocalState seen = node.observe();
            assertThat(seen.takesWrites()).isTrue();
            assertThat(seen.pendingRestart())
                    .containsEntry(
                            "config_file",
                            new PendingChange(
                                    etc.resolve("postgresql.conf").toString(),
                                    node.data().resolve("postgresql.conf").toString()));

            node.mustRun(new PostgresAction.Restart(LIMIT));
            assertThat(node.sql("SHOW work_mem")).isEqualTo("6MB");
            assertThat(node.sql("SHOW wal_log_hints")).isEqualTo("on");
            assertThat(node.observe().pendingRestart()).isEmpty();
        }
    }

    /** Whoever uses it would be locked out by a new one, and the member by the old one. */
    @Test
    void aPasswordOfSomebodyElseIsNotChanged() throws Exception {
        try (Node node = new Node(base, "a")) {
            Path etc = packaged(node);
            Files.writeString(etc.resolve("start.conf"), "manual\n");
            for (String encryption : List.of("md5", "scram-sha-256")) {
                password(node, encryption, "theirs");
                refused(node, "\"replicator\" does not match postgresql.authentication");
            }
            password(node, "scram-sha-256", node.config().replication().password().orElseThrow());
            node.mustRun(START);
            assertThat(node.sql("SELECT 1")).as("the superuser has got one").isEqualTo("1");
        }
    }

    private static void password(Node node, String encryption, String password) throws Exception {
        run(
                node,
                "/bin/sh",
                "-ec",
                """
                exec "$0" --single -D "$1" -c password_encryption=%s --config-file=/dev/null postgres <<'END'
                DROP ROLE IF EXISTS replicator
                CREATE ROLE replicator LOGIN REPLICATION PASSWORD '%s'
                END
                """
                        .formatted(encryption, password),
                Node.binaries() + "/postgres",
                node.data().toString());
    }

    @Test
    void ofSeveralConfigurationsTheOneThatNamesTheDataIsFound() throws Exception {
        Path data = Files.createDirectory(base.resolve("data"));
        Path link = Files.createSymbolicLink(base.resolve("link"), data);
        for (String cluster : List.of("15/main", "15/other")) {
            Path folder = Files.createDirectories(base.resolve("etc").resolve(cluster));
            Files.writeString(
                    folder.resolve("postgresql.conf"),
                    "data_directory = '%s'\n"
                            .formatted(cluster.endsWith("other") ? link : "/elsewhere"));
        }
        Path found = base.resolve("etc/15/other/postgresql.conf");
        assertThat(configuration(data)).contains(found);
        assertThat(ForeignConfig.of(data, base.resolve("none"))).isEqualTo(Optional.empty());

        Files.writeString(data.resolve("postgresql.conf"), "");
        assertThat(configuration(data)).as("the server's own one").isEmpty();
        Path used = Files.writeString(base.resolve("used.conf"), "work_mem = 1MB\n");
        Files.writeString(
                data.resolve("postmaster.opts"),
                "/usr/bin/postgres \"-D\" \"%s\" \"-c\" \"config_file=%s\"\n"
                        .formatted(data, used));
        assertThat(configuration(data)).as("the one that was in use").contains(used);
    }

    private Optional<Path> configuration(Path data) throws IOException {
        return ForeignConfig.of(data, base.resolve("etc")).map(ForeignConfig::main);
    }

    @Test
    void aPackageIsKeptFromStartingAServerAtBoot() throws Exception {
        Path folder = Files.createDirectories(base.resolve("etc/15/main"));
        Path start = folder.resolve("start.conf");
        ForeignConfig config = new ForeignConfig(folder.resolve("postgresql.conf"));
        for (String auto : List.of("auto", "# manual\n\n  auto  # at boot\n")) {
            Files.writeString(start, auto);
            assertThat(config.objection().orElseThrow()).contains("echo manual >" + start);
            config.startByHand();
            assertThat(config.objection()).isEmpty();
        }
        assertThat(start).hasContent("# manual\n\nmanual\n");
        Files.writeString(start, "disabled\n");
        assertThat(config.objection()).isEmpty();
    }
}
