package io.matriarch.postgres.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.Standbys;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member keeps its ID exactly as long as its disk has the WAL that it has confirmed. */
@Tag("real")
@Tag("version-dependent")
class ConfirmedWalCheckTest {
    @TempDir Path base;

    @Test
    void onlyMissingWalChangesTheId() throws Exception {
        try (Node a = new Node(base, "a");
                Node b = new Node(base, "b")) {
            a.mustRun(new PostgresAction.Bootstrap());
            b.useSlots = false;
            b.reopen();
            b.mustRun(new PostgresAction.Clone(a.member(Role.PRIMARY), true, a.upstream()));
            // The last checkpoint of b stays on the first timeline, in an earlier segment.
            a.sql("SELECT pg_switch_wal()");
            a.mustRun(stop(StopMode.FAST));
            a.mustRun(start(Lsn.ZERO));
            a.mustRun(new PostgresAction.Promote(0));
            a.sql("CREATE TABLE t (n int)");
            Lsn confirmed = Lsn.parse(a.sql("SELECT pg_current_wal_flush_lsn()"));
            Standbys.awaitReceived(a, b);
            String id = b.postgres.memberId();

            b.mustRun(stop(StopMode.IMMEDIATE));
            b.mustRun(start(confirmed));
            assertThat(b.postgres.memberId()).isEqualTo(id);

            b.mustRun(stop(StopMode.IMMEDIATE));
            a.sql("INSERT INTO t VALUES (1)");
            b.mustRun(start(Lsn.parse(a.sql("SELECT pg_current_wal_flush_lsn()"))));
            String renewed = b.postgres.memberId();
            assertThat(renewed).isNotEqualTo(id);
            b.reopen();
            assertThat(b.postgres.memberId())
                    .as("after a restart of the daemon")
                    .isEqualTo(renewed);
        }
    }

    private static PostgresAction start(Lsn confirmed) {
        return new PostgresAction.StartStandby(
                Optional.empty(), Duration.ofSeconds(60), Optional.of(confirmed), "start");
    }

    private static PostgresAction stop(StopMode mode) {
        return new PostgresAction.Stop(mode, false, Optional.empty(), "stop");
    }
}
