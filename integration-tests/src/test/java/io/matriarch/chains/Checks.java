package io.matriarch.chains;

import io.matriarch.conformance.server.LoopbackPorts;
import io.matriarch.election.Commit;
import io.matriarch.election.CommitHistory;
import io.matriarch.election.CommitWriter;
import io.matriarch.election.Node;
import io.matriarch.election.RecoveryPath;
import io.matriarch.election.Shell;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.lab.MemberWriter;
import io.matriarch.postgres.wal.HistoryFile;
import io.matriarch.upgrade.UpgradeLab;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * What must hold after each chain, when the clients have stopped. Each check returns one line for
 * each violation.
 *
 * @param patience how long the archiver may take to catch up
 */
record Checks(ChainCluster cluster, Node primary, Duration patience) {
    /** Longer than the longest pause between two attempts to archive, which is a minute. */
    static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("chains.patience", 90));

    /** For standbys that have been streaming while the clients wrote. */
    private static final Duration REPLAY = Duration.ofSeconds(15);

    private static final Duration RESTORE = Duration.ofMinutes(5);

    /**
     * Runs every check, so that a failure shows all consequences of a chain.
     *
     * @param acknowledged without the commits whose loss a manual failover has confirmed
     */
    void all(List<Commit> acknowledged) throws Exception {
        List<String> violations = new ArrayList<>();
        List<Node> current = new ArrayList<>(cluster.nodes());
        for (Node node : cluster.lagging(primary, current, REPLAY)) {
            violations.add(node.name() + " does not replay the WAL of " + primary.name());
            current.remove(node);
        }
        // A read on the primary sets hint bits. Their full-page images would repair the standbys.
        Map<String, Map<String, String>> standbys = new TreeMap<>();
        current.remove(primary);
        for (Node node : current) {
            standbys.put(node.name(), tables(cluster.port(node)));
            violations.addAll(corruption(node.name(), cluster.port(node)));
        }
        Map<String, String> expected = tables(cluster.port(primary));
        standbys.forEach((name, actual) -> violations.addAll(differences(expected, name, actual)));
        violations.addAll(corruption(primary.name(), cluster.port(primary)));
        if (cluster.mode.isSynchronous()) {
            violations.addAll(lostCommits(acknowledged));
        }
        violations.addAll(incompleteArchive());
        violations.addAll(disorderedHistories());
        violations.addAll(wrongRestore());
        if (!violations.isEmpty()) {
            throw new AssertionError(String.join("\n", violations));
        }
    }

    private List<String> lostCommits(List<Commit> acknowledged) throws SQLException {
        return new CommitHistory(acknowledged)
                .losses(Set.copyOf(primary.column(CommitWriter.SELECT_IDS)));
    }

    private List<String> differences(
            Map<String, String> expected, String server, Map<String, String> actual) {
        Set<String> names = new TreeSet<>(expected.keySet());
        names.addAll(actual.keySet());
        return names.stream()
                .filter(name -> !expected.getOrDefault(name, "").equals(actual.get(name)))
                .map(
                        name ->
                                "table \"%s\" has %s on %s, but %s on the primary %s"
                                        .formatted(
                                                name,
                                                actual.getOrDefault(name, "no definition"),
                                                server,
                                                expected.getOrDefault(name, "no definition"),
                                                primary.name()))
                .toList();
    }

    /** The number of rows and a checksum for each table, read from the heap. */
    private Map<String, String> tables(int port) throws SQLException {
        String digest =
                "select count(*) || ' rows with checksum ' || to_hex(coalesce(sum(hashtext(t::text)), 0)) from %s t";
        Map<String, String> tables = new TreeMap<>();
        try (Connection connection = connect(port)) {
            for (String table :
                    Node.column(connection, "select relname from pg_stat_user_tables")) {
                tables.put(table, Node.column(connection, digest.formatted(table)).getFirst());
            }
        }
        return tables;
    }

    /** Checks each heap and each index, also those of the catalog. */
    private List<String> corruption(String server, int port) throws Exception {
        UpgradeLab.Command amcheck =
                cluster.run(
                        primary,
                        "pg_amcheck -h 127.0.0.1 -p %d --heapallindexed postgres".formatted(port));
        return amcheck.await() == 0
                ? List.of()
                : List.of(
                        "amcheck failed on "
                                + server
                                + ": "
                                + excerpt(amcheck.output().lines().limit(4).toList()));
    }

    /** Timelines and switchpoints rise in each history file of the members and of the archive. */
    private List<String> disorderedHistories() throws IOException {
        List<Path> files = new ArrayList<>(cluster.repository.historyFiles());
        for (Node node : cluster.nodes()) {
            files.addAll(files(node.dataDirectory().resolve("pg_wal"), ".history"));
        }
        List<String> violations = new ArrayList<>();
        for (Path file : files) {
            List<HistoryLine> lines = HistoryFile.parse(HistoryFile.text(file));
            if (!isInOrder(lines, RecoveryPath.timeline(file.getFileName().toString()))) {
                violations.add(
                        "history file \"%s\" is not in order: %s"
                                .formatted(
                                        cluster.members.lab().directory().relativize(file),
                                        lines.stream()
                                                .map(it -> it.timeline() + " " + it.switchedAt())
                                                .toList()));
            }
        }
        return violations;
    }

    private static boolean isInOrder(List<HistoryLine> lines, int timeline) {
        for (int i = 1; i < lines.size(); i++) {
            HistoryLine before = lines.get(i - 1);
            if (before.timeline() >= lines.get(i).timeline()
                    || before.switchedAt().after(lines.get(i).switchedAt())) {
                return false;
            }
        }
        return lines.stream().allMatch(line -> line.timeline() < timeline);
    }

    /**
     * Switches the segment. The archiver must drain, and the archive must get each file that a
     * recovery of the oldest backup requests. That includes the history file of a skipped number.
     */
    List<String> incompleteArchive() throws Exception {
        primary.value("select pg_logical_emit_message(false, 'chain', '')");
        String last = primary.value("select pg_walfile_name(pg_switch_wal())");
        String first = cluster.repository.firstSegment();
        List<String> needed = new ArrayList<>(RecoveryPath.segments(primary, first, last));
        IntStream.rangeClosed(RecoveryPath.timeline(first) + 1, RecoveryPath.timeline(last))
                .mapToObj(HistoryFile::name)
                .forEach(needed::add);
        return cluster.within(patience, () -> archiveViolations(needed).isEmpty())
                ? List.of()
                : archiveViolations(needed);
    }

    private List<String> archiveViolations(List<String> needed) throws IOException {
        List<String> violations = new ArrayList<>();
        List<String> waiting =
                files(primary.dataDirectory().resolve("pg_wal/archive_status"), ".ready").stream()
                        .map(file -> file.getFileName().toString())
                        .toList();
        if (!waiting.isEmpty()) {
            violations.add(
                    "the archiver of " + primary.name() + " does not drain: " + excerpt(waiting));
        }
        List<String> missing = new ArrayList<>(needed);
        missing.removeAll(cluster.repository.walNames());
        if (!missing.isEmpty()) {
            violations.add("the archive lacks " + excerpt(missing));
        }
        return violations;
    }

    /** Restores the oldest backup without Matriarch, to the end of the newest timeline. */
    List<String> wrongRestore() throws Exception {
        int port = LoopbackPorts.free(1).getFirst();
        Path data = cluster.members.lab().directory().resolve("restored");
        UpgradeLab.Command server =
                cluster.run(
                        primary,
                        """
                        pgbackrest --stanza=demo --pg1-path=%1$s --no-delta --archive-mode=off restore
                        exec postgres -D %1$s -p %2$d -c cluster_name=restored -c fsync=off
                        """
                                .formatted(data, port),
                        "restored.log");
        try {
            String ready = "database system is ready to accept connections";
            cluster.within(
                    RESTORE, () -> !server.process().isAlive() || server.output().contains(ready));
            if (!server.output().contains(ready)) {
                List<String> log = server.output().lines().toList();
                return List.of(
                        "the oldest backup does not recover: "
                                + excerpt(log.subList(Math.max(0, log.size() - 6), log.size())));
            }
            List<String> violations =
                    new ArrayList<>(
                            differences(
                                    tables(cluster.port(primary)),
                                    "the restored server",
                                    tables(port)));
            violations.addAll(corruption("the restored server", port));
            return violations;
        } finally {
            server.process().destroy();
            server.await();
            Shell.remove(data);
        }
    }

    private Connection connect(int port) throws SQLException {
        return MemberWriter.connectPatiently(port, cluster.members.lab().password());
    }

    private static List<Path> files(Path directory, String suffix) throws IOException {
        return Repository.list(directory).stream()
                .filter(file -> file.toString().endsWith(suffix))
                .toList();
    }

    private static String excerpt(List<String> items) {
        int shown = Math.min(items.size(), 6);
        return String.join(", ", items.subList(0, shown))
                + (shown < items.size() ? " and " + (items.size() - shown) + " more" : "");
    }
}
