package io.matriarch.postgres.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.engine.port.PostgresAction;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.Standbys;
import io.matriarch.postgres.sql.Sql;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The standby's settings let readers block WAL replay for ever. */
@Tag("real")
@Tag("version-dependent")
class ReplayBlockersTest {
    private static final String SNAPSHOT = "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1";

    @TempDir Path base;

    @Test
    void aPromotionEndsOnlyTheReadersThatBlockIt() throws Exception {
        try (Node a = new Node(base, "a");
                Node b = new Node(base, "b")) {
            a.bootstrap();
            a.sql("CREATE DATABASE other");
            for (String table : List.of("locked", "vacuumed", "pinned", "unchanged")) {
                a.sql(
                        "CREATE TABLE "
                                + table
                                + " WITH (autovacuum_enabled = off) AS SELECT generate_series(1, 100) i");
            }
            a.sql("DELETE FROM pinned WHERE i > 50");
            b.parameters.put("max_standby_streaming_delay", "-1");
            b.parameters.put("max_standby_archive_delay", "-1");
            Standbys.cloneFrom(a, b);
            try (Connection elsewhere = open(b, "other", SNAPSHOT);
                    Connection harmless =
                            open(b, "postgres", "BEGIN; LOCK unchanged IN ACCESS SHARE MODE");
                    Connection pin =
                            open(
                                    b,
                                    "postgres",
                                    "BEGIN; DECLARE c CURSOR FOR SELECT * FROM pinned; FETCH c");
                    Connection lock =
                            open(b, "postgres", "BEGIN; LOCK locked IN ACCESS SHARE MODE");
                    Connection snapshot = open(b, "postgres", SNAPSHOT)) {
                a.sql("VACUUM pinned");
                a.sql("TRUNCATE locked");
                a.sql("DELETE FROM vacuumed");
                a.sql("VACUUM vacuumed");
                a.sql("INSERT INTO locked VALUES (1)");
                Standbys.awaitReceived(a, b);

                b.mustRun(new PostgresAction.Promote(0));

                assertThat(b.sql("SELECT count(*) FROM locked")).isEqualTo("1");
                for (Connection ended : List.of(pin, lock, snapshot)) {
                    assertThatThrownBy(() -> Sql.column(ended, "SELECT 1"))
                            .isInstanceOf(SQLException.class);
                }
                for (Connection kept : List.of(elsewhere, harmless)) {
                    assertThat(Sql.column(kept, "SELECT 1")).containsExactly("1");
                }
            }
        }
    }

    private static Connection open(Node node, String database, String sql) throws SQLException {
        Connection connection = node.connect(database);
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
        return connection;
    }
}
