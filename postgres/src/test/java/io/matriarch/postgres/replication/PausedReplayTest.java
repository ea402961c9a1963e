package io.matriarch.postgres.replication;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.server.ServerParts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A standby whose replay stands still is promoted all the same, with all that it has. */
@Tag("real")
@Tag("version-dependent")
class PausedReplayTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir Path base;

    @Test
    void whoeverPausedItTheReplayGoesOn() throws Exception {
        try (Node a = new Node(base, "a");
                Node b = new Node(base, "b")) {
            a.bootstrap();
            b.useSlots = false;
            b.postgres.close();
            b.open();
            b.mustRun(new PostgresAction.Clone(a.member(Role.PRIMARY), true, a.upstream()));
            b.sql("SELECT pg_wal_replay_pause()");
            eventually().until(() -> b.sql("SELECT pg_is_wal_replay_paused()").equals("t"));
            a.sql("CREATE TABLE t AS SELECT 1");
            String end = a.sql("SELECT pg_current_wal_lsn()");
            eventually()
                    .until(
                            () -> b.sql("SELECT pg_last_wal_receive_lsn() >= '" + end + "'"),
                            "t"::equals);
            resumesByItself(b);
            b.mustRun(new PostgresAction.Promote(0));
            assertThat(b.sql("SELECT count(*) FROM t")).isEqualTo("1");
        }
    }

    /** What an old server needs, which does not end a pause for a promotion. */
    private static void resumesByItself(Node node) throws Exception {
        ServerParts parts = new ServerParts(node);
        new PausedReplay(parts.installation).resume();
        assertThat(node.sql("SELECT pg_is_wal_replay_paused()")).isEqualTo("f");
        node.sql("SELECT pg_wal_replay_pause()");
    }

    @Test
    @Tag("long")
    void aServerThatIsTooSmallForItsWalIsStartedLarger() throws Exception {
        try (Node a = new Node(base, "a");
                Node b = new Node(base, "b")) {
            a.bootstrap();
            b.useSlots = false;
            b.postgres.close();
            b.open();
            b.mustRun(new PostgresAction.Clone(a.member(Role.PRIMARY), true, a.upstream()));
            a.parameters.put("max_connections", "150");
            a.postgres.close();
            a.open();
            a.mustRun(new PostgresAction.Restart(LIMIT));
            eventually().until(b::standsStill);
            ActionResult result = b.run(new PostgresAction.Promote(0));
            assertThat(result).isInstanceOf(ActionResult.Failed.class);
            b.mustRun(new PostgresAction.StartStandby(Optional.empty(), LIMIT, "starting"));
            b.mustRun(new PostgresAction.Promote(0));
        }
    }
}
