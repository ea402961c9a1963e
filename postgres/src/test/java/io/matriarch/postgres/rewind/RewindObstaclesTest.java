package io.matriarch.postgres.rewind;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.engine.model.LoginRejection;
import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.Fault;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.ServerDiagnostics;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Cluster;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.Standbys;
import io.matriarch.postgres.clone.UnfinishedCopyTest;
import io.matriarch.postgres.os.ProcFs;
import io.matriarch.postgres.server.ServerParts;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What would stop pg_rewind is either worked around, or reported before any file is changed. */
@Tag("real")
@Tag("long")
class RewindObstaclesTest {

    @TempDir Path base;
    private Node target;
    private Node source;

    @BeforeEach
    void diverge() throws Exception {
        target = new Node(base, "a");
        source = new Node(base, "b");
        assumeTrue(ProcFs.ownUser() == 0, "only root can create the files of another user");
        target.useSlots = false;
        target.reopen();
        target.bootstrap();
        source.parameters.putAll(Map.of("logging_collector", "on", "log_statement", "all"));
        Standbys.cloneFrom(target, source);
        source.mustRun(new PostgresAction.Promote(0));
        source.sql("CREATE TABLE kept AS SELECT 1; CHECKPOINT");
        target.sql("CREATE TABLE lost ()");
    }

    @AfterEach
    void stop() {
        target.close();
        source.close();
    }

    /** The source's log grows meanwhile, because it has pg_rewind's own statements. */
    @Test
    void linksAndFilesOfRootAreKept() throws Exception {
        for (Node node : List.of(target, source)) {
            Files.writeString(node.home.resolve("crt"), node.name);
            Files.createSymbolicLink(node.data().resolve("server.crt"), Path.of("../crt"));
            Files.createSymbolicLink(node.data().resolve("only-" + node.name), Path.of("../crt"));
            Files.writeString(node.data().resolve("pg_hba.conf.orig"), node.name);
            Files.writeString(node.data().resolve("matriarch.yml"), node.name);
        }
        Path log = UnfinishedCopyTest.own(Files.createDirectory(base.resolve("log")));
        Files.createSymbolicLink(target.data().resolve("log"), log);
        createTablespace(target);
        assertThat(obstacles(target)).isEmpty();
        assertThat(obstacles(source)).isEmpty();

        rejoins();

        assertThat(target.data().resolve("server.crt")).isSymbolicLink().hasContent("a");
        assertThat(target.data().resolve("only-a")).isSymbolicLink();
        assertThat(target.data().resolve("log")).isSymbolicLink().isEmptyDirectory();
        assertThat(target.data().resolve("pg_hba.conf.orig")).hasContent("a");
        assertThat(target.data().resolve("matriarch.yml")).hasContent("a");
        assertThat(target.home).isDirectoryNotContaining("glob:**-during-rewind");

        // As if the daemon had been killed during the rewind
        Standbys.stop(target, StopMode.FAST);
        new UserFiles(new ServerParts(target).installation.get(), Optional.empty()).prepare();
        assertThat(target.data().resolve("server.crt")).hasContent("a");
        assertThat(Files.isSymbolicLink(target.data().resolve("server.crt"))).isFalse();
        Standbys.start(target, Optional.of(source));
        assertThat(target.data().resolve("server.crt")).isSymbolicLink();
    }

    @Test
    void anUnreadableFileOnTheSource() throws Exception {
        Path file = Files.writeString(source.data().resolve("log/rotated.gz"), "old");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        endsHarmlessly(ActionResult.NotYet.class, "could not open file", "rotated.gz");
        assertThat(obstacles(source)).contains("Permission denied", "chown -R postgres " + file);
        eventually().until(() -> diagnose(source).evidence(Fault.Kind.REWIND_OBSTACLE).isPresent());
        UnfinishedCopyTest.own(file);
        assertThat(obstacles(source)).isEmpty();
        rejoins();
    }

    @Test
    void aSocketOnTheSource() throws Exception {
        Path socket = source.data().resolve(".s.PGSQL.5432");
        try (ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            channel.bind(UnixDomainSocketAddress.of(socket));
        }
        UnfinishedCopyTest.own(socket);
        if (PostgresFeature.REWIND_READS_EMPTY_FILES.isIn(source.major())) {
            endsHarmlessly(ActionResult.NotYet.class, ".s.PGSQL.5432");
            assertThat(obstacles(source)).contains("unix_socket_directories");
            Files.delete(socket);
        }
        rejoins();
    }

    @Test
    void directoriesOnTheTarget() throws Exception {
        Path directory = Files.createDirectory(target.data().resolve("scripts"));
        Files.writeString(directory.resolve("backup.sh"), "true");
        Path lost = Files.createDirectory(createTablespace(target).resolve("lost+found"));
        Files.setPosixFilePermissions(lost, PosixFilePermissions.fromString("rwx------"));
        Path link = Files.createSymbolicLink(target.data().resolve("dumps"), directory);
        String reported = obstacles(target);

        endsHarmlessly(ActionResult.NotYet.class, "chown -R postgres " + directory);
        UnfinishedCopyTest.own(directory);
        endsHarmlessly(ActionResult.Failed.class, "lost+found");
        UnfinishedCopyTest.own(lost);
        Files.delete(link);

        assertThat(reported)
                .contains(
                        "chown -R postgres " + directory,
                        "could not open directory",
                        "chown -R postgres " + lost,
                        "dumps\" is a symbolic link");
        rejoins();
    }

    @Test
    void parametersAndMissingWal() throws Exception {
        setFullPageWrites("off");
        endsHarmlessly(ActionResult.Failed.class, "full_page_writes", "must be enabled");
        String reported = obstacles(source);
        setFullPageWrites("on");

        Path segment = target.data().resolve("pg_wal/000000010000000000000002");
        Files.move(segment, base.resolve("segment"));
        endsHarmlessly(ActionResult.Failed.class, segment.getFileName().toString());
        Files.move(base.resolve("segment"), segment);

        target.parameters.put("wal_log_hints", "off");
        target.reopen();
        rejoins();
        assertThat(reported).contains("full_page_writes");
        assertThat(obstacles(target).contains("wal_log_hints"))
                .isEqualTo(target.sql("SHOW data_checksums").equals("off"));
    }

    @Test
    void theSuperuserReplacesARoleThatCannotLogIn() throws Exception {
        new Cluster(source).with(target).apply(target, Map.of());
        // At a login, PostgreSQL checks each of these before the previous one.
        isRejected("ALTER ROLE rewinder SET session_preload_libraries = absent", "absent");
        isRejected("REVOKE CONNECT ON DATABASE postgres FROM PUBLIC", "CONNECT");
        source.sql("ALTER ROLE rewinder CONNECTION LIMIT 0");
        assertThat(obstacles(source)).contains("ALTER ROLE rewinder CONNECTION LIMIT -1");
        isRejected("ALTER ROLE rewinder NOLOGIN", "not permitted to log in");
        isRejected("ALTER ROLE rewinder VALID UNTIL '2000-01-01'", "password authentication");
        rejoins();
    }

    private void isRejected(String statement, String error) throws SQLException {
        source.sql(statement);
        assertThat(LoginRejection.text(target.postgres.rejectedLogins(any -> true)))
                .contains(error);
        assertThat(
                        new LeaderProbe(target.config(), source.member(Role.PRIMARY))
                                .readiness()
                                .login())
                .isEqualTo(target.config().superuser());
    }

    private void setFullPageWrites(String value) throws SQLException {
        source.sql("ALTER SYSTEM SET full_page_writes = " + value);
        source.sql("SELECT pg_reload_conf()");
        eventually().until(() -> source.sql("SHOW full_page_writes").equals(value));
        source.sql("CHECKPOINT");
    }

    private static Path createTablespace(Node node) throws Exception {
        Path location = UnfinishedCopyTest.own(Files.createDirectory(node.home.resolve("space")));
        node.sql("CREATE TABLESPACE space LOCATION '" + location + "'");
        node.sql("CREATE TABLE spaced () TABLESPACE space");
        return location;
    }

    private static String obstacles(Node node) throws Exception {
        return String.join("; ", RewindObstacles.find(new ServerParts(node).installation.get()))
                .replace("'", "");
    }

    private static ServerDiagnostics diagnose(Node node) throws Exception {
        node.observe();
        CompletableFuture<ServerDiagnostics> result = new CompletableFuture<>();
        node.postgres.diagnose(List.of(), result::complete);
        return result.get(Standbys.LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    private void endsHarmlessly(Class<? extends ActionResult> kind, String... error) {
        ActionResult result = target.run(new PostgresAction.Rewind(source.member(Role.PRIMARY)));
        assertThat(result).isInstanceOf(kind);
        assertThat(result.toString()).contains(error);
        assertThat(target.home.resolve("data.rewinding")).doesNotExist();
    }

    private void rejoins() {
        target.mustRun(new PostgresAction.Rewind(source.member(Role.PRIMARY)));
        Standbys.start(target, Optional.of(source));
        eventually().until(() -> target.sql("TABLE kept").equals("1"));
    }
}
