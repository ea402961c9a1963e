package io.matriarch.postgres.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.Standbys;
import io.matriarch.postgres.conf.RestoreCommand;
import io.matriarch.postgres.wal.WalDirectory;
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
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final PostgresAction START =
            new PostgresAction.StartStandby(Optional.empty(), TIMEOUT, "start");

    @TempDir Path base;

    @Test
    void onlyMissingWalChangesTheId() throws Exception {
        try (Node a = new Node(base, "a");
                Node b = new Node(base, "b")) {
            a.bootstrap();
            b.useSlots = false;
            b.reopen();
            b.mustRun(new PostgresAction.Clone(a.member(Role.PRIMARY), true, a.upstream()));
            // The last checkpoint of b stays on the first timeline, in an earlier segment.
            a.sql("SELECT pg_switch_wal()");
            a.mustRun(stop(StopMode.FAST));
            a.mustRun(START);
            a.mustRun(new PostgresAction.Promote(0));
            a.sql("CREATE TABLE t (n int)");
            Lsn confirmed = Lsn.parse(a.sql("SELECT pg_current_wal_flush_lsn()"));
            Standbys.awaitReceived(a, b);
            Lsn checkpoint = Lsn.parse(b.sql("SELECT checkpoint_lsn FROM pg_control_checkpoint()"));
            assertThat(WalDirectory.read(b.data()).endBefore(confirmed, 2, checkpoint))
                    .as("a scan of the second timeline that begins on the first")
                    .isEmpty();
            String id = b.ports().files().memberId();

            b.mustRun(stop(StopMode.IMMEDIATE));
            b.ports().files().expectWal(Optional.of(confirmed));
            b.mustRun(START);
            assertThat(b.ports().files().memberId()).isEqualTo(id);

            b.mustRun(stop(StopMode.IMMEDIATE));
            a.sql("INSERT INTO t VALUES (1)");
            Lsn later = Lsn.parse(a.sql("SELECT pg_current_wal_flush_lsn()"));
            b.ports().files().expectWal(Optional.of(later));
            b.mustRun(new PostgresAction.Restart(TIMEOUT));
            String renewed = b.ports().files().memberId();
            assertThat(renewed).isNotEqualTo(id);
            b.reopen();
            assertThat(b.ports().files().memberId())
                    .as("after a daemon restart")
                    .isEqualTo(renewed);

            // The next daemon makes up for a check that had to wait for the DCS.
            b.mustRun(stop(StopMode.FAST));
            b.ports().files().expectWal(Optional.empty());
            b.mustRun(START);
            assertThat(b.data().resolve(RestoreCommand.PAUSE_FILE)).exists();
            b.reopen();
            b.ports().files().expectWal(Optional.of(later));
            b.mustRun(new PostgresAction.Follow(Optional.of(a.upstream())));
            assertThat(b.ports().files().memberId()).isNotEqualTo(renewed);
            assertThat(b.data().resolve(RestoreCommand.PAUSE_FILE)).doesNotExist();
        }
    }

    private static PostgresAction stop(StopMode mode) {
        return new PostgresAction.Stop(mode, false, Optional.empty(), "stop");
    }
}
