package io.matriarch.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.benchmark.GeneratedResults.IdleMember;
import io.matriarch.benchmark.GeneratedResults.Outage;
import io.matriarch.benchmark.GeneratedResults.Subject;
import io.matriarch.benchmark.Results.Mark;
import io.matriarch.benchmark.costs.HostUse;
import io.matriarch.lab.LabPlan.Product;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class GeneratedResultsTest {
    private static final long MILLI = 1_000_000;

    private final List<IdleMember> idle = new ArrayList<>();
    private final List<Outage> outages = new ArrayList<>();
    private final GeneratedResults results =
            new GeneratedResults(Duration.ofSeconds(10), true, true, false, idle, outages);

    /** The first member is the leader, and the second is the DCS leader. */
    private void idleCpu(Subject subject, double... seconds) {
        for (int i = 0; i < seconds.length; i++) {
            idle.add(
                    new IdleMember(subject, i == 0, i == 1, new HostUse.Rate(seconds[i], 100, 50)));
        }
    }

    private void outage(
            Subject subject, Fault fault, long millis, long overlap, OptionalLong exit) {
        Product product = subject == Subject.PATRONI ? Product.PEER : Product.MATRIARCH;
        Round round =
                new Round(
                        product,
                        fault,
                        "node1",
                        "node2",
                        millis * MILLI,
                        overlap,
                        0,
                        exit,
                        OptionalLong.empty(),
                        0,
                        0);
        outages.add(new Outage(subject, outages.isEmpty(), round));
    }

    private void outages(Subject subject, Fault fault, long... millis) {
        for (long each : millis) {
            outage(subject, fault, each, 0, OptionalLong.empty());
        }
    }

    @Test
    void usageIsScaledToOneMinute() {
        HostUse before = new HostUse(5, Duration.ofSeconds(7), 1024, 4096);
        HostUse after = new HostUse(5 + 30_000 * MILLI, Duration.ofMillis(7500), 2048, 12_288);

        assertThat(after.since(before)).isEqualTo(new HostUse.Rate(1, 2, 16));
    }

    @Test
    void idleCpuIsComparedByTheMeanMember() {
        idleCpu(Subject.MATRIARCH, 2, 0.5, 0.5);
        idleCpu(Subject.BASELINE, 3, 6, 3);
        idleCpu(Subject.PATRONI, 0.5, 0.5, 0.5);

        assertThat(results.marks()).extracting(Mark::met).containsExactly(true, false);
        assertThat(results.text())
                .contains("0.25 times that of Baseline", "2.00 times that of Patroni + etcd")
                .contains("| Baseline | standby, DCS leader | 6.00 | 100 | 50 |")
                .contains("| Baseline | mean | 4.00 | 100 | 50 |");
    }

    @Test
    void aMissingSubjectHasNoTarget() {
        idleCpu(Subject.MATRIARCH, 2, 1, 1);

        assertThat(results.marks()).isEmpty();
        assertThat(results.text()).doesNotContain("Baseline", "Patroni", "Fault");
    }

    @Test
    void everyLostNodeMustBeReplacedWithinTheLeasePlusOneSecond() {
        outages(Subject.BASELINE, Fault.NODE_LOST, 15_000);
        outages(Subject.MATRIARCH, Fault.NODE_LOST, 9_000, 11_000);
        assertThat(results.marks()).allMatch(Mark::met);

        outages(Subject.MATRIARCH, Fault.NODE_LOST, 11_001);
        assertThat(results.text()).contains("NOT MET: node lost: longest outage 11001 ms");
    }

    @Test
    void sigtermIsReportedWithTheExitOfTheDaemon() {
        outage(Subject.MATRIARCH, Fault.DAEMON_STOPPED, 3000, 0, OptionalLong.of(6000 * MILLI));
        outage(Subject.MATRIARCH, Fault.DAEMON_STOPPED, 1000, 0, OptionalLong.of(2000 * MILLI));
        outages(Subject.PATRONI, Fault.DAEMON_STOPPED, 1600);

        assertThat(results.text())
                .contains("| Matriarch | 2 | 1 | 2000 (1000 to 3000) | 4000 (2000 to 6000) |")
                .contains("NOT MET: SIGTERM to the daemon: 1.25 times");
    }

    @Test
    void splitBrainMissesATarget() {
        outage(Subject.MATRIARCH, Fault.SWITCHOVER, 500, 1, OptionalLong.empty());

        assertThat(results.marks())
                .contains(new Mark("Matriarch rounds with split-brain: 1", false));
    }

    private void dcsOutage(Subject subject, long millis, long resumedMillis, long lostCommits) {
        Round round =
                new Round(
                        Product.MATRIARCH,
                        Fault.DCS_OUTAGE,
                        "node1",
                        "node1",
                        millis * MILLI,
                        0,
                        0,
                        OptionalLong.empty(),
                        OptionalLong.of(resumedMillis * MILLI),
                        lostCommits,
                        0);
        outages.add(new Outage(subject, false, round));
    }

    @Test
    void aLostCommitMissesATargetOnlyInSynchronousMode() {
        dcsOutage(Subject.MATRIARCH, 5000, 500, 3);
        GeneratedResults asynchronous =
                new GeneratedResults(Duration.ofSeconds(10), true, false, false, idle, outages);

        assertThat(results.text()).contains("NOT MET: Matriarch's lost commits: 3");
        assertThat(asynchronous.text())
                .contains("| 500 (500 to 500) | 0 | 3 |")
                .doesNotContain("NOT MET");
    }

    @Test
    void aDcsOutageIsJudgedByTheTimeAfterItsEnd() {
        dcsOutage(Subject.PATRONI, 20, 5, 0);
        dcsOutage(Subject.MATRIARCH, 7000, 2000, 0);
        assertThat(results.marks()).allMatch(Mark::met);

        dcsOutage(Subject.MATRIARCH, 7000, 2002, 0);
        assertThat(results.text()).contains("NOT MET: DCS unreachable for 12 s");
    }

    @Test
    void aCrashWithAHistoryMayStopWritesForTwoSeconds() {
        outages(Subject.MATRIARCH, Fault.BACKEND_KILLED, 2000);
        outages(Subject.MATRIARCH, Fault.POSTMASTER_KILLED, 2001);
        GeneratedResults withHistory =
                new GeneratedResults(Duration.ofSeconds(10), true, true, true, idle, outages);

        assertThat(withHistory.text())
                .contains(
                        "- met: backend killed", "NOT MET: postmaster killed: median outage 2001");
    }
}
