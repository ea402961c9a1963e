package io.matriarch.postgres.replication;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.ArchiveProgress;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.port.ArchiveGap;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.ServerDiagnostics;
import io.matriarch.postgres.Cluster;
import io.matriarch.postgres.LogLines;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.Standbys;
import io.matriarch.postgres.archive.ArchiveOutbox;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Real servers that share a WAL archive, which a test can make unwritable. */
final class ArchiveLab implements AutoCloseable {
    /** The commands of a backup tool. {@code @} is the lab's directory. */
    enum Tool {
        PLAIN("test ! -f @/archive/%f && cp %p @/archive/%f", "cp @/archive/%f %p"),
        OVERWRITING("cp %p @/archive/%f", "cp @/archive/%f %p"),
        PGBACKREST(PGBACKREST_CALL + " archive-push %p", PGBACKREST_CALL + " archive-get %f %p"),
        PGBACKREST_ASYNC(
                PGBACKREST_CALL + " --archive-async --spool-path=$PWD/.. archive-push %p",
                PGBACKREST_CALL + " archive-get %f %p"),
        // The second command takes the place of Barman's cron job.
        BARMAN(
                "cp %p @/%f && mv @/%f @/archive/demo/incoming && flock @/cron "
                        + BARMAN_CALL
                        + " archive-wal demo",
                BARMAN_CALL + " get-wal demo %f > %p");

        private final String push;
        private final String get;

        Tool(String push, String get) {
            this.push = push;
            this.get = get;
        }
    }

    private static final String PGBACKREST_CALL =
            "pgbackrest --no-config --stanza=demo --repo1-path=@/archive --pg1-path=$PWD --lock-path=$PWD/../lock --log-level-file=off";
    static final String BARMAN_CALL = "barman -c @/barman.conf";
    private static final String BARMAN_CONF =
            """
            [barman]
            barman_user = %s
            barman_home = @/archive
            log_file = @/barman.log
            [demo]
            conninfo = host=127.0.0.1 port=%d user=postgres
            streaming_conninfo = host=127.0.0.1 port=%2$d user=postgres
            backup_method = postgres
            immediate_checkpoint = true
            archiver = on
            path_prefix = %s
            """;

    static final int SEGMENT = 1 << 20;

    final Node first;
    final Cluster cluster;

    /** The dynamic configuration. */
    Map<String, Object> settings = Map.of();

    private final LogLines log = new LogLines(ArchiveOutbox.class);
    private final Path base;
    private final Tool tool;
    private final Consumer<Node> setUp;
    private final List<Node> nodes = new ArrayList<>();

    ArchiveLab(Path base, Tool tool, Consumer<Node> setUp) throws IOException {
        this.base = base;
        this.tool = tool;
        this.setUp = setUp;
        this.first = node("first");
        this.cluster = new Cluster(first);
    }

    /** Starts the first primary, and takes a base backup without WAL. */
    void start() throws Exception {
        first.mustRun(new PostgresAction.Bootstrap());
        shell("mkdir -p @/archive");
        if (tool == Tool.BARMAN) {
            shell("mkdir -p @/archive/demo/incoming");
            Files.writeString(
                    base.resolve("barman.conf"),
                    expand(
                            BARMAN_CONF.formatted(
                                    Files.getOwner(first.home), first.port, Node.binaries())));
        } else if (tool.get.startsWith("pgbackrest")) {
            pgBackRest(first, "stanza-create");
        }
        first.sql("CREATE TABLE t (x text, n serial)");
        backUp(first, "backup");
    }

    void pgBackRest(Node primary, String arguments) throws Exception {
        shell(
                "cd %s && %s --pg1-socket-path=%s --pg1-user=postgres --pg1-port=%d %s"
                        .formatted(
                                primary.data(),
                                PGBACKREST_CALL,
                                primary.home,
                                primary.port,
                                arguments));
    }

    void backUp(Node primary, String directory) throws Exception {
        shell(
                "%s/pg_basebackup -h 127.0.0.1 -p %d -U postgres -c fast -N -X none -D @/%s"
                        .formatted(Node.binaries(), primary.port, directory));
    }

    Node node(String name) throws IOException {
        Node node = new Node(base, name);
        nodes.add(node);
        node.useSlots = false;
        node.initdbOptions = List.of("--auth=trust", "--no-sync", "--wal-segsize=1");
        node.parameters.put("archive_mode", "on");
        node.parameters.put(
                "archive_command", expand("! echo %f | grep -qsf @/refused && " + tool.push));
        node.recoveryConf = Map.of("restore_command", expand(tool.get));
        setUp.accept(node);
        node.reopen();
        return node;
    }

    Node standby(String name, Node primary) throws IOException {
        Node standby = node(name);
        Standbys.cloneFrom(primary, standby);
        eventually().until(() -> Standbys.status(standby).streaming());
        return standby;
    }

    /** Makes archive_command fail for the files whose names match. */
    void refuse(String pattern) throws IOException {
        Files.writeString(base.resolve("refused"), pattern + "\n");
    }

    void acceptAll() throws IOException {
        Files.delete(base.resolve("refused"));
    }

    /** Commits a row, and returns the name of the segment that was switched after it. */
    static String commit(Node primary, String value, Node... standbys) throws SQLException {
        primary.sql("INSERT INTO t VALUES ('" + value + "')");
        String segment = primary.sql("SELECT pg_walfile_name(pg_switch_wal())");
        primary.sql("COMMENT ON TABLE t IS '" + value + "'");
        for (Node standby : standbys) {
            eventually()
                    .until(
                            () ->
                                    value.equals(
                                            standby.sql("SELECT obj_description('t'::regclass)")));
        }
        return segment;
    }

    static void awaitArchived(Node node, String name) {
        eventually()
                .until(
                        () ->
                                Files.exists(
                                        node.data()
                                                .resolve(
                                                        "pg_wal/archive_status/"
                                                                + name
                                                                + ".done")));
    }

    /** What the daemons do in an HA loop cycle. The primary on the newest timeline leads. */
    void cycle() {
        Map<Node, LocalState> running = new LinkedHashMap<>();
        nodes.forEach(node -> running.put(node, node.observe()));
        running.values().removeIf(state -> state.status().isEmpty());
        running.entrySet().stream()
                .filter(it -> it.getValue().takesWrites())
                .max(Comparator.comparing(it -> it.getValue().status().orElseThrow().timeline()))
                .ifPresentOrElse(
                        it -> cluster.publishArchive(it.getKey(), it.getValue()),
                        cluster::losesLeader);
        running.keySet().forEach(node -> cluster.apply(node, settings));
    }

    /** Runs cycles until the condition holds. */
    void await(Callable<Boolean> condition) {
        eventually()
                .until(
                        () -> {
                            cycle();
                            return condition.call();
                        });
    }

    /** Waits until the leader publishes that the archive has all completed segments. */
    void awaitComplete(Node leader) {
        await(
                () ->
                        cluster.archive()
                                .filter(it -> it.gap().isEmpty())
                                .filter(
                                        it ->
                                                it.position().branch().timeline()
                                                        == Standbys.status(leader).timeline())
                                .filter(
                                        it ->
                                                Standbys.status(leader)
                                                                .position()
                                                                .minus(it.position().end())
                                                        < SEGMENT)
                                .isPresent());
    }

    /** Waits until these members have their slots at the published position, or later. */
    void awaitSlots(Node... members) {
        for (Node member : members) {
            await(
                    () ->
                            slot(member)
                                    .filter(
                                            at ->
                                                    cluster.archive()
                                                            .filter(
                                                                    it ->
                                                                            !it.position()
                                                                                    .end()
                                                                                    .after(at))
                                                            .isPresent())
                                    .isPresent());
        }
    }

    static Optional<Lsn> slot(Node node) {
        return Optional.ofNullable(Standbys.status(node).slots().get(ArchiveProgress.SLOT));
    }

    /** Waits until a new primary has checked the history files too. */
    void awaitChecked(Node leader, int timeline) {
        awaitLogged("checked the WAL archive up to the start of timeline " + timeline);
        awaitComplete(leader);
    }

    void awaitLogged(String text) {
        await(() -> log.lines().toString().contains(text));
    }

    /** Lets each of these standbys remove the WAL that it does not keep on purpose. */
    static void removeOldWal(Node primary, Node... standbys) throws SQLException {
        primary.sql("CHECKPOINT");
        String replayed =
                "SELECT pg_last_wal_replay_lsn() >= '%s'"
                        .formatted(Standbys.status(primary).position());
        for (Node standby : standbys) {
            eventually().until(() -> "t".equals(standby.sql(replayed)));
            standby.sql("CHECKPOINT");
        }
    }

    Path archived(String name) {
        return base.resolve("archive").resolve(name);
    }

    static Optional<ArchiveGap> gap(Node node) {
        CompletableFuture<ServerDiagnostics> diagnostics = new CompletableFuture<>();
        node.postgres.diagnose(List.of(), diagnostics::complete);
        return diagnostics.join().archiveGap();
    }

    ArchiveGap awaitGap(Node leader, ArchiveGap.Cause cause) {
        await(() -> gap(leader).filter(it -> it.cause() == cause).isPresent());
        return gap(leader).orElseThrow();
    }

    static String rows(Node node) throws SQLException {
        return node.sql("SELECT string_agg(x, ',' ORDER BY n) FROM t");
    }

    /** Recovers the first backup to the primary's present state, and returns its rows. */
    String recover(Node primary) throws Exception {
        primary.sql("SELECT pg_create_restore_point('target')");
        awaitArchived(primary, commit(primary, "after the target"));
        Node restored = node("restored");
        restored.parameters.put("archive_mode", "off");
        restored.method =
                Map.of(
                        "command",
                        expand("cp -aT @/backup " + restored.data()),
                        "no_params",
                        true,
                        "recovery_conf",
                        Map.of(
                                "restore_command",
                                expand(tool.get),
                                "recovery_target_name",
                                "target"));
        restored.reopen();
        restored.mustRun(new PostgresAction.Bootstrap());
        return rows(restored);
    }

    /** Runs as PostgreSQL's user in the first data directory, and must succeed. */
    String shell(String script) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(Node.PREFIX);
        words.addAll(List.of("sh", "-c", expand(script)));
        Process process =
                new ProcessBuilder(words)
                        .directory(first.data().toFile())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s:%n%s", script, output).isZero();
        return output;
    }

    private String expand(String text) {
        return text.replace("@", base.toString());
    }

    @Override
    public void close() {
        nodes.forEach(Node::close);
        log.close();
    }
}
