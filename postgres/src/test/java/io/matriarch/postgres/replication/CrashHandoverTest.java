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
class CrashHandoverTest {
    private static final int SEGMENT = 1 << 20;
    private static final int PAGE = 8192;

    @TempDir Path base;
    private ArchiveLab lab;
    private Node former;

    @AfterEach
    void stop() {
        lab.close();
    }

    /**
     * @param torn the size of the incomplete record after the end, in kB
     * @param early the former primary starts before the successor is promoted
     */
    @ParameterizedTest
    @CsvSource({
        "0, false, false",
        "40, true, true",
        "2500, false, false",
        "2500, false, true",
        "2500, true, false",
        "2500, true, true"
    })
    void itStreamsWithoutARewindAndTheArchiveHasNoGap(int torn, boolean early, boolean restores)
            throws Exception {
        start(restores);
        Node successor = lab.standby("successor", former);
        lab.refuse("^00000001");
        ArchiveLab.commit(former, "unarchived", successor);
        Path unmarked = wal(ArchiveLab.commit(former, "unmarked", successor));
        Standbys.stop(successor, StopMode.FAST);
        former.sql("INSERT INTO t VALUES ('last')");
        crash(torn * 1024);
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

        successor.sql("INSERT INTO t VALUES ('new')");
        String rows = "unarchived,unmarked,last,new";
        eventually()
                .untilAsserted(
                        () ->
                                assertThat(ArchiveLab.rows(former))
                                        .as(former.serverLog())
                                        .isEqualTo(rows));
        assertThat(former.sql("SELECT status FROM pg_stat_wal_receiver")).isEqualTo("streaming");
        eventually().until(() -> Files.notExists(wal(WalDirectory.UNARCHIVED)));
        assertThat(base.resolve("archive").resolve(unmarked.getFileName())).exists();
        assertThat(lab.recover(successor)).isEqualTo(rows);
    }

    @Test
    void aReinitializationArchivesTheWalOfAFormerPrimaryFirst() throws Exception {
        start(false);
        Node successor = lab.standby("successor", former);
        lab.refuse("^00000001");
        String segment = ArchiveLab.commit(former, "unarchived", successor);
        crash(0);
        successor.mustRun(new PostgresAction.Promote(0));
        lab.acceptAll();

        former.mustRun(
                new PostgresAction.Reinitialize(
                        successor.member(Role.PRIMARY),
                        true,
                        successor.upstream(),
                        "reinitializing"));

        assertThat(base.resolve("archive").resolve(segment)).exists();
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

    /** Kills the primary as if it had not written the last pages of a record of this size. */
    private void crash(int torn) throws Exception {
        String emit = "SELECT pg_logical_emit_message(true, '', repeat('x', %d))";
        long end = torn > 0 ? Lsn.parse(former.sql(emit.formatted(torn))).bytes() : 0;
        Standbys.stop(former, StopMode.KILL);
        if (torn > 0) {
            zeroFrom(wal(WalDirectory.segmentName(1, end, SEGMENT)), (end / PAGE - 1) * PAGE);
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
