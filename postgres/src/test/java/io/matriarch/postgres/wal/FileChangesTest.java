package io.matriarch.postgres.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Lsn;
import io.matriarch.postgres.Node;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real")
@Tag("version-dependent")
class FileChangesTest {
    @TempDir Path base;

    @Test
    void aNewRelationMapCountsOnlyBetweenTheTargetAndTheReplayedPosition() throws Exception {
        try (Node node = new Node(base, "a")) {
            node.bootstrap();
            Lsn start = after(node, "CREATE TABLE t (x int)");
            Lsn before = after(node, "INSERT INTO t VALUES (1)");
            Lsn mapped = after(node, "VACUUM FULL pg_class");
            Lsn end = after(node, "INSERT INTO t VALUES (2)");
            Path data = node.data();

            assertThat(FileChanges.anyAfter(data, 1, start, before, Optional.of(end))).isTrue();
            assertThat(FileChanges.anyAfter(data, 1, start, before, Optional.empty())).isTrue();
            assertThat(FileChanges.anyAfter(data, 1, start, start, Optional.of(before))).isFalse();
            assertThat(FileChanges.anyAfter(data, 1, start, mapped, Optional.of(end))).isFalse();
            assertThat(FileChanges.anyAfter(data, 1, start, mapped, Optional.empty())).isFalse();
        }
    }

    private static Lsn after(Node node, String statement) throws SQLException {
        node.sql(statement);
        node.sql("CHECKPOINT");
        return Lsn.parse(node.sql("SELECT pg_current_wal_flush_lsn()"));
    }
}
