package io.matriarch.postgres.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.restore.RestoredEnd;
import io.matriarch.postgres.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The restored data ends where the member's WAL ended before each test. */
@Tag("real")
class MemberCommitsTest {
    @TempDir static Path base;
    private static Node node;
    private static String systemId;
    private Lsn end;

    @BeforeAll
    static void start() throws Exception {
        node = new Node(base, "a");
        node.parameters.put("autovacuum", "off");
        node.reopen();
        node.bootstrap();
        node.sql("CREATE TABLE t (i int)");
        systemId = node.sql("SELECT system_identifier FROM pg_control_system()");
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
    }

    @BeforeEach
    void endTheRestoredData() throws SQLException {
        end = Lsn.parse(node.sql("SELECT pg_current_wal_insert_lsn()"));
    }

    private Optional<String> missing(Path data, String system) throws IOException {
        return new MemberCommits(data)
                .missingFrom(new RestoredEnd(system, 1, List.of(), end, false, false));
    }

    @Test
    void countsCommitsButNotTheDaemonsOwnWrites() throws Exception {
        node.sql("SELECT pg_logical_emit_message(true, 'matriarch', 'restore')");
        node.sql("CHECKPOINT");
        assertThat(missing(node.data(), systemId)).isEmpty();

        node.sql("INSERT INTO t VALUES (1)");
        assertThat(missing(node.data(), systemId)).get().asString().startsWith("1 transaction at");
        assertThat(missing(node.data(), "1")).as("of another database system").isEmpty();
    }

    @Test
    void needsOnlyTheWalAndDoesNotTakeRecycledWalForNone(@TempDir Path copy) throws Exception {
        node.sql("INSERT INTO t VALUES (1)");
        node.sql("SELECT pg_switch_wal()");
        node.sql("CHECKPOINT");
        assertThat(missing(copy, systemId)).as("without data").isEmpty();

        String last = node.sql("SELECT pg_walfile_name(pg_current_wal_lsn())");
        Files.copy(
                node.data().resolve("pg_wal/" + last),
                Files.createDirectory(copy.resolve("pg_wal")).resolve(last));

        assertThat(missing(copy, systemId)).get().asString().contains("already recycled");
    }
}
