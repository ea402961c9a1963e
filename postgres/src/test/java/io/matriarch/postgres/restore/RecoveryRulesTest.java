package io.matriarch.postgres.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.restore.RestoreTarget;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The pure parts of a recovery. */
class RecoveryRulesTest {
    private static String segment(String id) {
        return "0000000" + id.charAt(0) + "000000000000000" + id.charAt(1);
    }

    /** A request is a timeline, a segment and an exit code, with one digit each. */
    @ParameterizedTest
    @CsvSource({
        "120 131 131,false,",
        "120 131 131 131,true,13",
        "120 131 131 131 130,false,",
        "220 231 131 220 231 131 220 231 131,true,23",
        "130 120,false,",
        "120 120 120 120 120 120 120,true,"
    })
    void findsWhereRecoveryWaits(String requests, boolean stuck, String missing) {
        WalRequests parsed =
                WalRequests.parse(
                        Stream.of(requests.split(" "))
                                .map(it -> segment(it) + " " + it.charAt(2) + "\n")
                                .collect(Collectors.joining()));
        assertThat(parsed.isStuck()).isEqualTo(stuck);
        assertThat(parsed.missing())
                .isEqualTo(Optional.ofNullable(missing).map(RecoveryRulesTest::segment));
    }

    @ParameterizedTest
    @CsvSource({
        "1,0/40,END,'',true",
        "1,0/60,END,'',false",
        "2,0/40,END,'',false",
        "3,0/90,END,'',true",
        "3,0/90,LSN,0/80,false",
        "1,0/40,TIME,2026-01-31T10:59:00+01:00,false",
        "1,0/40,TIME,2026-01-31T11:01:00+01:00,true"
    })
    void usesOnlyABackupBeforeTheTargetOnItsBranch(
            int timeline, String end, RestoreTarget.Kind kind, String value, boolean usable) {
        Backup backup =
                new Backup(
                        "b",
                        Instant.parse("2026-01-31T10:00:00Z"),
                        15,
                        Optional.empty(),
                        timeline,
                        Lsn.parse(end),
                        0,
                        Map.of(),
                        Optional.empty());
        assertThat(
                        backup.objection(
                                        RestoreTarget.of(kind, value),
                                        new RestoreSource(Optional.empty(), 3, "1\t0/50\treason\n")
                                                .branch())
                                .isEmpty())
                .isEqualTo(usable);
    }

    @ParameterizedTest
    @CsvSource({
        "TIME,2026-01-31T10:00:01+00:00,true",
        "TIME,2026-01-31T10:30:00+01:00,false",
        "LSN,0/50,true",
        "LSN,0/48,false",
        "XID,900,false",
        "END,'',true"
    })
    void continuesOnlyToALaterTarget(RestoreTarget.Kind kind, String value, boolean continues) {
        RestoredCopy copy =
                new RestoredCopy(
                        Optional.empty(),
                        1,
                        RestoreTarget.of(RestoreTarget.Kind.TIME, "2026-01-31T10:00:00+00:00"));
        assertThat(copy.precedes(RestoreTarget.of(kind, value), Lsn.parse("0/50")))
                .isEqualTo(continues);
    }

    /** A line is a timeline and the position where it ends. */
    @ParameterizedTest
    @CsvSource({
        "1:50 2:60 4:70,1:50 2:60 4:70",
        "1:50 2:50,1:50 2:50",
        "1:50 2:60 4:55,1:50 2:55",
        "1:50 2:60 4:40,1:40",
        "1:50 2:40 3:48,1:40 3:48"
    })
    void forksFromTheTimelineOnWhichRecoveryHasStopped(String written, String corrected) {
        assertThat(SideTimelines.withoutUnreachedTimelines(history(written)))
                .isEqualTo(history(corrected));
    }

    private static String history(String lines) {
        return Stream.of(lines.split(" "))
                .map(line -> line.replace(":", "\t0/") + "\treason\n")
                .collect(Collectors.joining("\n"));
    }

    @Test
    void findsTheFirstLockOfTheTransactionThatHoldsATable() {
        String dump =
                """
        lsn: 0/10, prev 0/08, desc: LOCK xid 7 db 5 rel 100
        lsn: 0/20, prev 0/18, desc: LOCK xid 8 db 5 rel 200
        lsn: 0/30, prev 0/28, desc: LOCK xid 8 db 5 rel 200 xid 8 db 5 rel 100
        """;
        assertThat(HeldLocks.firstLock(dump, Set.of("db 5 rel 100"))).contains(Lsn.parse("0/20"));
        assertThat(HeldLocks.firstLock(dump, Set.of("db 5 rel 10"))).isEmpty();
    }

    @Test
    void findsTheLastChangeOfADatabaseInBothFormatsOfPgWaldump() {
        String dump =
                """
        lsn: 0/10, prev 0/08, desc: INPLACE off 4, blkref #0: rel 1664/0/1262 blk 0 FPW
        lsn: 0/20, prev 0/18, desc: INPLACE off: 4, blkref #0: rel 1664/0/1262 blk 0
        lsn: 0/30, prev 0/28, desc: INPLACE off 41, blkref #0: rel 1664/0/1262 blk 0
        lsn: 0/40, prev 0/38, desc: INPLACE off 4, blkref #0: rel 1664/0/1262 blk 1
        """;
        assertThat(DroppedDatabases.lastChange(dump, "(0,4)")).contains(Lsn.parse("0/20"));
        assertThat(DroppedDatabases.lastChange(dump, "(1,4)")).contains(Lsn.parse("0/40"));
        assertThat(DroppedDatabases.lastChange(dump, "(1,41)")).isEmpty();
    }

    @Test
    void refusesABackupThatDoesNotFit(@TempDir Path directory) {
        assertThatThrownBy(
                        () -> new DiskWatch(List.of(directory.resolve("data"))).require(1L << 60))
                .hasMessageContaining("not enough disk space in " + directory + "/data.restore");
    }
}
