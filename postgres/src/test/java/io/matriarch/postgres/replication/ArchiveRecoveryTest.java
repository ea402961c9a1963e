package io.matriarch.postgres.replication;

import static io.matriarch.postgres.Standbys.eventually;
import static io.matriarch.postgres.Standbys.start;
import static io.matriarch.postgres.Standbys.status;
import static io.matriarch.postgres.Standbys.stop;
import static io.matriarch.postgres.replication.ArchiveLab.awaitArchived;
import static io.matriarch.postgres.replication.ArchiveLab.commit;
import static io.matriarch.postgres.replication.ArchiveLab.rows;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.Standbys;
import io.matriarch.postgres.replication.ArchiveLab.Tool;
import io.matriarch.postgres.wal.HistoryFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** PITR and new members get across the timelines of primaries that could not archive. */
@Tag("real")
class ArchiveRecoveryTest {
    @TempDir Path base;
    private ArchiveLab lab;

    private Node begin(Tool tool, Consumer<Node> settings) throws Exception {
        lab = new ArchiveLab(base, tool, settings);
        lab.start();
        return lab.first;
    }

    @AfterEach
    void stopAll() {
        lab.close();
    }

    @Test
    void aPlainArchiveIsCompleted() throws Exception {
        begin(Tool.PLAIN, node -> {});
        recoverAfterLosingTwoPrimaries();
    }

    @ParameterizedTest
    @EnumSource(names = {"PGBACKREST", "PGBACKREST_ASYNC"})
    @Tag("long")
    void aPgBackRestArchiveIsCompleted(Tool tool) throws Exception {
        begin(tool, node -> {});
        lab.pgBackRest(lab.first, "backup --start-fast --compress-type=none");
        Node leader = recoverAfterLosingTwoPrimaries();
        lab.pgBackRest(leader, "backup --start-fast --compress-type=none --repo1-retention-full=1");
        assertThat(
                        lab.shell(
                                "pgbackrest --no-config --stanza=demo --repo1-path=@/archive --log-level-file=off verify --output=text --verbose"))
                .contains("checksum invalid: 0, size invalid: 0, other: 0");
    }

    @Test
    @Tag("long")
    void aBarmanArchiveIsCompleted() throws Exception {
        begin(Tool.BARMAN, node -> {});
        lab.shell(ArchiveLab.BARMAN_CALL + " backup demo --wait");
        // Barman has removed the WAL from before its first backup.
        lab.shell("rm -r @/backup");
        lab.backUp(lab.first, "backup");
        recoverAfterLosingTwoPrimaries();
        // This command parses all history files.
        assertThat(lab.shell(ArchiveLab.BARMAN_CALL + " show-backup demo latest"))
                .containsPattern("Reachable timelines +: 2, 3, 4");
        assertThat(base.resolve("archive/demo/errors")).isEmptyDirectory();
    }

    /** Timeline 2 is never archived by its primary, and number 3 is skipped. */
    private Node recoverAfterLosingTwoPrimaries() throws Exception {
        Node second = lab.standby("second", lab.first);
        Node third = lab.standby("third", second);
        lab.awaitSlots(second, third);
        lab.refuse(".");
        commit(lab.first, "a", second, third);
        stop(lab.first, StopMode.IMMEDIATE);
        second.mustRun(new PostgresAction.Promote(1));
        commit(second, "b");
        commit(second, "c", third);
        stop(second, StopMode.IMMEDIATE);
        third.sql("ALTER SYSTEM SET wal_keep_size = 0");
        third.sql("SELECT pg_reload_conf()");
        third.mustRun(new PostgresAction.Promote(3));
        lab.cycle();
        third.sql("CHECKPOINT");

        lab.acceptAll();
        commit(third, "d");
        lab.awaitChecked(third, 4);
        assertThat(lab.recover(third)).isEqualTo("a,b,c,d");
        return third;
    }

    @Test
    @Tag("long")
    void historyFilesAreArchivedWithoutARestoreCommand() throws Exception {
        begin(Tool.PLAIN, node -> node.recoveryConf = Map.of());
        Node third = promoteTwiceInOneSegment();
        lab.await(() -> Files.exists(lab.archived("00000002.history")));
        assertThat(lab.recover(third)).isEqualTo("a,b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("long")
    void aBackupStreamsAfterTwoPromotionsInOneSegment(boolean readsArchive) throws Exception {
        begin(Tool.PLAIN, node -> node.recoveryConf = readsArchive ? node.recoveryConf : Map.of());
        Node leader = promoteTwiceInOneSegment();
        Node member = lab.node("member");
        lab.shell(
                "cp -aT @/backup @/member/data && cp @/archive/00000001???????????????? @/member/data/pg_wal");
        start(member, Optional.of(leader));
        eventually().until(() -> "a,b".equals(rows(member)) && status(member).streaming());

        leader.sql("ALTER SYSTEM SET wal_keep_size = 0");
        leader.sql("SELECT pg_reload_conf()");
        commit(leader, "c", member);
        leader.sql("CHECKPOINT");
        awaitArchived(leader, commit(leader, "d"));
        assertThat(base.resolve("archive"))
                .isDirectoryNotContaining("regex:.*/00000002[0-9A-F]{16}");
    }

    private Node promoteTwiceInOneSegment() throws Exception {
        Node second = lab.standby("second", lab.first);
        Node third = lab.standby("third", second);
        awaitArchived(lab.first, commit(lab.first, "a", second, third));
        lab.refuse(".");
        stop(lab.first, StopMode.IMMEDIATE);
        second.mustRun(new PostgresAction.Promote(1));
        second.sql("INSERT INTO t VALUES ('b')");
        eventually().until(() -> rows(third).equals("a,b"));
        String shortTimeline = second.sql("SELECT pg_walfile_name(pg_current_wal_lsn())");
        stop(second, StopMode.IMMEDIATE);
        lab.acceptAll();
        third.mustRun(new PostgresAction.Promote(2));
        lab.await(() -> Files.exists(third.data().resolve("pg_wal/" + shortTimeline)));
        return third;
    }

    @Test
    @Tag("long")
    void theHistoryOfAnAbandonedTimelineIsNotReplaced() throws Exception {
        Node first = begin(Tool.OVERWRITING, node -> node.parameters.put("archive_mode", "always"));
        Node abandoned = lab.standby("abandoned", first);
        Node next = lab.standby("next", first);
        Node standby = lab.standby("standby", next);
        commit(first, "a", abandoned, next, standby);
        stop(first, StopMode.IMMEDIATE);
        abandoned.mustRun(new PostgresAction.Promote(1));
        awaitArchived(abandoned, commit(abandoned, "abandoned"));

        next.mustRun(new PostgresAction.Promote(1));
        commit(next, "b", standby);
        awaitArchived(standby, "00000002.history");
        Path real = HistoryFile.of(abandoned.data(), 2);
        assertThat(base.resolve("archive/00000002.history")).hasSameBinaryContentAs(real);

        // A leader that was restored from a backup has no file for the abandoned timeline.
        Files.delete(HistoryFile.of(next.data(), 2));
        lab.refuse("00000002");
        lab.awaitChecked(next, 3);
        assertThat(HistoryFile.of(next.data(), 2)).exists();
        lab.acceptAll();
        assertThat(lab.recover(next)).isEqualTo("a,b");
    }

    @Test
    @Tag("long")
    void aFormerPrimaryIsNotBlockedByFilesThatItsSuccessorArchived() throws Exception {
        Node first = begin(Tool.PLAIN, node -> {});
        Node second = lab.standby("second", first);
        commit(first, "a", second);
        stop(first, StopMode.FAST);
        lab.refuse(".");
        second.mustRun(new PostgresAction.Promote(1));
        start(first, Optional.of(second));
        commit(second, "b", first);
        stop(second, StopMode.FAST);
        lab.acceptAll();
        first.mustRun(new PostgresAction.Promote(2));
        lab.awaitChecked(first, 3);

        start(second, Optional.of(first));
        commit(first, "c", second);
        stop(first, StopMode.FAST);
        second.mustRun(new PostgresAction.Promote(3));
        commit(second, "d");
        lab.awaitChecked(second, 4);
        assertThat(lab.recover(second)).isEqualTo("a,b,c,d");
    }

    @ParameterizedTest
    @EnumSource(names = {"PLAIN", "PGBACKREST", "PGBACKREST_ASYNC"})
    @Tag("long")
    void twoPromotionsFromOneSegmentDoNotBlockTheArchiver(Tool tool) throws Exception {
        begin(tool, node -> {});
        Node ahead = lab.standby("ahead", lab.first);
        Node behind = lab.standby("behind", lab.first);
        commit(lab.first, "a", ahead, behind);
        stop(behind, StopMode.FAST);
        lab.first.sql("INSERT INTO t VALUES ('lost')");
        Standbys.awaitReceived(lab.first, ahead);
        String partial = lab.first.sql("SELECT pg_walfile_name(pg_current_wal_lsn())") + ".partial";
        stop(lab.first, StopMode.IMMEDIATE);
        start(behind, Optional.empty());
        ahead.mustRun(new PostgresAction.Promote(1));
        awaitArchived(ahead, partial);
        stop(ahead, StopMode.IMMEDIATE);

        behind.mustRun(new PostgresAction.Promote(2));
        lab.await(
                () ->
                        Files.notExists(
                                behind.data()
                                        .resolve("pg_wal/archive_status/" + partial + ".ready")));

        commit(behind, "b");
        lab.awaitChecked(behind, 3);
        assertThat(lab.recover(behind)).isEqualTo("a,b");
    }

    /** pgBackRest's asynchronous mode waits like this for a file that has left the queue. */
    @Test
    @Tag("long")
    void aSecondAttemptWithARefusedPartialSegmentDoesNotBlockTheArchiver() throws Exception {
        String slowRefusal = "case %f in *.partial) mkdir ../tried || sleep 300; exit 1;; esac; ";
        begin(
                Tool.PLAIN,
                node ->
                        node.parameters.put(
                                "archive_command",
                                slowRefusal + node.parameters.get("archive_command")));
        Node next = lab.standby("next", lab.first);
        commit(lab.first, "a", next);
        lab.awaitComplete(lab.first);
        stop(lab.first, StopMode.IMMEDIATE);
        next.mustRun(new PostgresAction.Promote(1));
        eventually().until(() -> Files.exists(next.home.resolve("tried")));
        Thread.sleep(2000); // The archiver waits a second before its next attempt.

        commit(next, "b");
        lab.awaitChecked(next, 2);
        assertThat(lab.recover(next)).isEqualTo("a,b");
    }

    /** pgBackRest's asynchronous mode goes on after a segment has failed. */
    @Test
    @Tag("long")
    void aSegmentThatIsMissingLongBeforeTheFailoverIsArchived() throws Exception {
        begin(Tool.PGBACKREST_ASYNC, node -> {});
        Node next = lab.standby("next", lab.first);
        String skipped = commit(lab.first, "skipped");
        String last = skipped;
        for (int i = 0; i < 20; i++) {
            last = commit(lab.first, "later", next);
        }
        awaitArchived(lab.first, last);
        stop(lab.first, StopMode.IMMEDIATE);
        lab.shell("rm @/archive/archive/demo/*/*/" + skipped + "-*");

        next.mustRun(new PostgresAction.Promote(1));
        lab.awaitChecked(next, 2);

        assertThat(lab.recover(next)).startsWith("skipped,later");
    }
}
