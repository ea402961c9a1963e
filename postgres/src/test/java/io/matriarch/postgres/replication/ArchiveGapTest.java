package io.matriarch.postgres.replication;

import static io.matriarch.postgres.Standbys.eventually;
import static io.matriarch.postgres.Standbys.start;
import static io.matriarch.postgres.Standbys.stop;
import static io.matriarch.postgres.replication.ArchiveLab.awaitArchived;
import static io.matriarch.postgres.replication.ArchiveLab.commit;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.port.ArchiveGap;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.LogLines;
import io.matriarch.postgres.Node;
import io.matriarch.postgres.archive.ArchiveOutbox;
import io.matriarch.postgres.replication.ArchiveLab.Tool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A new primary reports what it cannot add to the archive. Its predecessor left three segments, and
 * published no progress.
 */
@Tag("real")
@Tag("long")
class ArchiveGapTest {
    @TempDir Path base;
    private ArchiveLab lab;
    private Node next;
    private final List<String> segments = new ArrayList<>();

    @BeforeEach
    void loseThePrimary() throws Exception {
        lab = new ArchiveLab(base, Tool.PLAIN, node -> {});
        lab.start();
        next = lab.standby("next", lab.first);
        awaitArchived(lab.first, commit(lab.first, "a"));
        lab.refuse(".");
        segments.add(commit(lab.first, "b"));
        segments.add(commit(lab.first, "c"));
        lab.first.sql("CHECKPOINT");
        segments.add(commit(lab.first, "d", next));
        stop(lab.first, StopMode.IMMEDIATE);
        lab.acceptAll();
    }

    @AfterEach
    void stopAll() {
        lab.close();
    }

    @Test
    void lostSegmentsAreReportedUntilABackupIsTaken() throws Exception {
        promoteWithoutTwoSegments();
        assertThat(awaitGap(ArchiveGap.Cause.LOST).detail())
                .contains(segments.get(0) + " to " + segments.get(1));
        assertThat(archived(segments.get(2))).exists();

        lab.standby("clone", next);
        next.reopen();
        awaitGap(ArchiveGap.Cause.LOST);

        lab.backUp(next, "new");
        awaitNoGap();
    }

    @Test
    void theFormerPrimaryClosesTheGap() throws Exception {
        promoteWithoutTwoSegments();
        awaitGap(ArchiveGap.Cause.LOST);
        start(lab.first, Optional.empty());
        awaitNoGap();
        assertThat(lab.recover(next)).isEqualTo("a,b,c,d");
    }

    @Test
    void expiredSegmentsAreNoGap() throws Exception {
        lab.shell("rm @/archive/*");
        promoteWithoutTwoSegments();
        awaitNoGap();
    }

    @Test
    void theOperatorDismissesAGap() throws Exception {
        promoteWithoutTwoSegments();
        Path dismissal = Files.createFile(Path.of(awaitGap(ArchiveGap.Cause.LOST).dismissFile()));
        awaitNoGap();
        assertThat(dismissal).doesNotExist();
    }

    @Test
    void theGapOutlastsAnotherFailover() throws Exception {
        promoteWithoutTwoSegments();
        awaitGap(ArchiveGap.Cause.LOST);
        Node third = lab.standby("third", next);
        commit(next, "e", third);
        lab.awaitSlots(third);
        stop(next, StopMode.IMMEDIATE);
        third.mustRun(new PostgresAction.Promote(2));

        assertThat(lab.awaitGap(third, ArchiveGap.Cause.LOST).detail())
                .contains(segments.get(0) + " to " + segments.get(1));
    }

    /** A repository host of pgBackRest admits one archiver at a time. */
    @Test
    void aLockThatIsSoonFreeIsNoFailure() throws Exception {
        next.parameters.put(
                "archive_command",
                "case %p in *outgoing*) mkdir ../locked-%f && echo unable to acquire lock && exit 50;; esac; "
                        + next.parameters.get("archive_command"));
        next.reopen();
        stop(next, StopMode.FAST);
        start(next, Optional.empty());
        next.mustRun(new PostgresAction.Promote(1));

        lab.await(() -> gap().isPresent() || Files.exists(archived(segments.get(2))));

        assertThat(gap()).isEmpty();
        assertThat(next.home.resolve("locked-" + segments.get(2))).exists();
        awaitNoGap();
    }

    @Test
    void aHalfWrittenSegmentIsReportedAndRetried() throws Exception {
        Files.writeString(archived(segments.get(0)), "half");
        next.mustRun(new PostgresAction.Promote(1));
        assertThat(awaitGap(ArchiveGap.Cause.NOT_ARCHIVED).detail())
                .contains(segments.get(0), "exit code 1");

        Files.delete(archived(segments.get(0)));
        awaitNoGap();
        assertThat(lab.recover(next)).isEqualTo("a,b,c,d");
    }

    @Test
    void anotherTimelineWithTheSameNumberIsReported() throws Exception {
        next.mustRun(new PostgresAction.Promote(1));
        awaitArchived(next, "00000002.history");
        Files.writeString(archived("00000002.history"), "1\t0/100000\tanother server\n");
        awaitGap(ArchiveGap.Cause.CONFLICT);
    }

    @Test
    void anUnreadableArchiveGetsNoFileForASkippedNumber() throws Exception {
        next.recoveryConf = Map.of("restore_command", "false");
        next.reopen();
        next.mustRun(new PostgresAction.Promote(2));
        try (LogLines log = new LogLines(ArchiveOutbox.class)) {
            lab.await(() -> log.lines().toString().contains("does not find \"00000003.history\""));
        }
        assertThat(archived("00000002.history")).doesNotExist();
    }

    private void keepNoWal() throws SQLException {
        next.sql("ALTER SYSTEM SET wal_keep_size = 0");
        next.sql("SELECT pg_reload_conf()");
        eventually().until(() -> next.sql("SHOW wal_keep_size").equals("0"));
    }

    private void promoteWithoutTwoSegments() throws SQLException {
        keepNoWal();
        next.sql("CHECKPOINT");
        lab.await(() -> ArchiveLab.slot(next).isPresent());
        next.mustRun(new PostgresAction.Promote(1));
    }

    private Path archived(String name) {
        return lab.archived(name);
    }

    private Optional<ArchiveGap> gap() {
        return ArchiveLab.gap(next);
    }

    private ArchiveGap awaitGap(ArchiveGap.Cause cause) {
        return lab.awaitGap(next, cause);
    }

    private void awaitNoGap() {
        lab.awaitChecked(next, 2);
        lab.await(() -> gap().isEmpty());
    }
}
