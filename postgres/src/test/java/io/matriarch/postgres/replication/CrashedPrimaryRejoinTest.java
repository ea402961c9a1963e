package io.matriarch.postgres.replication;

import static io.matriarch.postgres.Standbys.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Cluster;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.Standbys;
import io.matriarch.postgres.wal.HistoryFile;
import io.matriarch.postgres.wal.WalDirectory;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A crashed primary follows a successor that was promoted at the end of its WAL. */
@Tag("real")
@Tag("long")
class CrashedPrimaryRejoinTest {
    private static final int SEGMENT = 1 << 20;
    private static final int PAGE = 8192;

    /** Where the last record breaks off: in its first segment, or in or before a later one. */
    enum Tear {
        NONE,
        PAGE,
        LATER_PAGE,
        LATER_SEGMENT
    }

    @TempDir Path base;
    private ArchiveLab lab;
    private Node former;

    @AfterEach
    void stop() {
        lab.close();
    }

    /**
     * @param early the former primary starts before the successor is promoted
     */
    @ParameterizedTest
    @CsvSource({
        "NONE, false, false",
        "PAGE, true, true",
        "LATER_PAGE, false, true",
        "LATER_SEGMENT, false, false",
        "LATER_SEGMENT, false, true",
        "LATER_SEGMENT, true, false",
        "LATER_SEGMENT, true, true"
    })
    void itStreamsWithoutARewindAndTheArchiveHasNoGap(Tear tear, boolean early, boolean restores)
            throws Exception {
        start(restores);
        Node successor = lab.standby("successor", former);
        lab.refuse("^00000001");
        ArchiveLab.commit(former, "unarchived", successor);
        Path unmarked = wal(ArchiveLab.commit(former, "unmarked", successor));
        Standbys.stop(successor, StopMode.FAST);
        former.sql("INSERT INTO t VALUES ('last')");
        crash(tear);
        Files.delete(WalDirectory.status(unmarked, "ready"));
        Lsn end =
                ((ActionResult.EndOfWal) former.run(new PostgresAction.StopAtEndOfWal()))
                        .end()
                        .end();
        copyLastSegment(end, successor);
        lab.acceptAll();
        Standbys.start(successor, Optional.empty());
        if (early) {
            Standbys.start(former, Optional.empty());
        }
        successor.mustRun(new PostgresAction.Promote(0));
        assertThat(HistoryFile.read(successor.data(), 2, "").get(0).switchedAt()).isEqualTo(end);
        if (early) {
            former.mustRun(new PostgresAction.Follow(Optional.of(successor.upstream())));
        }

        assertThat(former.run(new PostgresAction.CheckDivergence(successor.member(Role.PRIMARY))))
                .isEqualTo(new ActionResult.Divergence(false));
        Standbys.start(former, Optional.of(successor));

        eventually().until(() -> Standbys.status(former).timeline() == 2);
        successor.sql("INSERT INTO t VALUES ('new')");
        String rows = "unarchived,unmarked,last,new";
        eventually()
                .untilAsserted(
                        () ->
                                assertThat(ArchiveLab.rows(former))
                                        .as(former.serverLog())
                                        .isEqualTo(rows));
        assertThat(former.sql("SELECT status FROM pg_stat_wal_receiver")).isEqualTo("streaming");
        lab.await(() -> Files.exists(lab.archived(unmarked.getFileName().toString())));
        lab.await(() -> Files.notExists(former.home.resolve("data.unarchived")));
        assertThat(lab.recover(successor)).isEqualTo(rows);
    }

    @Test
    void aReinitializationKeepsTheUnarchivedWalOfAFormerPrimary() throws Exception {
        start(false);
        Node successor = lab.standby("successor", former);
        lab.refuse("^00000001");
        String segment = ArchiveLab.commit(former, "unarchived", successor);
        crash(Tear.NONE);
        successor.mustRun(new PostgresAction.Promote(0));
        lab.acceptAll();

        former.mustRun(
                new PostgresAction.Reinitialize(
                        successor.member(Role.PRIMARY),
                        true,
                        successor.upstream(),
                        "reinitializing"));

        Standbys.stop(successor, StopMode.IMMEDIATE);
        lab.await(() -> Files.notExists(former.home.resolve("data.unarchived")));
        assertThat(lab.archived(segment)).exists();
    }

    private void start(boolean restores) throws Exception {
        lab =
                new ArchiveLab(
                        base,
                        ArchiveLab.Tool.PLAIN,
                        node -> node.recoveryConf = restores ? node.recoveryConf : Map.of());
        lab.start();
        former = lab.first;
        new Cluster(former).apply(former, Map.of("crash_handover", true));
    }

    /** Kills the primary as if it had not written the rest of a record. */
    private void crash(Tear tear) throws Exception {
        String emit = "SELECT pg_logical_emit_message(true, '', repeat('x', %d))";
        int size = tear == Tear.PAGE ? 5 * PAGE : 5 * SEGMENT / 2;
        long end = tear == Tear.NONE ? 0 : Lsn.parse(former.sql(emit.formatted(size))).bytes();
        Standbys.stop(former, StopMode.KILL);
        if (tear != Tear.NONE) {
            long from = tear == Tear.LATER_SEGMENT ? end - end % SEGMENT : end - end % PAGE - PAGE;
            zeroFrom(wal(WalDirectory.segmentName(1, end, SEGMENT)), from);
        }
    }

    /** Takes the place of the transfer between the daemons. */
    private void copyLastSegment(Lsn end, Node successor) throws Exception {
        String name = WalDirectory.segmentName(1, end.bytes(), SEGMENT);
        Path copy = successor.data().resolve("pg_wal").resolve(name);
        lab.shell("cp %s %s".formatted(wal(name), copy));
        zeroFrom(copy, end.bytes());
    }

    private static void zeroFrom(Path segment, long position) throws Exception {
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            file.write(
                    ByteBuffer.allocate((int) (SEGMENT - position % SEGMENT)), position % SEGMENT);
        }
    }

    private Path wal(String name) {
        return WalDirectory.path(former.data()).resolve(name);
    }
}
