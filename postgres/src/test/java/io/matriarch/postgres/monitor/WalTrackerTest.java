package io.matriarch.postgres.monitor;

import static io.matriarch.postgres.Standbys.LIMIT;
import static io.matriarch.postgres.Standbys.awaitReceived;
import static io.matriarch.postgres.Standbys.cloneFrom;
import static io.matriarch.postgres.Standbys.delayReplay;
import static io.matriarch.postgres.Standbys.eventually;
import static io.matriarch.postgres.Standbys.start;
import static io.matriarch.postgres.Standbys.status;
import static io.matriarch.postgres.Standbys.stop;
import static io.matriarch.postgres.Standbys.wal;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.WalPosition;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.server.ServerParts;
import io.matriarch.postgres.wal.HistoryFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member reports all WAL that it has on disk, whether or not it has replayed it. */
@Tag("real")
@Tag("version-dependent")
class WalTrackerTest {
    @TempDir Path base;

    @Test
    void aRestartedStandbyReportsItsBacklog() throws Exception {
        try (Node a = new Node(base, "a");
                Node b = new Node(base, "b")) {
            a.bootstrap();
            delayReplay(b);
            cloneFrom(a, b);
            a.sql("CREATE TABLE t (n int)");
            a.sql("SELECT pg_switch_wal()");
            a.sql("INSERT INTO t SELECT generate_series(1, 50000)");
            PostgresStatus primary = status(a);
            assertThat(primary.wal()).contains(new WalPosition(Branch.FIRST, primary.position()));
            stop(a, StopMode.FAST);
            WalPosition flushed = status(b).wal().orElseThrow();
            assertThat(flushed.end()).isGreaterThan(primary.position());

            stop(b, StopMode.IMMEDIATE);
            start(b, Optional.of(a));
            assertThat(status(b).wal()).as("while the scan runs").isEmpty();
            eventually().until(() -> b.events.contains("the end of WAL is known"));
            assertThat(b.sql("SELECT pg_last_wal_receive_lsn()")).isNull();
            assertThat(status(b).wal()).contains(flushed);
            assertThat(status(b).lastPosition()).isEqualTo(flushed.end());
        }
    }

    @Test
    @Tag("long")
    void walOfALaterTimelineCountsBeforeItIsReplayed() throws Exception {
        try (Node a = new Node(base, "a");
                Node b = new Node(base, "b")) {
            a.bootstrap();
            delayReplay(b);
            cloneFrom(a, b);
            a.sql("CREATE TABLE t (n int)");
            awaitReceived(a, b);
            stop(a, StopMode.FAST);
            WalPosition beforeSwitch = wal(b);
            start(a, Optional.empty());
            assertThat(status(a).wal()).as("without a backlog").contains(beforeSwitch);
            a.mustRun(new PostgresAction.Promote(0));
            a.sql("INSERT INTO t VALUES (1)");
            Branch second = wal(a).branch();
            assertThat(second)
                    .isEqualTo(
                            new Branch(2, List.of(new Branch.Switchpoint(1, beforeSwitch.end()))));
            stop(a, StopMode.FAST);
            start(a, Optional.empty());

            copyToStoppedStandby(a, b, "00000002.history");
            assertThat(wal(b)).as("with only the history file").isEqualTo(beforeSwitch);
            copyToStoppedStandby(a, b, "00000002");
            assertThat(status(b).timeline()).isEqualTo(1);
            assertThat(wal(b)).isEqualTo(wal(a));
            assertThat(afterTheWalReceiverEnded(b, wal(a).end())).contains(wal(a));

            stop(a, StopMode.FAST);
            a.mustRun(new PostgresAction.StartPrimary(LIMIT));
            Files.delete(HistoryFile.of(a.data(), 2));
            assertThat(wal(a).branch()).isEqualTo(new Branch(2, List.of()));
        }
    }

    /**
     * A real standby shows this status only until it replays the first record of the new timeline:
     * a received position, no WAL receiver, and the timeline of the replayed WAL.
     */
    private static Optional<WalPosition> afterTheWalReceiverEnded(Node node, Lsn received) {

        ServerParts parts = new ServerParts(node);
        PostgresStatus status = status(node);
        assertThat(status.received()).isEqualTo(received);
        assertThat(status.latestEnd()).isEqualTo(Lsn.ZERO);
        return new WalTracker(parts.installation, parts.memberFiles, Runnable::run, () -> {})
                .complete(
                        status.withWal(new WalPosition(Branch.FIRST, Lsn.ZERO)), node.postmaster())
                .wal();
    }

    private static void copyToStoppedStandby(Node from, Node to, String prefix) throws Exception {
        stop(to, StopMode.FAST);
        try (Stream<Path> files = Files.list(from.data().resolve("pg_wal"))) {
            for (Path file : files.toList()) {
                if (file.getFileName().toString().startsWith(prefix)) {
                    Files.copy(
                            file,
                            to.data().resolve("pg_wal").resolve(file.getFileName()),
                            StandardCopyOption.COPY_ATTRIBUTES,
                            StandardCopyOption.REPLACE_EXISTING);
                }
            }
        }
        start(to, Optional.empty());
    }
}
