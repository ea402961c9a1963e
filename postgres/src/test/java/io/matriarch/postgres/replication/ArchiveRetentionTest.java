package io.matriarch.postgres.replication;

import static io.matriarch.postgres.Standbys.eventually;
import static io.matriarch.postgres.Standbys.start;
import static io.matriarch.postgres.Standbys.stop;
import static io.matriarch.postgres.replication.ArchiveLab.awaitArchived;
import static io.matriarch.postgres.replication.ArchiveLab.commit;
import static io.matriarch.postgres.replication.ArchiveLab.removeOldWal;
import static io.matriarch.postgres.replication.ArchiveLab.slot;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.ArchiveGap;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.LogLines;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.Standbys;
import io.matriarch.postgres.archive.ArchiveOutbox;
import io.matriarch.postgres.replication.ArchiveLab.Tool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The members keep the WAL that the archive lacks, although {@code wal_keep_size} is zero. */
@Tag("real")
@Tag("long")
class ArchiveRetentionTest {
    @TempDir Path base;
    private ArchiveLab lab;
    private Node first;
    private Node next;

    private void begin(Consumer<Node> settings) throws Exception {
        lab =
                new ArchiveLab(
                        base,
                        Tool.PLAIN,
                        settings.andThen(node -> node.parameters.put("wal_keep_size", "0")));
        lab.start();
        first = lab.first;
        next = lab.standby("next", first);
        commit(first, "a", next);
        lab.awaitComplete(first);
        lab.awaitSlots(first, next);
    }

    @AfterEach
    void stopAll() {
        lab.close();
    }

    /** Returns the first of two segments that the archive refuses, and that checkpoints follow. */
    private String writeBacklog() throws Exception {
        lab.refuse(".");
        String segment = commit(first, "b");
        commit(first, "c", next);
        lab.cycle();
        removeOldWal(first, next);
        return segment;
    }

    private void failOver(Node from, Node to) throws Exception {
        stop(from, StopMode.IMMEDIATE);
        to.mustRun(new PostgresAction.Promote(0));
        to.sql("CHECKPOINT");
    }

    private void assertRecovers(Node leader, String rows) throws Exception {
        lab.acceptAll();
        commit(leader, "last");
        lab.awaitComplete(leader);
        assertThat(lab.recover(leader)).isEqualTo(rows + ",last");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNewPrimaryArchivesTheBacklogOfALostOne(boolean readsArchive) throws Exception {
        begin(node -> node.recoveryConf = readsArchive ? node.recoveryConf : Map.of());
        String segment = writeBacklog();
        failOver(first, next);
        assertRecovers(next, "a,b,c");

        lab.awaitSlots(next);
        next.sql("CHECKPOINT");
        assertThat(next.data().resolve("pg_wal/" + segment)).doesNotExist();
    }

    @Test
    void aFormerPrimaryKeepsItsBacklogWithoutACopy() throws Exception {
        begin(node -> {});
        writeBacklog();
        failOver(first, next);
        start(first, Optional.of(next));
        commit(next, "d", first);
        lab.cycle();
        removeOldWal(next, first);
        assertThat(first.home.resolve("data.unarchived")).doesNotExist();

        failOver(next, first);
        assertRecovers(first, "a,b,c,d");
    }

    @Test
    void aRewoundMemberKeepsTheBacklog() throws Exception {
        begin(node -> {});
        writeBacklog();
        next.mustRun(new PostgresAction.Promote(0));
        next.sql("CHECKPOINT");
        first.sql("INSERT INTO t VALUES ('diverged')");
        lab.await(() -> lab.cluster.archive().orElseThrow().position().branch().timeline() == 2);
        lab.cycle();
        first.mustRun(new PostgresAction.Rewind(next.member(Role.PRIMARY)));
        commit(next, "d");
        start(first, Optional.of(next));
        removeOldWal(next, first);

        failOver(next, first);
        assertRecovers(first, "a,b,c,d");
    }

    @Test
    void aStandbyArchivesWhatANewCloneLacksAsThePrimary() throws Exception {
        begin(node -> {});
        writeBacklog();
        Node clone = lab.standby("clone", first);
        commit(first, "d", clone, next);
        stop(next, StopMode.FAST);
        failOver(first, clone);
        lab.await(() -> lab.cluster.archive().orElseThrow().gap().isPresent());

        start(next, Optional.of(clone));
        assertRecovers(clone, "a,b,c,d");
    }

    /** The command refuses a second copy, and nothing tells that from an outage. */
    @Test
    void aSegmentThatWasArchivedAlreadyIsNoObstacleWithoutARestoreCommand() throws Exception {
        begin(node -> node.recoveryConf = Map.of());
        awaitArchived(first, commit(first, "b", next));
        failOver(first, next);

        Lsn before = slot(next).orElseThrow();
        lab.await(
                () -> {
                    awaitArchived(next, commit(next, "later"));
                    return slot(next).orElseThrow().after(before);
                });
        assertThat(ArchiveLab.gap(next)).isEmpty();
    }

    @Test
    void aDamagedFileInTheArchiveDoesNotHoldTheSlots() throws Exception {
        begin(node -> {});
        String segment = writeBacklog();
        Files.writeString(lab.archived(segment), "half");
        lab.acceptAll();
        failOver(first, next);
        Lsn before = slot(next).orElseThrow();
        lab.await(
                () -> {
                    awaitArchived(
                            next,
                            next.sql(
                                    "SELECT pg_walfile_name(pg_switch_wal()) FROM txid_current(), pg_create_restore_point('x')"));
                    return slot(next).orElseThrow().after(before);
                });
        next.sql("CHECKPOINT");
        assertThat(next.data().resolve("pg_wal/" + segment)).doesNotExist();
        assertThat(lab.awaitGap(next, ArchiveGap.Cause.NOT_ARCHIVED).detail()).contains(segment);

        Files.delete(lab.archived(segment));
        lab.refuse("nothing");
        assertRecovers(next, "a,b,c");
    }

    @Test
    void theSlotStaysBelowItsLimitAndTheGapIsReported() throws Exception {
        begin(node -> node.parameters.put("max_slot_wal_keep_size", "4MB"));
        lab.refuse(".");
        String lost = commit(first, "lost");
        String kept = lost;
        for (int i = 0; i < 6; i++) {
            kept = commit(first, "later", next);
        }
        lab.await(
                () ->
                        Standbys.status(next).replayed().minus(slot(next).orElseThrow())
                                < 4 * ArchiveLab.SEGMENT);
        removeOldWal(first, next);
        assertThat(next.data().resolve("pg_wal/" + lost)).doesNotExist();
        lab.awaitLogged("gives up the unarchived WAL before");

        failOver(first, next);
        lab.acceptAll();
        commit(next, "wakes the archiver");
        assertThat(lab.awaitGap(next, ArchiveGap.Cause.LOST).detail()).contains(lost);
        assertThat(lab.archived(kept)).exists();
    }

    @Test
    void segmentsThatAnotherCommandHasSkippedAreArchived() throws Exception {
        begin(node -> {});
        first.sql("ALTER SYSTEM SET archive_command = '/bin/true'");
        first.sql("SELECT pg_reload_conf()");
        eventually().until(() -> first.sql("SHOW archive_command").equals("/bin/true"));
        String segment = commit(first, "b");
        awaitArchived(first, segment);
        first.sql("ALTER SYSTEM RESET archive_command");
        first.sql("SELECT pg_reload_conf()");
        first.sql("CHECKPOINT");
        assertThat(lab.archived(segment)).doesNotExist();

        lab.refuse("nothing");
        assertRecovers(first, "a,b");
    }

    @Test
    void theSlotAdvancesWithoutTheHaLoop() throws Exception {
        begin(node -> {});
        Lsn before = slot(first).orElseThrow();
        commit(first, "b");
        commit(first, "c");
        eventually().until(() -> slot(first).orElseThrow().after(before));
    }

    @Test
    void maintenanceModeKeepsTheSlotUntilADaemonStopsWhileTheArchiveKeepsUp() throws Exception {
        begin(node -> {});
        lab.settings = Map.of("pause", true);
        lab.refuse(".");
        String oldest = commit(first, "b", next);
        for (int i = 0; i < 17; i++) {
            commit(first, "c", next);
            removeOldWal(first, next);
            lab.cycle();
        }
        next.reopen();
        removeOldWal(first, next);
        assertThat(next.data().resolve("pg_wal/" + oldest)).exists();

        lab.acceptAll();
        commit(first, "d", next);
        lab.awaitComplete(first);
        lab.awaitSlots(first, next);
        next.postgres.close();
        next.open();
        assertThat(next.sql("SELECT count(*) FROM pg_replication_slots")).isEqualTo("0");
    }

    @Test
    void aRewindDropsTheSlotThatTheArchiveHasPassed() throws Exception {
        begin(node -> {});
        next.mustRun(new PostgresAction.Promote(0));
        first.sql("INSERT INTO t VALUES ('diverged')");
        commit(next, "b");
        lab.awaitComplete(next);
        lab.cycle();
        lab.refuse(".");
        String waiting = commit(next, "c");
        next.sql("CHECKPOINT");

        first.mustRun(new PostgresAction.Rewind(next.member(Role.PRIMARY)));

        assertThat(first.data().resolve("pg_replslot")).isEmptyDirectory();
        assertThat(first.data().resolve("pg_wal/archive_status/" + waiting + ".ready"))
                .doesNotExist();
    }

    /** The archive works for the new primary, but not on the host of the former one. */
    @Test
    void aStandbyKeepsItsOnlyCopyWhileItsOwnCommandFails() throws Exception {
        begin(node -> node.recoveryConf = Map.of());
        next.mustRun(new PostgresAction.Promote(0));
        next.sql("CHECKPOINT");
        lab.refuse("^00000001");
        String segment = commit(first, "diverged");
        stop(first, StopMode.IMMEDIATE);
        first.mustRun(new PostgresAction.Rewind(next.member(Role.PRIMARY)));
        start(first, Optional.of(next));
        try (LogLines log = new LogLines(ArchiveOutbox.class)) {
            long end = System.nanoTime() + Duration.ofSeconds(8).toNanos();
            lab.await(() -> !commit(next, "later").isEmpty() && System.nanoTime() > end);
            assertThat(log.lines().toString()).contains("could not archive \"" + segment);
        }

        lab.acceptAll();
        lab.await(() -> Files.exists(lab.archived(segment)));
    }

    @Test
    void theSlotIsDroppedWhenArchivingIsTurnedOff() throws Exception {
        begin(node -> {});
        first.parameters.put("archive_mode", "off");
        first.reopen();
        first.mustRun(new PostgresAction.Restart(Standbys.LIMIT));
        lab.await(() -> slot(first).isEmpty() && lab.cluster.archive().isEmpty());
    }

    /** Release 0.4.0 kept copies on a former primary, and hard links on a new one. */
    @ParameterizedTest
    @ValueSource(strings = {"matriarch_unarchived", "pgsql_tmp_matriarch_backfill/links"})
    void segmentsInADirectoryOfTheLastReleaseOutlastAReinitialization(String directory)
            throws Exception {
        begin(node -> {});
        String segment = commit(first, "b", next);
        lab.awaitComplete(first);
        lab.shell(
                "mkdir -p @/next/data/pg_wal/%s && mv @/archive/%s @/next/data/pg_wal/%1$s"
                        .formatted(directory, segment));
        next.mustRun(
                new PostgresAction.Reinitialize(
                        first.member(Role.PRIMARY), true, first.upstream(), "reinitializing"));

        lab.await(() -> Files.notExists(next.home.resolve("data.unarchived")));
        assertThat(lab.recover(first)).isEqualTo("a,b");
    }
}
