package io.matriarch.chains;

import static io.matriarch.restore.LabBackupTool.PGBACKREST;

import io.matriarch.election.Node;
import io.matriarch.election.Plans;
import io.matriarch.election.Shell;
import io.matriarch.election.TestCluster;
import io.matriarch.lab.Lab;
import io.matriarch.lab.LabException;
import io.matriarch.lab.LabPlan;
import io.matriarch.restore.LabBackupTool;
import io.matriarch.upgrade.UpgradeLab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Three members on etcd with crash handover, pgBackRest and a backup. Use it from one thread that
 * outlives it, because the kernel ends the servers with the thread that has started them.
 */
final class ChainCluster {
    /**
     * Each row of {@code pages} fills a page, and each commit updates the row that the clock
     * selects. So a page changes only every 100 s, and no later full-page image repairs a page that
     * a rewind has missed.
     */
    private static final String SCHEMA =
            """
            create extension amcheck;
            create table pages (id int primary key, version int, padding text)
                with (fillfactor = 10, autovacuum_enabled = off);
            insert into pages select i, 0, repeat('x', 500) from generate_series(0, 999) i;
            create table filler (n int) with (autovacuum_enabled = off);
            create function update_page() returns trigger language plpgsql as $$
                declare page int := (extract(epoch from clock_timestamp()) * 10)::bigint % 1000;
                begin
                    update pages set version = version + 1 where id = page;
                    return null;
                end $$;
            create trigger update_page after insert on commits execute function update_page();
            """;

    /** With this {@code max_wal_size}, a backlog causes a checkpoint, as on a busy database. */
    private static final String PARAMETERS =
            """
            shared_buffers: 64MB
            max_wal_size: 256MB
            archive_mode: 'on'
            archive_timeout: 60s
            archive_command: %s
            """
                    .formatted(PGBACKREST.archiveCommand);

    private static final String API_USER = "admin";
    private static final String API_PASSWORD = "secret";

    final TestCluster members;
    final Mode mode;
    final ReplicationLinks links;
    final Repository repository;

    private final Lab lab;
    private final Set<Node> lost = new HashSet<>();
    private Optional<Path> release = Optional.empty();

    /** Starts a healthy cluster, and takes its first backup. */
    ChainCluster(TestCluster members, Mode mode, Software software) throws Exception {
        this.members = members;
        this.mode = mode;
        links = members.closeAfterStop(new ReplicationLinks());
        members.prepare(plan(mode));
        lab = members.lab();
        repository = new Repository(lab.directory());
        if (software.release().isPresent()) {
            // The user of the members may not be able to read the original.
            release = Optional.of(lab.directory().resolve("old-release"));
            Shell.copy(software.release().get(), release.get());
        }
        for (Node node : members.nodes()) {
            setUp(node);
        }
        startStoppedMembers();
        Node primary = members.createTable();
        primary.execute(SCHEMA);
        primary.execute("vacuum freeze");
        backUp(primary);
    }

    /** The archive is set up as by the section {@code backup} of a generated cluster. */
    private static LabPlan plan(Mode mode) {
        LabPlan plan = Plans.withDynamic(mode.plan(), "crash_handover: true");
        plan = Plans.replace(plan, "        shared_buffers: 32MB\n", PARAMETERS.indent(8));
        plan = Plans.replace(plan, "directories: ''", "directories: '@DIRECTORY@'");
        plan =
                Plans.replace(
                        plan,
                        "  pgpass:",
                        "  archive_stall_timeout: 2\n  recovery_conf: {restore_command: '%s'}\n  pgpass:"
                                .formatted(PGBACKREST.restoreCommand));
        return Plans.replace(
                plan,
                "\nrestapi:\n",
                """

                restore: {tool: pgbackrest}
                restapi:
                  authentication: {username: %s, password: %s}
                """
                        .formatted(API_USER, API_PASSWORD));
    }

    private void setUp(Node node) throws Exception {
        Files.setOwner(Files.createDirectory(home(node)), Files.getOwner(lab.directory()));
        Files.writeString(
                LabBackupTool.configurePgBackRest(home(node), node.dataDirectory(), port(node)),
                """
                [global:archive-push]
                archive-async=y
                spool-path=%1$s
                lock-path=%1$s
                """
                        .formatted(spool(node)),
                StandardOpenOption.APPEND);
        node.logIn(API_USER, API_PASSWORD);
        lab.house(node.name(), List.of("env", pgBackRest(node)));
        links.connect(node, lab, home(node));
    }

    private Path home(Node node) {
        return lab.directory().resolve(node.name() + "-home");
    }

    private Path spool(Node node) {
        return home(node).resolve("spool");
    }

    private String pgBackRest(Node node) {
        return "PGBACKREST_CONFIG=" + home(node).resolve("pgbackrest.conf");
    }

    int port(Node node) throws LabException {
        return lab.member(node.name()).postgresPort();
    }

    /** The members whose hosts are not lost. */
    List<Node> nodes() {
        return members.nodes().stream().filter(node -> !lost.contains(node)).toList();
    }

    List<Node> running() {
        return nodes().stream().filter(ChainCluster::runs).toList();
    }

    static boolean runs(Node node) {
        return node.daemon() != null && node.daemon().isAlive();
    }

    void startStoppedMembers() throws LabException {
        for (Node node : nodes()) {
            if (runs(node)) {
                continue;
            }
            if (release.isPresent()) {
                node.start(release.get());
            } else {
                node.start();
            }
        }
    }

    /** Replaces the daemons of an earlier release. No PostgreSQL restarts. */
    void upgrade() throws Exception {
        members.upgradeDaemons(members.awaitHealthy());
        release = Optional.empty();
    }

    /**
     * Unlike {@link Node#kill}, this works while PostgreSQL starts or is rewound, and also ends the
     * background process of pgBackRest.
     */
    void cutPower(Node node) throws IOException, InterruptedException {
        List<ProcessHandle> left = new ArrayList<>(node.daemon().descendants().toList());
        left.addAll(processes(node));
        node.daemon().destroyForcibly();
        do {
            left.forEach(ProcessHandle::destroyForcibly);
            left = processes(node);
        } while (!left.isEmpty());
        node.daemon().waitFor();
        // A generated cluster has its spool directory in memory.
        Shell.remove(spool(node));
    }

    void loseHost(Node node) throws IOException, InterruptedException {
        cutPower(node);
        lost.add(node);
    }

    /** Those that run in the member's data directory, or have one of its files as an argument. */
    private static List<ProcessHandle> processes(Node node) {
        String data = node.dataDirectory().toString();
        return ProcessHandle.allProcesses()
                .filter(
                        process ->
                                process.info().commandLine().orElse("").contains(data)
                                        || runsIn(process, node.dataDirectory()))
                .toList();
    }

    private static boolean runsIn(ProcessHandle process, Path directory) {
        try {
            return Files.isSameFile(Path.of("/proc/" + process.pid() + "/cwd"), directory);
        } catch (IOException e) {
            return false; // The process has ended, or belongs to another user.
        }
    }

    /** Takes a full backup, and expires the older one with its WAL. */
    void backUp(Node primary) throws Exception {
        run(primary, PGBACKREST.backup).succeed();
    }

    /** Starts a script with the configuration of this member and the programs of PostgreSQL. */
    UpgradeLab.Command run(Node node, String script) throws LabException, IOException {
        return run(node, script, "command.log");
    }

    /** The same with a log of its own, which replaces an older one. */
    UpgradeLab.Command run(Node node, String script, String log) throws LabException, IOException {
        Path output = lab.directory().resolve(log);
        Files.deleteIfExists(output);
        List<String> command =
                List.of(
                        "env",
                        pgBackRest(node),
                        "PATH=" + lab.binaries().postgres() + ":" + System.getenv("PATH"),
                        "PGUSER=postgres",
                        "PGPASSWORD=" + lab.password(),
                        "sh",
                        "-ec",
                        script);
        return new UpgradeLab.Command(lab.startBeside(command, log), output);
    }

    /** How many crash handovers the members have logged. */
    int handovers() throws IOException {
        return logLines(" crashed and handed over");
    }

    int rewinds() throws IOException {
        return logLines("pg_rewind exit code=0");
    }

    private int logLines(String part) throws IOException {
        int lines = 0;
        for (Node node : members.nodes()) {
            lines += node.logLines(part).size();
        }
        return lines;
    }

    /** Waits for a condition, and returns false if the time is up. */
    boolean within(Duration limit, Callable<Boolean> condition) {
        try {
            members.awaitWithin(limit, "a condition", condition);
            return true;
        } catch (ConditionTimeoutException e) {
            return false;
        }
    }

    /** The standbys among these that do not replay the primary's present WAL in time. */
    List<Node> lagging(Node primary, List<Node> nodes, Duration limit) {
        List<Node> lagging = new ArrayList<>(nodes);
        lagging.remove(primary);
        List<String> position = new ArrayList<>();
        within(
                limit,
                () -> {
                    if (position.isEmpty()) {
                        position.add(primary.value("select pg_current_wal_flush_lsn()"));
                    }
                    List<String> done =
                            primary.column(
                                    "select application_name from pg_stat_replication where replay_lsn >= '%s'"
                                            .formatted(position.getFirst()));
                    lagging.removeIf(node -> done.contains(node.name()));
                    return lagging.isEmpty();
                });
        return List.copyOf(lagging);
    }
}
