package io.matriarch.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import io.matriarch.election.TestCluster;
import io.matriarch.lab.LabPlan.Store;
import io.matriarch.lab.ToolRun;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;

/** Without the automatic failover, a hung primary is reported, and the operator can replace it. */
@Tag("real")
@Tag("long")
class ObserveModeTest {
    @RegisterExtension
    static final HealthCluster CLUSTER = new HealthCluster(ObserveModeTest::start);

    private final TestCluster members = CLUSTER.members();

    private static void start() throws Exception {
        CLUSTER.startOnDisks(HealthCluster.plan(Store.ETCD3, "observe"));
    }

    @Test
    void eachHangIsReportedUntilItEnds() throws Throwable {
        Node primary = CLUSTER.reset();
        long postmaster = primary.postmaster();
        for (Hang hang : Hang.values()) {
            assertThat(metric(primary, hang)).isZero();
            Hang.Thaw thaw = hang.begin(CLUSTER, primary);
            try {
                awaitReport(primary, hang);
            } finally {
                thaw.run();
            }
            members.await(
                    "the primary to recover from " + hang,
                    () ->
                            HealthCluster.failedProbes(primary).isEmpty()
                                    && primary.status("/primary") == 200);
            assertThat(metric(primary, hang)).isZero();
        }
        assertThat(primary.postmaster()).isEqualTo(postmaster);
    }

    @Test
    void onlyTheOperatorFailsOver() throws Throwable {
        Node primary = CLUSTER.reset();
        Node candidate = members.others(primary).get(0);
        Hang hang = Hang.ALL_PROCESSES_STOPPED;
        replaces(
                primary,
                candidate,
                hang,
                () -> {
                    awaitReport(primary, hang);
                    // After this time, a lease that is not renewed has expired.
                    members.during(
                            HealthCluster.TTL.plus(HealthCluster.LOOP_WAIT),
                            () -> assertReported(primary, hang));
                    failOver(candidate);
                });
    }

    @Test
    void switchoverIsRefusedWhileThePrimaryHangs() throws Throwable {
        Node primary = CLUSTER.reset();
        Node candidate = members.others(primary).get(0);
        Hang hang = Hang.POSTMASTER_STOPPED;
        replaces(
                primary,
                candidate,
                hang,
                () -> {
                    awaitReport(primary, hang);
                    ToolRun run = matriarchctl("switchover", candidate);
                    assertThat(run.code()).as(run.output()).isNotZero();
                    assertThat(run.output() + primary.logLines("switchover"))
                            .contains("needs a clean shutdown", "matriarchctl failover");
                    assertReported(primary, hang);
                    failOver(candidate);
                });
    }

    @Test
    void switchoverWorksWithoutAFreeConnection() throws Exception {
        Node primary = CLUSTER.reset();
        Node candidate = members.others(primary).get(0);
        try (ConnectionHog hog = new ConnectionHog(primary)) {
            hog.takeFreeConnections();

            ToolRun run = matriarchctl("switchover", candidate);

            assertThat(run.code()).as(run.output()).isZero();
            assertThat(members.awaitHealthy().name()).isEqualTo(candidate.name());
        }
    }

    @Test
    void failoverWorksWhileTheDataDiskIsFrozen() throws Throwable {
        Node primary = CLUSTER.reset();
        Node candidate = members.others(primary).get(0);
        Hang hang = Hang.DATA_DISK_FROZEN;
        replaces(
                primary,
                candidate,
                hang,
                () -> {
                    awaitReport(primary, hang);
                    failOver(candidate);
                });
    }

    @Test
    void failoverWorksWithoutProbes() throws Throwable {
        Node primary = CLUSTER.reset();
        Node candidate = members.others(primary).get(0);
        CLUSTER.setMode(primary, "off");
        try {
            replaces(primary, candidate, Hang.ALL_PROCESSES_STOPPED, () -> failOver(candidate));
        } finally {
            CLUSTER.setMode(candidate, "observe");
        }
    }

    private void replaces(Node primary, Node candidate, Hang hang, Executable operator)
            throws Throwable {
        Takeover takeover = Takeover.run(CLUSTER, primary, hang, members.nodes(), operator);
        assertThat(takeover.newPrimary().name()).isEqualTo(candidate.name());
    }

    private void failOver(Node candidate) throws Exception {
        ToolRun run = matriarchctl("failover", candidate);
        assertThat(run.code()).as(run.output()).isZero();
    }

    private ToolRun matriarchctl(String command, Node candidate) throws Exception {
        return members.lab().tool("", command, "--candidate", candidate.name(), "--force");
    }

    private void awaitReport(Node primary, Hang hang) {
        Duration limit = HealthCluster.TIMEOUT.plusSeconds(20);
        Awaitility.await("the report of " + hang)
                .atMost(limit)
                .pollInterval(Duration.ofMillis(300))
                .untilAsserted(() -> assertReported(primary, hang));
    }

    private void assertReported(Node primary, Hang hang) throws Exception {
        assertThat(HealthCluster.failedProbes(primary)).contains(hang.probe());
        assertThat(metric(primary, hang)).isOne();
        for (String path : List.of("/primary", "/read-write", "/health", "/replica")) {
            assertThat(primary.status(path)).as(path).isEqualTo(503);
        }
        assertThat(primary.status("/leader")).as("/leader").isEqualTo(200);
    }

    private static double metric(Node node, Hang hang) throws Exception {
        List<String> samples =
                node.request("GET", "/metrics", "")
                        .body()
                        .lines()
                        .filter(line -> line.startsWith("matriarch_health_probe_failed{"))
                        .filter(line -> line.contains("probe=\"" + hang.probe() + "\""))
                        .toList();
        assertThat(samples).as("samples for the probe %s", hang.probe()).hasSize(1);
        return Double.parseDouble(samples.get(0).substring(samples.get(0).lastIndexOf(' ')));
    }
}
