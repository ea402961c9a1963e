package io.matriarch.postgres.rewind;

import static io.matriarch.postgres.rewind.Servers.LIMIT;
import static io.matriarch.postgres.rewind.Servers.assertRewinds;
import static io.matriarch.postgres.rewind.Servers.bootstrap;
import static io.matriarch.postgres.rewind.Servers.insert;
import static io.matriarch.postgres.rewind.Servers.node;
import static io.matriarch.postgres.rewind.Servers.promote;
import static io.matriarch.postgres.rewind.Servers.stop;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.matriarch.engine.model.DiscardedCommits;
import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.ServerDiagnostics;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.os.FileTrees;
import io.matriarch.postgres.wal.WalDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Member a was the primary, and b is promoted without its last commits. */
@Tag("real")
@Tag("long")
class DiscardedCommitsTest {
    @TempDir Path base;
    private Node a;
    private Node b;

    @BeforeEach
    void start() throws Exception {
        a = node(base, "a");
        b = node(base, "b");

        bootstrap(a, b);
    }

    @AfterEach
    void close() {
        a.close();
        b.close();
    }

    private static void keepNoWal(Node node) throws SQLException {
        boolean bySize = PostgresFeature.WAL_KEEP_SIZE.isIn(node.major());
        node.sql(
                "ALTER SYSTEM SET %s = 0"
                        .formatted(bySize ? "wal_keep_size" : "wal_keep_segments"));
    }

    private static void commit(Node node, int count) throws SQLException {
        node.sql(
                "DO $$ BEGIN FOR i IN 1.."
                        + count
                        + " LOOP INSERT INTO t VALUES (i); COMMIT; END LOOP; END $$");
    }

    private static List<DiscardedCommits> records(Node node) {
        CompletableFuture<ServerDiagnostics> result = new CompletableFuture<>();
        node.observe();
        node.postgres.diagnose(List.of(), result::complete);
        return result.join().discarded();
    }

    private static DiscardedCommits onlyRecord(Node node) {
        return await().atMost(LIMIT)
                .until(() -> records(node), all -> all.size() == 1 && all.get(0).named())
                .get(0);
    }

    private static void reinitialize(Node node, Node leader) {
        node.mustRun(
                new PostgresAction.Reinitialize(
                        leader.member(Role.PRIMARY), true, leader.upstream(), "reinitialize"));
    }

    private Path root() {
        return a.home.resolve("data.discarded");
    }

    private void failRewind() {
        a.programs = Map.of("pg_rewind", "/bin/false");
        a.reopen();
        assertThat(a.run(new PostgresAction.Rewind(b.member(Role.PRIMARY))))
                .isInstanceOf(ActionResult.Failed.class);
        a.programs = Map.of();
        a.reopen();
    }

    @Test
    void rewindAfterACrashKeepsWalThatPgWaldumpReads() throws Exception {
        promote(b);
        commit(a, 50);
        a.sql("SELECT pg_switch_wal()");
        commit(a, 50);
        stop(a, StopMode.KILL);
        assertRewinds(a, b);
        a.reopen();
        DiscardedCommits commits = onlyRecord(a);
        assertThat(commits.amount()).isEqualTo("100 committed transactions");
        assertThat(commits.tables()).containsExactly("postgres.public.t");
        Process dump =
                new ProcessBuilder(
                                Node.binaries().resolve("pg_waldump").toString(),
                                "--path=" + commits.directory() + "/pg_wal",
                                "--timeline=1",
                                "--start=" + commits.fork())
                        .redirectErrorStream(true)
                        .start();
        assertThat(dump.inputReader().lines().filter(line -> line.contains("desc: COMMIT")))
                .hasSize(100);
    }

    @Test
    void removalAfterAFailedRewindKeepsTheFirstRecord() throws Exception {
        promote(b);
        a.sql("DROP TABLE t; CREATE TABLE mine AS SELECT 1");
        b.sql("CREATE TABLE theirs AS SELECT 1");
        failRewind();
        Instant failed = Instant.now();
        reinitialize(a, b);
        DiscardedCommits commits = onlyRecord(a);
        assertThat(commits.at()).isBefore(failed);
        assertThat(commits.tables())
                .hasSize(3)
                .contains("postgres.public.t", "postgres.pg_catalog.*")
                .anyMatch(name -> name.startsWith("new relation"));
    }

    @Test
    void failedLookupOfTheTablesIsRepeated() throws Exception {
        a.sql("CREATE DATABASE shop");
        try (Connection shop = a.connect("shop");
                Statement statement = shop.createStatement()) {
            statement.execute("CREATE TABLE orders (id int)");
            insert(a, "replicated", b);
            promote(b);
            statement.execute("INSERT INTO orders VALUES (1)");
        }
        b.sql("ALTER DATABASE shop SET session_preload_libraries = 'missing'");
        reinitialize(a, b);
        await().atMost(LIMIT).until(() -> records(a), all -> !all.isEmpty());

        b.sql("ALTER DATABASE shop RESET session_preload_libraries");

        assertThat(onlyRecord(a).tables()).containsExactly("shop.public.orders");
    }

    @Test
    void crashRecoveryDoesNotRecycleArchivedSegments() throws Exception {
        keepNoWal(a);
        promote(b);
        commit(a, 5);
        String segment = a.sql("SELECT pg_walfile_name(pg_switch_wal())");
        commit(a, 2);
        stop(a, StopMode.KILL);
        Files.createFile(a.data().resolve("pg_wal/archive_status/" + segment + ".done"));
        a.mustRun(new PostgresAction.CrashRecovery());
        reinitialize(a, b);
        assertThat(onlyRecord(a).amount()).isEqualTo("7 committed transactions");
    }

    @Test
    void interruptedCopyIsRepeated() throws Exception {
        promote(b);
        commit(a, 3);
        failRewind();
        Path directory =
                Path.of(await().until(() -> records(a), all -> !all.isEmpty()).get(0).directory());
        Files.delete(directory.resolve("record.json"));
        Path segment =
                directory.resolve("pg_wal").resolve(WalDirectory.fileNames(directory).get(0));
        Files.move(segment, segment.resolveSibling("copy.tmp"));
        reinitialize(a, b);
        assertThat(onlyRecord(a).count()).isEqualTo(3);
        assertThat(WalDirectory.fileNames(directory))
                .containsExactly(segment.getFileName().toString());
    }

    @Test
    void loadThatOnlyAnalyzesAfterTheForkIsKept() throws Exception {
        try (Connection load = a.connect("postgres");
                Statement statement = load.createStatement()) {
            statement.execute("BEGIN; INSERT INTO t SELECT generate_series(1, 1000)");
            insert(a, "replicated", b);
            promote(b);
            statement.execute("ANALYZE t; COMMIT");
        }
        assertRewinds(a, b);
        assertThat(root()).exists();
        assertThat(onlyRecord(a).count()).isOne();
        assertThat(onlyRecord(a).keptFiles()).isPositive();
    }

    @Test
    void nothingIsRecordedWithoutACommit() throws Exception {
        reinitialize(b, a);
        promote(b);
        a.sql("BEGIN; INSERT INTO t VALUES (1); ROLLBACK");
        assertRewinds(a, b);
        assertThat(root()).doesNotExist();
        assertThat(b.home.resolve("data.discarded")).doesNotExist();
    }

    @Test
    void recycledWalAndAnUnwritableDirectoryAreReported() throws Exception {
        Files.createFile(root());
        keepNoWal(a);
        a.sql("SELECT pg_reload_conf()");
        promote(b);
        commit(a, 5);
        a.sql("SELECT pg_switch_wal()");
        a.sql("CHECKPOINT");
        commit(a, 2);
        reinitialize(a, b);
        assertThat(String.join("; ", onlyRecord(a).lines()))
                .contains(
                        "at least 2 committed",
                        "already recycled",
                        "public.t",
                        "could not keep the WAL");
        Files.delete(root());
        await().until(() -> Files.exists(Path.of(onlyRecord(a).directory(), "record.json")));
    }

    @Test
    void missingWalGivesAnUnknownCount() throws Exception {
        promote(b);
        stop(a, StopMode.FAST);
        FileTrees.delete(a.data().resolve("pg_wal"));
        reinitialize(a, b);
        assertThat(onlyRecord(a).amount()).startsWith("an unknown number");
    }

    @Test
    void standbyOfAnAbandonedTimelineCountsItsCommits() throws Exception {
        try (Node c = node(base, "c")) {
            c.mustRun(new PostgresAction.Clone(b.member(Role.REPLICA), true, b.upstream()));
            promote(b);
            insert(b, "abandoned", c);
            reinitialize(c, a);
            assertThat(onlyRecord(c).amount()).isEqualTo("1 committed transaction");
            assertThat(onlyRecord(c).timeline()).isEqualTo(2);
        }
    }
}
