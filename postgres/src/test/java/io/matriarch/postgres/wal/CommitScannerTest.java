package io.matriarch.postgres.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.model.Lsn;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.sql.Addresses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads the WAL of a running server. */
@Tag("real")
@Tag("version-dependent")
class CommitScannerTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir static Path base;
    private static Node node;
    private Lsn from;

    @BeforeAll
    static void start() throws Exception {
        node = new Node(base, "a");
        node.parameters.putAll(
                Map.of(
                        "autovacuum",
                        "off",
                        "max_prepared_transactions",
                        "2",
                        "wal_compression",
                        "on",
                        "wal_level",
                        "logical"));
        node.reopen();
        node.bootstrap();
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
    }

    @BeforeEach
    void createTables() throws SQLException {
        node.sql(
                "DROP TABLE IF EXISTS a, b, c; CREATE TABLE a (x text); CREATE TABLE b (x text);"
                        + " CREATE TABLE c (x text); INSERT INTO a VALUES ('old')");
        node.sql("CHECKPOINT"); // The next change of table a has a compressed page image.
        begin();
    }

    private void begin() throws SQLException {
        from = Lsn.parse(node.sql("SELECT pg_current_wal_insert_lsn()"));
    }

    private CommitSummary scan() throws IOException {
        return CommitScanner.scan(node.data(), 1, from, LIMIT, new Cancellation());
    }

    private static List<String> tables(CommitSummary summary) throws SQLException {
        PostgresConfig config = node.config();
        return TableNames.of(
                Addresses.local(config, config.superuser()),
                summary.relations(),
                summary.created());
    }

    @Test
    void countsCommitsAndLeavesOutRollbacks() throws Exception {
        Instant before = Instant.now();
        node.sql("BEGIN; INSERT INTO c VALUES (1); ROLLBACK");
        node.sql("UPDATE a SET x = 'new'");
        node.sql(
                "BEGIN; SAVEPOINT s; INSERT INTO c VALUES (1); ROLLBACK TO s;"
                        + " INSERT INTO b VALUES (1); COMMIT");
        node.sql(
                "INSERT INTO b SELECT string_agg(md5(i::text), '') FROM generate_series(1, 999) i");
        CommitSummary summary = scan();
        assertThat(summary.count()).isEqualTo(3);
        assertThat(summary.incomplete()).isEmpty();
        assertThat(
                        List.of(
                                before,
                                summary.first().orElseThrow(),
                                summary.last().orElseThrow(),
                                Instant.now()))
                .isSorted()
                .doesNotHaveDuplicates();
        assertThat(tables(summary)).containsExactly("postgres.public.b", "postgres.public.a");
    }

    @Test
    void preparedTransactionCountsWhenItCommits() throws Exception {
        node.sql("BEGIN; DELETE FROM a; DROP TABLE c; PREPARE TRANSACTION 'p'");
        assertThat(scan().count()).isZero();
        node.sql("COMMIT PREPARED 'p'");
        assertThat(scan().count()).isOne();
        assertThat(tables(scan())).contains("postgres.public.a", "postgres.pg_catalog.*");
    }

    @Test
    void ownProbesAreNotCounted() throws Exception {
        node.sql("SELECT pg_logical_emit_message(true, 'matriarch', '')");
        assertThat(scan().count()).isZero();
        node.sql("SELECT pg_logical_emit_message(true, 'outbox', '')");
        assertThat(scan().count()).isOne();
    }

    @Test
    void commitLongerThanTheBufferIsCounted() throws Exception {
        node.sql(
                "DO $$ BEGIN FOR i IN 1..70000 LOOP BEGIN INSERT INTO a VALUES (i);"
                        + " EXCEPTION WHEN OTHERS THEN RAISE; END; END LOOP; END $$");
        assertThat(scan().count()).isOne();
        assertThat(tables(scan())).containsExactly("postgres.public.a");
    }

    @Test
    void missingSegmentAndTimeLimitAreReported() throws Exception {
        String segment = node.sql("SELECT pg_walfile_name('" + from + "')");
        node.sql("SELECT pg_logical_emit_message(false, 'filler', repeat('x', 16 << 20))");
        node.sql("INSERT INTO b VALUES (1)");
        node.sql("INSERT INTO b VALUES (2)");
        assertThat(
                        CommitScanner.scan(node.data(), 1, from, Duration.ZERO, new Cancellation())
                                .incomplete())
                .contains("there was not enough time to read all WAL");
        Files.delete(node.data().resolve("pg_wal").resolve(segment));
        assertThat(scan().count()).isEqualTo(2);
        assertThat(scan().incomplete().orElseThrow()).contains("from " + from, "recycled");
    }
}
