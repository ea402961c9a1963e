package io.matriarch.postgres.replication;

import static io.matriarch.postgres.Standbys.cloneFrom;
import static io.matriarch.postgres.Standbys.eventually;
import static io.matriarch.postgres.Standbys.start;
import static io.matriarch.postgres.Standbys.status;
import static io.matriarch.postgres.Standbys.stop;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Cluster;
import io.matriarch.postgres.LogLines;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.archive.ArchiveMonitor;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.wal.HistoryFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A copy of the cluster has been promoted, and has written its timeline to the same archive. */
@Tag("real")
@Tag("long")
class ForeignTimelineTest {
    /** Refuses to overwrite a file, as backup tools do. */
    private static final String ARCHIVE =
            "test ! -f \"../../it's 100%%/%f\" && cp %p \"../../it's 100%%/%f\"";

    private static final String RESTORE =
            "echo %f >> ../requests; cp \"../../it's 100%%/%f\" '%p' 2>/dev/null # comment";

    @TempDir Path base;
    private final List<Node> nodes = new ArrayList<>();
    private Path archive;
    private Node primary;
    private Cluster cluster;

    @BeforeEach
    void bootstrap() throws Exception {
        primary = node("primary");
        archive = Files.createDirectory(base.resolve("it's 100%"));
        Files.setOwner(archive, Files.getOwner(primary.home));
        primary.mustRun(new PostgresAction.Bootstrap());
        primary.sql("CREATE TABLE t (x text)");
        cluster = new Cluster(primary);
        cluster.publishTimeline();
    }

    @AfterEach
    void stopAll() {
        nodes.forEach(Node::close);
    }

    @Test
    void aRunningStandbyIgnoresItAndLogsThatOnce() throws Exception {
        Node stranger = standby("stranger");
        Node standby = standby("standby");
        standby.mustRun(new PostgresAction.Follow(Optional.empty()));
        commit("before", stranger);
        promote(stranger);
        awaitRescan(standby);

        commitAndArchive("after");

        assertThat(awaitRows(standby, 2)).isEqualTo("after,before");
        try (LogLines log = new LogLines(ArchiveMonitor.class)) {
            for (int probes = 1; probes <= 2; probes++) {
                int expected = probes;
                stop(standby, StopMode.FAST);
                start(standby, Optional.empty());
                eventually()
                        .until(
                                () -> {
                                    cluster.apply(standby, Map.of());
                                    return requests(standby, "00000002.history") == expected;
                                });
                awaitRescan(standby);
            }
            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .startsWith("WARN ignoring timeline 2 in the WAL archive");
        }
    }

    /** pg_rewind fails if a file that it has listed disappears, such as the copy of that check. */
    @Test
    void aRewindEndsTheCheckForOtherTimelinesFirst() throws Exception {
        Node standby = standby("standby");
        standby.recoveryConf =
                Map.of(
                        "restore_command",
                        "case %p in *monitor*) echo $$ > %p; mv %p ../check; sleep 60;; esac; "
                                + RESTORE);
        standby.reopen();
        Path check = standby.home.resolve("check");
        eventually()
                .until(
                        () -> {
                            cluster.apply(standby, Map.of());
                            return Files.exists(check);
                        });
        ServerProcess command =
                ServerProcess.of(Long.parseLong(Files.readString(check).strip())).orElseThrow();
        Node next = standby("next");
        next.mustRun(new PostgresAction.Promote(0));
        next.sql("CHECKPOINT");
        commit("abandoned", standby);

        standby.mustRun(new PostgresAction.Rewind(next.member(Role.PRIMARY)));

        assertThat(command.alive()).isFalse();
    }

    @Test
    void aStandbyStartsAlthoughItForksBeforeTheLastCheckpoint() throws Exception {
        promote(standby("stranger"));
        Node standby = standby("standby");
        stop(standby, StopMode.FAST);

        start(standby, Optional.of(primary));

        commit("after", standby);
    }

    @Test
    void aPromotionSkipsItsNumberAndAllMembersFollow() throws Exception {
        Node stranger = standby("stranger");
        Node next = standby("next");
        Node streaming = standby("streaming");
        Node nostream = standby("nostream");
        nostream.mustRun(new PostgresAction.Follow(Optional.empty()));
        commit("before", stranger, next, streaming);
        promote(stranger);
        String foreign = Files.readString(archive.resolve("00000002.history"));
        // Two promotions within one segment would both archive its .partial file.
        archiveWal(primary);
        commit("between", next, streaming);

        // The former primary still runs, so the promotion interrupts streaming and rescans.
        streaming.mustRun(new PostgresAction.Follow(Optional.of(next.upstream())));
        Node former = primary;
        lead(next);
        former.sql("INSERT INTO t VALUES ('abandoned')");
        stop(former, StopMode.IMMEDIATE);

        assertThat(status(next).timeline()).isEqualTo(3);
        commitAndArchive("after");
        assertThat(next.sql("SELECT failed_count FROM pg_stat_archiver")).isEqualTo("0");
        assertThat(archive.resolve("00000002.history")).hasContent(foreign);
        assertThat(awaitRows(streaming, 3)).isEqualTo("after,before,between");
        awaitRescan(nostream);
        assertThat(HistoryFile.of(nostream.data(), 3)).as("not yet recorded").doesNotExist();
        eventually()
                .untilAsserted(
                        () -> {
                            cluster.apply(nostream, Map.of());
                            assertThat(rows(nostream)).isEqualTo("after,before,between");
                        });
        next.sql("CHECKPOINT");
        former.mustRun(new PostgresAction.Rewind(next.member(Role.PRIMARY)));
        start(former, Optional.of(next));
        assertThat(awaitRows(former, 3)).isEqualTo("after,before,between");
    }

    @Test
    void anOldBackupCrossesOnlyTheClustersOwnTimelines() throws Exception {
        Node backup = standby("backup");
        stop(backup, StopMode.FAST);
        promote(standby("stranger"));
        promoteAgain();
        commit("third");
        promoteAgain();
        Node later = standby("later");
        commit("fourth", later);
        promote(later);
        commitAndArchive("last");
        assertThat(status(primary).timeline()).isEqualTo(4);
        assertThat(status(later).timeline()).isEqualTo(5);

        cluster.apply(backup, Map.of());
        start(backup, Optional.empty());

        assertThat(awaitRows(backup, 3)).isEqualTo("fourth,last,third");
        for (int timeline = 2; timeline <= 4; timeline++) {
            assertThat(HistoryFile.of(backup.data(), timeline))
                    .hasSameBinaryContentAs(HistoryFile.of(primary.data(), timeline));
        }
    }

    /** Backup tools restore an empty pg_wal. */
    @Test
    void aBackupGetsTheHistoryOfItsOwnTimelineWithoutTheDcs() throws Exception {
        promoteAgain();
        Node backup = standby("backup");
        stop(backup, StopMode.FAST);
        Files.delete(HistoryFile.of(backup.data(), 2));

        start(backup, Optional.empty());

        assertThat(HistoryFile.of(backup.data(), 2))
                .hasSameBinaryContentAs(HistoryFile.of(primary.data(), 2));
    }

    /** The backup contains the standby's restore_command, with its prefix. */
    @Test
    void aCustomBootstrapFromTheBackupOfAStandbyCrossesTimelines() throws Exception {
        Node backup = standby("backup");
        stop(backup, StopMode.FAST);
        promoteAgain();
        commitAndArchive("second");
        Node restored = node("restored");
        restored.method =
                Map.of(
                        "command",
                        "cp -a " + backup.data() + " " + restored.data(),
                        "no_params",
                        true,
                        "keep_existing_recovery_conf",
                        true);

        restored.mustRun(new PostgresAction.Bootstrap());

        assertThat(rows(restored)).isEqualTo("second");
    }

    /** The workaround in docs/wal-archive.md. */
    @Test
    void aManualPromotionSkipsTheNumberOfAPlaceholder() throws Exception {
        Node stranger = standby("stranger");
        Node standby = standby("standby");
        commit("before", stranger, standby);
        promote(stranger);

        Path placeholder = HistoryFile.of(standby.data(), 2);
        Files.writeString(placeholder, "# Matriarch skipped this timeline number.\n");
        Files.setOwner(placeholder, Files.getOwner(standby.data()));
        standby.sql("SELECT pg_promote()");

        assertThat(standby.sql("SELECT pg_walfile_name(pg_current_wal_lsn())"))
                .startsWith("00000003");
        assertThat(rows(standby)).isEqualTo("before");
    }

    private Node node(String name) throws IOException {
        Node node = new Node(base, name);
        nodes.add(node);
        node.useSlots = false;
        node.parameters.put("archive_mode", "on");
        node.parameters.put("archive_command", ARCHIVE);
        node.parameters.put("wal_retrieve_retry_interval", "200ms");
        node.recoveryConf = Map.of("restore_command", RESTORE);
        node.reopen();
        return node;
    }

    private Node standby(String name) throws IOException {
        Node standby = node(name);
        cloneFrom(primary, standby);
        eventually().until(() -> status(standby).streaming());
        return standby;
    }

    /** Promotes a server outside the cluster, and archives a row that no member may get. */
    private void promote(Node stranger) throws SQLException {
        stranger.mustRun(new PostgresAction.Promote(0));
        stranger.sql("INSERT INTO t VALUES ('foreign'), ('foreign'), ('foreign')");
        archiveWal(stranger);
    }

    private void lead(Node standby) throws IOException {
        standby.mustRun(new PostgresAction.Promote(0));
        primary = standby;
        cluster.leads(standby);
        cluster.publishTimeline();
    }

    private void promoteAgain() throws Exception {
        stop(primary, StopMode.FAST);
        start(primary, Optional.empty());
        lead(primary);
        archiveWal(primary);
    }

    private void commit(String value, Node... standbys) throws SQLException {
        primary.sql("INSERT INTO t VALUES ('" + value + "')");
        String expected = rows(primary);
        for (Node standby : standbys) {
            eventually().until(() -> expected.equals(rows(standby)));
        }
    }

    private void commitAndArchive(String value) throws SQLException {
        commit(value);
        archiveWal(primary);
    }

    private void archiveWal(Node node) throws SQLException {
        node.sql("SELECT pg_create_restore_point('not empty')");
        String segment = node.sql("SELECT pg_walfile_name(pg_switch_wal())");
        Path done = node.data().resolve("pg_wal/archive_status/" + segment + ".done");
        eventually().until(() -> Files.exists(done));
    }

    /** Recovery looks for new timelines between any two rounds of requests for a segment. */
    private static void awaitRescan(Node standby) throws IOException {
        String segment = "[0-9A-F]{24}";
        long before = requests(standby, segment);
        eventually().until(() -> requests(standby, segment) > before + 4);
    }

    private static long requests(Node standby, String pattern) throws IOException {
        return Files.readAllLines(standby.home.resolve("requests")).stream()
                .filter(name -> name.matches(pattern))
                .count();
    }

    private static String awaitRows(Node standby, int count) throws SQLException {
        eventually()
                .until(() -> standby.sql("SELECT count(*) >= " + count + " FROM t").equals("t"));
        return rows(standby);
    }

    private static String rows(Node node) throws SQLException {
        return node.sql("SELECT string_agg(x, ',' ORDER BY x) FROM t");
    }
}
