package io.matriarch.postgres.monitor;

import static io.matriarch.postgres.Standbys.cloneFrom;
import static io.matriarch.postgres.Standbys.eventually;
import static io.matriarch.postgres.Standbys.status;
import static io.matriarch.postgres.Standbys.stop;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.wal.HistoryFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The timeline that a standby reports for an election, after it has lost its WAL receiver. */
@Tag("real")
@Tag("version-dependent")
class StandbyTimelineTest {
    @TempDir Path base;

    @Test
    void isTheTimelineThatTheStandbyReplays() throws Exception {
        try (Node a = new Node(base, "a");
                Node b = new Node(base, "b");
                Node c = new Node(base, "c")) {
            c.parameters.put("log_replication_commands", "on");
            a.bootstrap();
            cloneFrom(a, b);
            cloneFrom(a, c);
            eventually().until(() -> status(b).streaming() && status(c).streaming());

            stop(a, StopMode.FAST);
            assertThat(timelineWithoutReceiver(c)).isEqualTo(1);
            assertThat(c.serverLog()).as("pg_control is enough").doesNotContain("IDENTIFY_SYSTEM");

            b.mustRun(new PostgresAction.Promote(1));
            c.mustRun(new PostgresAction.Follow(Optional.of(b.upstream())));
            b.sql("CREATE TABLE t AS SELECT 1 AS n");
            eventually().until(() -> "1".equals(c.sql("SELECT n FROM t")));
            stop(b, StopMode.IMMEDIATE);
            assertThat(c.sql("SELECT timeline_id FROM pg_control_checkpoint()")).isEqualTo("1");
            assertThat(timelineWithoutReceiver(c)).isEqualTo(2);
            assertThat(c.serverLog()).contains("IDENTIFY_SYSTEM");

            // Timeline 3 forked before this standby's position, so the standby cannot follow it.
            Files.writeString(HistoryFile.of(c.data(), 3), "1\t0/1000000\tno recovery target\n");
            c.reopen();
            assertThat(timelineWithoutReceiver(c)).isEqualTo(2);
        }
    }

    private static int timelineWithoutReceiver(Node standby) {
        eventually()
                .until(() -> "0".equals(standby.sql("SELECT count(*) FROM pg_stat_wal_receiver")));
        return status(standby).timeline();
    }
}
