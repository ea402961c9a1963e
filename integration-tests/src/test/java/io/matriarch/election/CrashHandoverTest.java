package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.lab.Signals;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.PGConnection;

/** Crashes of the primary of a generated cluster that has a long recovery before it. */
@Tag("real")
class CrashHandoverTest {
    private static final String LOCAL = "synchronous_commit = local";
    private static final String FILL =
            "set " + LOCAL + "; insert into history select generate_series(1, %d)";

    /** Each row takes 64 bytes of WAL, and PostgreSQL replays few of them in a second. */
    private static final int ROWS_PER_MB = (1 << 20) / 64;

    /** Its recovery is still running when the daemon acts on the crash of a backend. */
    private static final String SLOW_HISTORY = FILL.formatted(150 * ROWS_PER_MB);

    /** Megabytes of WAL that take little time to write. */
    private static final String PAD =
            "select count(pg_logical_emit_message(true, 'pad', repeat('x', 1 << 20))) from generate_series(1, %d)";

    private static final int ROUNDS = 10;

    private enum Victim {
        BACKEND,
        POSTMASTER
    }

    @RegisterExtension final TestCluster cluster = new TestCluster();
    private Node leader;

    @Test
    void commitsThatNoStandbyHasSurvive() throws Exception {
        start(true, false);
        writeHistory(PAD.formatted(200));
        withholdWal("withheld", 1);

        crash(Victim.POSTMASTER);

        Node successor = awaitHandover();
        assertThat(successor.rows("withheld")).isEqualTo(TestCluster.ROWS);
        assertThat(successor.logLines("after " + leader.name() + " crashed and handed over"))
                .isNotEmpty();
        assertThat(leader.logLines("no_primary is expected")).isEmpty();
    }

    @Tag("long")
    @ParameterizedTest(name = "synchronous_mode {0}, synchronous_commit {1}")
    @CsvSource({"true, on, false", "true, local, false", "false, on, true"})
    void noCommitIsLostUnderHeavyWrites(boolean synchronous, String commit, boolean archive)
            throws Exception {
        start(synchronous, archive);
        String options = "-c synchronous_commit=" + commit;
        try (Workload workload =
                Workload.start(cluster, cluster.nodes(), options, Duration.ofMillis(2))) {
            for (int round = 0; round < ROUNDS; round++) {
                String label = "round" + round;
                boolean lagging = round % 3 == 2;
                Future<?> bulk = CompletableFuture.completedFuture(null);
                if (lagging) {
                    writeHistory(PAD.formatted(700));
                    withholdWal(label, 48);
                } else {
                    writeHistory(PAD.formatted(400), SLOW_HISTORY);
                    bulk = bulkLoad();
                }
                crash(Victim.values()[round % 2]);
                bulk.get();

                Node successor = awaitHandover();
                workload.awaitCommits(successor);
                workload.assertNoLoss(successor);
                assertThat(successor.rows(label)).isEqualTo(lagging ? TestCluster.ROWS : 0);
                switchOver(successor, synchronous);
            }
            workload.assertNoSplitBrain();
        }
        if (archive) {
            awaitCompleteArchive();
        }
    }

    @Tag("long")
    @Test
    void aShortRecoveryAndASecondCrashKeepTheLeader() throws Exception {
        start(false, false);
        crash(Victim.BACKEND);
        awaitRecoveryInPlace("crash recovery has only");

        writeHistory(SLOW_HISTORY);
        crash(Victim.BACKEND);
        leader = awaitHandover();

        writeHistory(SLOW_HISTORY);
        crash(Victim.BACKEND);
        awaitRecoveryInPlace("less than 5 minutes ago");
    }

    @Tag("long")
    @Test
    void aSlotThatNoStandbyHasKeepsTheLeader() throws Exception {
        start(false, false);
        leader.execute("select pg_create_physical_replication_slot('backup')");
        writeHistory(SLOW_HISTORY);

        crash(Victim.POSTMASTER);

        awaitRecoveryInPlace("lacks the replication slot backup");
        assertThat(leader.column("select slot_name from pg_replication_slots")).contains("backup");
    }

    /** A frozen daemon is, for the other members, the same as a cut link. */
    @Tag("long")
    @ParameterizedTest(name = "{0} at \"{1}\"")
    @CsvSource({
        "kill the leader, handing over to",
        "kill the leader, sending the WAL",
        "kill the leader, releasing the leader key",
        "kill the successor, handing over to",
        "kill the successor, sending the WAL",
        "kill the successor, releasing the leader key",
        "freeze the successor, sending the WAL",
        "freeze the leader, sending the WAL"
    })
    void theClusterHealsAfterAFaultInAnyStep(String fault, String step) throws Exception {
        start(true, false);
        try (Workload workload = Workload.start(cluster)) {
            writeHistory(PAD.formatted(400));
            Node successor = synchronousStandby(leader);
            Node target = fault.endsWith("leader") ? leader : successor;
            long daemon = target.daemon().pid();
            withholdWal("withheld", 20);

            crash(Victim.POSTMASTER);
            Awaitility.await(step)
                    .atMost(Duration.ofMinutes(1))
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> !leader.logLines(step).isEmpty());
            if (fault.startsWith("kill")) {
                target.killDaemon();
                awaitPrimaryAmong(cluster.others(target));
                target.start();
            } else {
                Signals.freeze(daemon);
                try {
                    awaitPrimaryAmong(cluster.others(target));
                } finally {
                    Signals.thaw(daemon);
                }
            }

            Node primary = cluster.awaitHealthy();
            workload.awaitCommits(primary);
            workload.assertNoLoss(primary);
            workload.assertNoSplitBrain();
            if (target == successor) {
                assertThat(primary.rows("withheld")).isEqualTo(TestCluster.ROWS);
            }
        }
    }

    private void start(boolean synchronous, boolean archive) throws Exception {
        cluster.prepareGenerated();
        for (Node node : cluster.nodes()) {
            node.editConfiguration(
                    "synchronous_mode: true",
                    "synchronous_mode: " + synchronous + "\n    ignore_slots: [{name: backup}]");
            String parameters = "max_wal_size: 4GB";
            if (archive) {
                parameters +=
                        """

                        archive_mode: 'on'
                        archive_command: test -f ../archived-%f || { cp %p ../new-$$ && mv ../new-$$ ../archived-%f; }
                        restore_command: cp ../archived-%f %p""";
            }
            node.editConfiguration(
                    "        shared_buffers:", parameters.indent(8) + "        shared_buffers:");
        }
        leader = cluster.startMembers();
        leader.execute("create table history (n int)");
        if (synchronous) {
            synchronousStandby(leader);
        }
    }

    /** Writes WAL after a checkpoint, and waits until the standbys have replayed it. */
    private void writeHistory(String... statements) throws Exception {
        leader.execute("truncate history");
        leader.execute("checkpoint");
        for (String sql : statements) {
            leader.execute(sql);
        }
        String replayed =
                "select count(*) from pg_stat_replication where replay_lsn >= '%s'"
                        .formatted(leader.value("select pg_current_wal_lsn()"));
        cluster.await("the replay of the history", () -> leader.value(replayed).equals("2"));
        for (Node node : cluster.nodes()) {
            node.clearLog();
        }
    }

    /** Commits rows that no standby receives, behind this much other WAL. */
    private void withholdWal(String label, int megabytes) throws Exception {
        for (Node standby : cluster.others(leader)) {
            leader.freezeWalSender(standby);
        }
        leader.execute(FILL.formatted(megabytes * ROWS_PER_MB));
        leader.commitRows(label, LOCAL);
    }

    /** Returns when the load is running. It ends with the crash. */
    private Future<?> bulkLoad() {
        Node primary = leader;
        String sql =
                "do $$ begin loop insert into history select generate_series(1, 1000); end loop; end $$";
        Future<?> load =
                CompletableFuture.runAsync(
                        () ->
                                assertThatThrownBy(() -> primary.execute(sql))
                                        .isInstanceOf(SQLException.class),
                        task -> new Thread(task).start());
        cluster.await(
                "the bulk load",
                () ->
                        !primary.column("select pid from pg_stat_activity where query like 'do %'")
                                .isEmpty());
        return load;
    }

    private void crash(Victim victim) throws Exception {
        if (victim == Victim.POSTMASTER) {
            leader.killPostmaster();
            return;
        }
        try (var connection = leader.connect()) {
            Signals.kill(connection.unwrap(PGConnection.class).getBackendPID());
        }
    }

    /** Waits until the former leader streams from its successor, and returns that. */
    private Node awaitHandover() throws Exception {
        cluster.await(
                "the end of the handover",
                () ->
                        Stream.of(
                                        "handed over to",
                                        "recovering in place",
                                        "cancelled the crash handover")
                                .anyMatch(this::hasLogged));
        assertThat(leader.logLines("recovering in place")).isEmpty();
        assertThat(leader.logLines("cancelled the crash handover")).isEmpty();
        Node successor = awaitPrimaryAmong(cluster.others(leader));
        assertThat(cluster.awaitHealthy()).isSameAs(successor);
        assertThat(leader.logLines("handed over to " + successor.name())).isNotEmpty();
        assertThat(
                        Stream.of("running pg_rewind", "reinitializing due to", "single user")
                                .filter(this::hasLogged))
                .isEmpty();
        return successor;
    }

    private void awaitRecoveryInPlace(String reason) {
        cluster.await("the decision", () -> hasLogged(reason));
        assertThat(cluster.awaitHealthy()).isSameAs(leader);
    }

    private boolean hasLogged(String text) {
        try {
            return !leader.logLines(text).isEmpty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Node awaitPrimaryAmong(List<Node> nodes) {
        cluster.await("a primary", () -> nodes.stream().anyMatch(Node::isPrimary));
        return nodes.stream().filter(Node::isPrimary).findFirst().orElseThrow();
    }

    private Node synchronousStandby(Node primary) throws SQLException {
        cluster.await(
                "a synchronous standby",
                () ->
                        cluster.lab().picture().rows().stream()
                                .anyMatch(row -> row.role().equals("sync_standby")));
        return cluster.node(
                primary.value(
                        "select application_name from pg_stat_replication where sync_state = 'sync'"));
    }

    /** A leader that came from a handover would not hand over again so soon. */
    private void switchOver(Node primary, boolean synchronous) throws Exception {
        leader = synchronous ? synchronousStandby(primary) : cluster.others(primary).get(0);
        cluster.lab()
                .rest()
                .switchover(cluster.lab().member(primary.name()), primary.name(), leader.name());
        awaitPrimaryAmong(List.of(leader));
        assertThat(cluster.awaitHealthy()).isSameAs(leader);
    }

    /** Waits for each segment that a recovery to the end of the newest timeline would read. */
    private void awaitCompleteArchive() throws Exception {
        String last = leader.value("select pg_walfile_name(pg_switch_wal())");
        List<Path> needed =
                RecoveryPath.segments(leader, "000000010000000000000001", last).stream()
                        .map(cluster::archived)
                        .toList();
        Awaitility.await("a complete archive")
                .atMost(Duration.ofMinutes(3))
                .untilAsserted(() -> assertThat(needed).filteredOn(Files::notExists).isEmpty());
    }
}
