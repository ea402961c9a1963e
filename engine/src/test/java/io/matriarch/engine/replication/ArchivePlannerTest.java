package io.matriarch.engine.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.ArchiveProgress;
import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.WalPosition;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@link ArchiveSimulation} does not model. Timeline 2 begins in segment 30. */
class ArchivePlannerTest {
    private static final long SIZE = 16 << 20;
    private static final WalSegments WAL =
            new WalSegments(
                    new Branch(2, List.of(new Branch.Switchpoint(1, new Lsn(30 * SIZE + 80)))),
                    SIZE);

    @ParameterizedTest
    @CsvSource({
        // total, free, used, max_wal_size, max_slot_wal_keep_size, room
        "1000, 500, 50, 20, -1, 430",
        "1000, 500, 50, 20, 200, 180",
        "1000, 500, 50, 2000, -1, 350",
        "1000, 120, 300, 20, -1, 300",
        "1000, 100, 300, 20, -1, 280",
        "1000, 50, 30, 20, -1, 0"
    })
    void aTenthOfTheDiskStaysFree(
            long total, long free, long used, long maxWal, long limit, long room) {
        assertThat(new WalSpace(total, free, used, maxWal, limit).room()).isEqualTo(room);
    }

    @Test
    void aStandbyWithoutAProgressKeepsSixteenSegmentsAndItsOwnQueue() {
        ArchiveFacts.Role standby = new ArchiveFacts.Standby(2);
        assertThat(plan(standby, Optional.empty(), Set.of()).keepFrom()).isEqualTo(WAL.start(16));
        ArchivePlan plan = plan(standby, Optional.empty(), Set.of(WAL.name(12)));
        assertThat(plan.keepFrom()).isEqualTo(WAL.start(12));
        assertThat(plan.owed()).containsExactly(WAL.name(12));
    }

    @ParameterizedTest
    @CsvSource({"true, 10", "false, 20"})
    void aPrimaryWithoutAProgressOwesItsInheritedSegments(boolean readable, long first) {
        ArchiveFacts.Role primary = new ArchiveFacts.Primary(0, false, readable);
        assertThat(plan(primary, progress("another system", 29), Set.of()).owed())
                .containsExactlyInAnyOrderElementsOf(names(first, 30));
    }

    @Test
    void theArchiverIsNotTrustedWhileItsCommandMayHaveBeenAnother() {
        ArchivePlan plan =
                plan(new ArchiveFacts.Primary(31, false, true), progress("1", 30), Set.of());
        assertThat(plan.owed()).containsExactly(WAL.name(30));
        assertThat(plan.progress()).isEqualTo(progress("1", 30));
    }

    @Test
    void anArchiveLibraryKeepsInheritedSegmentsInItsQueue() {
        ArchivePlan plan =
                plan(
                        new ArchiveFacts.Primary(0, true, true),
                        progress("1", 28),
                        Set.of(WAL.name(28)));
        assertThat(plan.owed()).containsExactly(WAL.name(29));
        assertThat(plan.dequeued()).isEmpty();
        assertThat(ArchivePlanner.unblock(WAL.name(28), List.of(WAL.name(28)), 2, true)).isEmpty();
    }

    @Test
    void onlyEarlierFilesOfTheRefusedKindLeaveTheQueue() {
        List<String> queue =
                List.of(
                        "00000002.history",
                        "00000003.history",
                        WAL.name(29),
                        WAL.name(30) + ".partial");
        assertThat(ArchivePlanner.unblock(queue.get(0), queue, 3, false))
                .containsExactly(queue.get(0));
        assertThat(ArchivePlanner.unblock(queue.get(1), queue, 3, false)).isEmpty();
        assertThat(ArchivePlanner.unblock(queue.get(3), queue, 3, true))
                .containsExactly(queue.get(3));
    }

    @Test
    void switchpointsThatABranchHasDroppedAreNoDifference() {
        List<Branch.Switchpoint> history =
                LongStream.rangeClosed(1, 20)
                        .mapToObj(n -> new Branch.Switchpoint((int) n, new Lsn(n * SIZE)))
                        .toList();
        WalSegments newer = new WalSegments(new Branch(21, history), SIZE);
        assertThat(newer.firstDifference(new Branch(20, history.subList(0, 19)))).isEqualTo(20);
    }

    /** The member has the segments from 10 on, its slot is at 20, and it writes segment 32. */
    private static ArchivePlan plan(
            ArchiveFacts.Role role, Optional<ArchiveProgress> progress, Set<String> queued) {
        return ArchivePlanner.plan(
                new ArchiveFacts(
                        "1",
                        WAL,
                        32,
                        role,
                        progress,
                        20,
                        100,
                        new ArchiveFacts.Segments(names(10, 33), queued, Set.of(), Set.of())));
    }

    private static Optional<ArchiveProgress> progress(String systemId, long position) {
        return Optional.of(
                new ArchiveProgress(
                        systemId,
                        new WalPosition(WAL.branch(), WAL.start(position)),
                        Optional.empty()));
    }

    private static Set<String> names(long from, long to) {
        return LongStream.range(from, to).mapToObj(WAL::name).collect(Collectors.toSet());
    }
}
