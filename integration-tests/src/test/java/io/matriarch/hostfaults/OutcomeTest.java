package io.matriarch.hostfaults;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.hostfaults.Outcome.EndOfFault;
import io.matriarch.hostfaults.Outcome.Primary;
import io.matriarch.hostfaults.Outcome.Recovery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The verdict on a cell, and its row. */
class OutcomeTest {
    private static final HostFault SLOW = new LocalFault.SlowFsync(Duration.ofSeconds(2));
    private static final HostFault DROP = NetworkFault.Drop.INCOMING_CONNECTIONS;
    private static final List<Role> SAME = List.of(Role.PRIMARY);
    private static final List<Role> FAILOVER = List.of(Role.PRIMARY, Role.SYNC);
    private static final EndOfFault WRITING = end(Primary.REACHABLE);

    @Test
    void pausesIncludeBothEndsOfThePeriod() {
        assertThat(WritePauses.between(10, 30, List.of(5L, 17L, 13L, 31L)).pauses())
                .map(Duration::toNanos)
                .containsExactly(3L, 4L, 13L);
    }

    @Test
    void aReplicaMayNotSlowWrites() {
        assertThat(outcome(SLOW, Role.REPLICA, SAME, WRITING, 2).violations()).isEmpty();
        assertThat(outcome(SLOW, Role.REPLICA, SAME, WRITING, 3).violations())
                .containsExactly("writes stopped for more than 2.0 s");
    }

    @Test
    void aSynchronousStandbyMaySlowWritesAndStopThemOnce() {
        assertThat(outcome(SLOW, Role.SYNC, SAME, WRITING, 4, 4, 9).violations()).isEmpty();
        assertThat(outcome(DROP, Role.SYNC, SAME, WRITING, 4, 9).violations()).hasSize(1);
        assertThat(outcome(DROP, Role.SYNC, SAME, end(Primary.UNREACHABLE), 80).violations())
                .hasSize(1);
    }

    @Test
    void onlyAFaultOfThePrimaryMayChangeTheLeader() {
        assertThat(outcome(DROP, Role.PRIMARY, FAILOVER, WRITING, 10).violations()).isEmpty();
        assertThat(outcome(DROP, Role.SYNC, FAILOVER, WRITING, 1).violations())
                .containsExactly("the leader changed");
    }

    @Test
    void anUnreachablePrimaryMustBeACriticalProblem() {
        assertThat(
                        outcome(DROP, Role.PRIMARY, SAME, end(Primary.UNREACHABLE, "code"), 80)
                                .violations())
                .isEmpty();
        assertThat(outcome(DROP, Role.PRIMARY, SAME, end(Primary.UNREACHABLE), 80).violations())
                .containsExactly("no primary that a majority can reach");
    }

    @Test
    void aCriticalProblemDoesNotExcuseAMissingPrimary() {
        assertThat(outcome(SLOW, Role.PRIMARY, SAME, end(Primary.NONE, "code"), 80).violations())
                .containsExactly("no primary that a majority can reach");
    }

    @Test
    void writesAreSteadyAfterTheLastLongPause() {
        Duration limit = Duration.ofSeconds(2);
        assertThat(pauses(1, 12, 1, 3, 2, 1).untilSteady(limit)).hasSeconds(17);
        assertThat(pauses(1, 2).untilSteady(limit)).isZero();
    }

    @Test
    void limitsReplaceTheChecksOfTheRole() {
        Cell any = new Cell(DROP, Role.REPLICA, Role.SYNC).with(Limits.ANY_PRIMARY);
        assertThat(outcome(any, FAILOVER, WRITING, List.of(), 20, 9).violations()).isEmpty();
        assertThat(outcome(any, SAME, end(Primary.NONE), List.of(), 80).violations())
                .containsExactly("writes did not resume");
        assertThat(
                        outcome(any.with(Limits.SAME_PRIMARY), FAILOVER, WRITING, List.of(), 9)
                                .violations())
                .containsExactly("the leader changed");
    }

    @Test
    void aMeasurementAboveItsLimitFailsTheCell() {
        List<Measurement> measurements =
                List.of(
                        Measurement.of("fast", Limits.RESUME, Limits.RESUME),
                        Measurement.of("slow", Duration.ofSeconds(61), Limits.RESUME));
        Outcome outcome =
                outcome(new Cell(DROP, Role.SYNC, Role.SYNC), SAME, WRITING, measurements, 1);
        assertThat(outcome.summary()).isEqualTo("same primary; fast: 60.0 s; slow: 61.0 s");
        assertThat(outcome.violations()).containsExactly("slow: more than 60.0 s");
    }

    @Test
    void eachCellHasItsOwnName() {
        assertThat(Cell.all()).map(Cell::name).doesNotHaveDuplicates();
    }

    @Test
    void theTableKeepsTheLatestRowOfEachCell(@TempDir Path directory) throws IOException {
        ResultTable table = new ResultTable(directory.resolve("table.md"));
        Outcome slow = outcome(SLOW, Role.REPLICA, SAME, WRITING, 3);
        table.recordError(slow.cell(), Instant.now(), new IOException("earlier"));
        table.record(outcome(DROP, Role.PRIMARY, FAILOVER, WRITING, 10), Instant.now());
        table.record(slow, Instant.now());

        assertThat(Files.readAllLines(table.file()).stream().skip(2))
                .satisfiesExactly(
                        row -> assertThat(row).contains("fsync-2s/replica/", "| 3.0 |", "FAILED"),
                        row -> assertThat(row).contains("| promoted: sync | 10.0 |", "passed"));
    }

    private static EndOfFault end(Primary primary, String... problems) {
        boolean writing = primary == Primary.REACHABLE;
        return new EndOfFault(Duration.ZERO, writing, primary, Optional.empty(), List.of(problems));
    }

    private static Outcome outcome(
            HostFault fault, Role target, List<Role> primaries, EndOfFault end, long... pauses) {
        return outcome(new Cell(fault, target, target), primaries, end, List.of(), pauses);
    }

    private static WritePauses pauses(long... seconds) {
        return new WritePauses(LongStream.of(seconds).mapToObj(Duration::ofSeconds).toList());
    }

    private static Outcome outcome(
            Cell cell,
            List<Role> primaries,
            EndOfFault end,
            List<Measurement> measurements,
            long... pauses) {
        return new Outcome(
                cell,
                primaries,
                pauses(pauses),
                end,
                Optional.of(new Recovery(Duration.ZERO, primaries.equals(SAME))),
                List.of(),
                0,
                measurements);
    }
}
