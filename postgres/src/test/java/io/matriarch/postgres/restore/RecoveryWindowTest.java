package io.matriarch.postgres.restore;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.config.RestoreConfig;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.port.BackupState.Listing;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.StopMode;
import io.matriarch.engine.port.WalCoverage;
import io.matriarch.engine.port.WalCoverage.RecoveryWindow;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.Standbys;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.server.ProgramRunner;
import io.matriarch.postgres.server.ServerParts;
import io.matriarch.postgres.wal.WalDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The recovery windows come from the WAL that two pgBackRest repositories have. */
@Tag("real")
@Tag("long")
class RecoveryWindowTest {
    /** {@code @} is the test's directory. */
    private static final String CONFIG =
            """
            [global]
            repo1-path=@/repo1
            repo1-cipher-type=aes-256-cbc
            repo1-cipher-pass=secret
            repo1-bundle=y
            repo2-path=@/repo2
            lock-path=@/lock
            log-level-file=off
            start-fast=y
            compress-type=lz4
            """;

    private static final String TOOL = "pgbackrest --config=@/pgbackrest.conf";
    private static final String ON_SERVER = TOOL + " --stanza=demo --pg1-path=$PWD ";

    /** The files "refused" and "skipped" have patterns of the names that are not archived. */
    private static final String ARCHIVE_COMMAND =
            "! echo %f | grep -qsf @/refused && { echo %f | grep -qsf @/skipped || "
                    + ON_SERVER
                    + "archive-push %p; }";

    @TempDir Path base;
    private final List<Node> nodes = new ArrayList<>();
    private Node primary;
    private long nanos;
    private BackupCatalog catalog = new BackupCatalog(new WalCoverageCheck(() -> nanos));

    @BeforeEach
    void takeTheFirstBackup() throws Exception {
        primary = node("first");
        Files.writeString(base.resolve("pgbackrest.conf"), expand(CONFIG));
        Files.writeString(
                base.resolve("tool"), expand("echo \"$*\" >>@/calls; " + TOOL) + " \"$@\"");
        primary.mustRun(new PostgresAction.Bootstrap());
        pgBackRest("stanza-create");
        primary.sql("CREATE TABLE t (x int)");
        pgBackRest("--repo=1 backup");
    }

    @AfterEach
    void stopAll() {
        nodes.forEach(Node::close);
    }

    @Test
    void skippedSegmentsEndTheWindowUntilALaterBackupBeginsAnother() throws Exception {
        Lsn end = endOf(archived(commit()));
        assertThat(wal().windows()).extracting(RecoveryWindow::to).containsExactly(end);
        assertThat(wal().gap()).isEmpty();

        shell("echo . >@/skipped");
        String skipped = "WAL segments %s to %s".formatted(commit(), archived(commit()));
        assertThat(wal().gap()).contains(skipped);
        shell("rm @/skipped");
        archived(commit());
        assertThat(wal().gap()).contains(skipped);
        assertThat(wal().windows()).extracting(RecoveryWindow::to).containsExactly(end);

        pgBackRest("--repo=1 --type=diff backup");
        Lsn later = endOf(archived(commit()));
        assertThat(wal().gap()).isEmpty();
        assertThat(wal().windows()).extracting(RecoveryWindow::to).containsExactly(end, later);
        assertThat(list().restorableFrom()).contains(list().window().orElseThrow().newest());
    }

    @Test
    void aSegmentIsMissingOnlyWhileNoRepositoryHasAllOfIt() throws Exception {
        String segment = archived(commit());
        Lsn end = endOf(archived(commit()));
        shell("rm @/repo1/archive/demo/*/*/" + segment + "-*");
        assertThat(wal().gap()).isEmpty();

        String file = shell("ls @/repo2/archive/demo/*/*/" + segment + "-*").strip();
        shell("mv %s %1$s.pgbackrest.tmp".formatted(file));
        shell("cp %s.* %s".formatted(file, file.replace(segment, segment + ".partial")));
        assertThat(wal().gap()).contains("WAL segment " + segment);
        shell("touch " + file);
        assertThat(wal().gap()).isPresent();

        shell("mv %s.pgbackrest.tmp %1$s".formatted(file));
        assertThat(wal().gap()).isEmpty();
        assertThat(wal().windows()).extracting(RecoveryWindow::to).containsExactly(end);
    }

    @Test
    void segmentsThatWaitForTheArchiverAreNoGap() throws Exception {
        Lsn end = endOf(archived(commit()));
        shell("echo . >@/refused");
        commit();
        pgBackRest("archive-push pg_wal/" + commit());
        assertThat(wal().gap()).isEmpty();
        assertThat(wal().windows()).extracting(RecoveryWindow::to).containsExactly(end);
    }

    @Test
    void expiredWalBetweenOldBackupsIsNoGap() throws Exception {
        archived(commit());
        pgBackRest(
                "--repo=1 --type=full --repo1-retention-full=2 --repo1-retention-archive=1 backup");
        shell("rm -r @/repo2/archive/demo/*/0*");
        assertThat(wal().gap()).isEmpty();
        assertThat(wal().windows()).hasSize(2);

        shell("rm -r @/repo1/archive/demo/*-1");
        assertThat(wal().windows()).isEmpty();
        assertThat(wal().gap()).isPresent();
        assertThat(list().restorableFrom()).isEmpty();
    }

    @Test
    void aNewPrimaryGetsTimeForTheSegmentsOfItsPredecessor() throws Exception {
        Node standby = node("second");
        Standbys.cloneFrom(primary, standby);
        Lsn before = endOf(archived(commit()));
        shell("echo . >@/skipped");
        String first = commit();
        String second = archived(commit());
        shell("rm @/skipped");
        failOver(standby);
        Lsn end = endOf(archived(commit()));

        assertThat(wal().gap()).isEmpty();
        assertThat(wal().windows()).extracting(RecoveryWindow::to).containsExactly(before);
        nanos += WalCoverageCheck.INHERITED_FILE_LIMIT.toNanos();
        assertThat(wal().gap()).contains("WAL segments %s to %s".formatted(first, second));
        pgBackRest("archive-push pg_wal/" + first);
        assertThat(wal().gap()).isEmpty();

        shell("mv pg_wal/%s @".formatted(second));
        assertThat(wal().gap()).contains("WAL segment " + second);
        pgBackRest("archive-push @/" + second);
        assertThat(wal().gap()).isEmpty();
        assertThat(wal().windows()).extracting(RecoveryWindow::to).containsExactly(end);

        shell("rm @/repo?/archive/demo/*/00000002.history");
        assertThat(wal().windows()).extracting(RecoveryWindow::to).containsExactly(endOf(second));
        nanos += WalCoverageCheck.INHERITED_FILE_LIMIT.toNanos();
        assertThat(wal().gap()).contains("the timeline history file 00000002.history");
    }

    /** With segments of 1 GB, four files fill a directory. */
    @Test
    void aLargeArchiveIsReadOnceAndThenInTurns() throws Exception {
        ArchivedWal.Branch branch =
                new ArchivedWal.Branch(new WalDirectory.Timeline(1, List.of()), 1L << 30);
        PgBackRestArchive archive = new PgBackRestArchive(branch);
        PgBackRest tool = tool();
        List<Backup> backups = List.of(tool.summarize(tool.labels().orElseThrow().getFirst()));
        long start = archive.list(tool, backups).backups().getFirst().first();
        long end = (start / 4 + 24) * 4;
        StringBuilder script = new StringBuilder("cd @/repo2/archive/demo/*-1");
        for (long segment = start / 4 * 4; segment < end; segment++) {
            String name = branch.segments().name(segment);
            script.append(
                    "; mkdir -p %s; echo >%1$s/%s-%s"
                            .formatted(name.substring(0, 16), name, "a".repeat(40)));
        }
        shell(script.toString());
        ArchivedWal.Primary server = new ArchivedWal.Primary(end, Set.of(), Set.of());
        assertThat(archive.list(tool, backups).wal().gapFrom(start, server)).isEmpty();

        shell(
                ": >@/calls; rm @/repo2/archive/demo/*/*/"
                        + branch.segments().name(start + 9)
                        + "-*");
        archive.list(tool, backups);
        assertThat(Files.readAllLines(base.resolve("calls"))).hasSize(2 + 4);
        for (int turn = 0; turn < 4; turn++) {
            archive.list(tool, backups);
        }
        assertThat(archive.list(tool, backups).wal().gapFrom(start, server))
                .map(ArchivedWal.Gap::first)
                .contains(branch.segments().name(start + 9));
    }

    /** The former primary goes on, and archives segments with the same numbers. */
    private void failOver(Node standby) throws Exception {
        primary.sql("INSERT INTO t VALUES (0)");
        Standbys.awaitReceived(primary, standby);
        standby.mustRun(new PostgresAction.Promote(1));
        commit();
        archived(commit());
        Standbys.stop(primary, StopMode.IMMEDIATE);
        primary = standby;
        catalog = new BackupCatalog(new WalCoverageCheck(() -> nanos));
    }

    private Node node(String name) throws IOException {
        Node node = new Node(base, name);
        nodes.add(node);
        node.useSlots = false;
        node.initdbOptions = List.of("--auth=trust", "--no-sync", "--wal-segsize=1");
        node.parameters.put("archive_mode", "on");
        node.parameters.put("archive_command", expand(ARCHIVE_COMMAND));
        node.reopen();
        return node;
    }

    /** Returns the segment with the commit. */
    private String commit() throws Exception {
        primary.sql("INSERT INTO t VALUES (1)");
        return primary.sql("SELECT pg_walfile_name(pg_switch_wal())");
    }

    private String archived(String segment) {
        Path done = WalDirectory.status(WalDirectory.path(primary.data()).resolve(segment), "done");
        eventually().until(() -> Files.exists(done));
        return segment;
    }

    private Lsn endOf(String segment) throws IOException {
        WalDirectory directory = WalDirectory.read(primary.data());
        return new Lsn(directory.startOf(segment) + directory.segmentSize());
    }

    private WalCoverage.Listed wal() throws Exception {
        return (WalCoverage.Listed) list().wal();
    }

    private Listing list() throws Exception {
        PostgresStatus status = Standbys.status(primary);
        return catalog.list(
                tool(),
                backup -> Optional.empty(),
                Set.of(),
                new WalCoverageCheck.Server(
                        primary.data(),
                        WalDirectory.timeline(primary.data(), status.timeline()),
                        status.position()));
    }

    private PgBackRest tool() {
        RestoreConfig config =
                new RestoreConfig(
                        RestoreConfig.Tool.PGBACKREST,
                        String.join(" ", Node.PREFIX) + expand(" sh @/tool"),
                        Optional.of("demo"),
                        List.of(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty());
        ProgramRunner programs =
                ProgramRunner.ofRestore(
                        ServerParts.of("leader", base.resolve("unused"), Map.of()).installation,
                        base.toString(),
                        new Cancellation());
        return new PgBackRest(config, "demo", programs);
    }

    private void pgBackRest(String arguments) throws Exception {
        String connection =
                arguments.startsWith("archive-push")
                        ? ""
                        : "--pg1-socket-path=%s --pg1-user=postgres --pg1-port=%d "
                                .formatted(primary.home, primary.port);
        shell(ON_SERVER + connection + arguments);
    }

    /** Runs as PostgreSQL's user in the primary's data directory, and must succeed. */
    private String shell(String script) throws Exception {
        List<String> words = new ArrayList<>(Node.PREFIX);
        words.addAll(List.of("sh", "-c", expand(script)));
        Process process =
                new ProcessBuilder(words)
                        .directory(primary.data().toFile())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s:%n%s", script, output).isZero();
        return output;
    }

    private String expand(String text) {
        return text.replace("@", base.toString());
    }
}
