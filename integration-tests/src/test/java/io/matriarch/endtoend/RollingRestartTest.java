package io.matriarch.endtoend;

import static io.matriarch.endtoend.RollingRestarts.tool;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import io.matriarch.election.Plans;
import io.matriarch.election.TestCluster;
import io.matriarch.election.Workload;
import io.matriarch.lab.Binaries;
import io.matriarch.lab.Lab;
import io.matriarch.lab.LabException;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.Peer;
import io.matriarch.lab.Signals;
import io.matriarch.lab.ToolRun;
import io.matriarch.lab.TwoSites;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@code matriarchctl restart --rolling} on real clusters. */
@Tag("real")
@Tag("long")
class RollingRestartTest {
    private static final LabPlan PLAN = LabPlan.three().timed(30, 2, 10);

    @RegisterExtension final TestCluster cluster = new TestCluster();
    private final RollingRestarts restarts = new RollingRestarts(cluster);

    @Test
    void limitsAndBinariesChangeUnderLoad() throws Exception {
        Path installed = Binaries.find().postgres().toRealPath();
        LabPlan plan = Plans.withDynamic(PLAN, "synchronous_mode: true");
        cluster.prepare(
                Plans.replace(
                        plan,
                        "bin_dir: " + Binaries.find().postgres(),
                        "bin_dir: @DIRECTORY@/pg/bin"));
        Lab lab = cluster.lab();
        Runbook runbook = new Runbook(lab, "Rolling restart");
        runbook.shell(
                "mkdir pg && cp -RL %1$s pg/bin && ln -s %1$s/../lib %1$s/../share pg && chmod -R a+rX pg"
                        .formatted(installed),
                "");
        Node first = cluster.startMembers();
        cluster.awaitSynchronous(first, cluster.others(first));

        try (Workload load = Workload.start(cluster)) {
            restarts.assertRolls(1, runbook::run);
            restarts.assertOnAll("max_connections", "200");

            // As a package manager does, replace the file that the running servers have open.
            runbook.shell("cd pg/bin && cp -p postgres new && mv new postgres", "");
            restarts.assertRolls(1, runbook::run);
            runbook.assertFinished();
            for (long postmaster : postmasters(cluster).values()) {
                String file = lab.directory().resolve("pg/bin/postgres").toString();
                List<String> same = List.of("test", "/proc/" + postmaster + "/exe", "-ef", file);
                assertThat(lab.startBeside(same, "test.log").waitFor()).isZero();
            }

            restarts.assertRolls(0, () -> restarts.change("--pg", "max_connections=60"));
            restarts.assertOnAll("max_connections", "60");

            restarts.assertRolls(
                    0,
                    () ->
                            restarts.change(
                                    "--pg", "max_connections=50", "--pg", "max_wal_senders=15"));
            restarts.assertOnAll("max_connections", "50");
            restarts.assertOnAll("max_wal_senders", "15");

            Node primary = cluster.awaitHealthy();
            load.awaitCommits(primary);
            load.assertNoSplitBrain();
            load.assertNoLoss(primary);
        }
    }

    @Test
    void aFailedOrKilledRunResumes() throws Exception {
        Node primary = cluster.start(PLAN);
        Lab lab = cluster.lab();
        Node broken = cluster.node("node3");
        Path settings = broken.dataDirectory().resolve("postgresql.auto.conf");
        // The restart check does not notice the missing certificate.
        Files.writeString(settings, "ssl = on\n");
        long untouched = primary.postmaster();

        ToolRun failed = tool(lab, "restart", "demo", "--rolling", "--force", "--timeout", "60");
        assertThat(failed.code()).isEqualTo(3);
        assertThat(primary.postmaster()).isEqualTo(untouched);
        assertThat(tool(lab, "list").output()).contains("rolling restart has stopped at step 2");
        assertThat(tool(lab, "restart", "demo", "--rolling", "--force").output())
                .contains("node3 is not running");

        Files.writeString(settings, "");
        cluster.awaitHealthy();
        long finished = cluster.node("node2").postmaster();
        Runbook runbook = new Runbook(lab, "Interrupted procedures");
        restarts.assertRolls(1, runbook::run);
        assertThat(cluster.node("node2").postmaster()).isEqualTo(finished);

        // A replica whose replay is paused keeps the next run in its first step.
        primary.execute("select pg_wal_replay_pause()");
        cluster.awaitHealthy().execute("create table more ()");
        List<String> command =
                lab.toolOf(LabPlan.Product.MATRIARCH, "restart", "demo", "--rolling", "--force");
        Process owner = lab.startBeside(command, "owner.log");
        cluster.await(
                "the run",
                () -> primary.request("GET", "/cluster", "").body().contains("is at step 1"));
        assertThat(tool(lab, "restart", "demo", "--rolling", "--force").output())
                .contains("another matriarchctl is running");
        Signals.kill(owner.pid());
        assertThat(runbook.run()).contains("is cancelled");
        runbook.assertFinished();
        assertThat(tool(lab, "list").output()).doesNotContain("rolling restart");
    }

    @Test
    void strictQuorumWithACascadingAndANofailoverReplica() throws Exception {
        LabPlan plan = Plans.withDynamic(PLAN.withMembers(4), "synchronous_mode: quorum");
        LabPlan strict = Plans.withDynamic(plan, "synchronous_mode_strict: true");
        Map<String, String> tags =
                Map.of("node3", "nofailover: true", "node4", "replicatefrom: node3");
        cluster.prepare(
                strict.customized(
                        (member, yaml) ->
                                strict.customize()
                                        .apply(member, yaml)
                                        .replace(
                                                "nofailover: false",
                                                tags.getOrDefault(member, "nofailover: false"))));
        Node first = cluster.node("node1");
        first.start();
        cluster.awaitPrimary(List.of(first));
        for (Node node : cluster.others(first)) {
            node.start();
        }
        cluster.lab().awaitWhole(Course.PATIENCE);
        cluster.awaitSynchronous(first, List.of(cluster.node("node2")));
        // Until node3 streams, node4 follows the leader, and could be listed and promoted.
        String downstream = "select application_name from pg_stat_replication";
        cluster.await(
                "node4 to follow node3 and to leave the synchronous set",
                () ->
                        cluster.node("node3").column(downstream).contains("node4")
                                && cluster.node("node4").status("/async") == 200);
        first.execute("create table commits (id text primary key)");

        try (Workload load = Workload.start(cluster)) {
            restarts.assertRolls(1, () -> restarts.change("--pg", "max_connections=70"));
            restarts.assertOnAll("max_connections", "70");
            load.awaitCommits(cluster.node("node2"));
            load.assertNoLoss(cluster.node("node2"));
        }
    }

    @Test
    void aSingleMemberRestartsInPlace() throws Exception {
        cluster.start(PLAN.withMembers(1));
        assertThat(restarts.assertRolls(0, () -> restarts.change("--pg", "max_connections=70")))
                .contains("there is no replica");
        restarts.assertOnAll("max_connections", "70");
    }

    @Test
    void aPatroniMemberIsRestartedAsReplicaAndAsLeader() throws Exception {
        Assumptions.assumeTrue(
                Peer.find().isPresent(), "no Patroni on this machine; dev/patroni installs one");
        cluster.prepare(PLAN.withMembers(2));
        Lab lab = cluster.lab();
        cluster.node("node1").start();
        cluster.awaitPrimary(List.of(cluster.node("node1")));
        lab.startDaemon(lab.member("node2"), LabPlan.Product.PEER);
        cluster.awaitHealthy();

        restarts.assertRolls(1, () -> restarts.change("--pg", "max_connections=70"));
        restarts.assertRolls(0, () -> restarts.change("--pg", "max_connections=60"));
        restarts.assertOnAll("max_connections", "60");
        restarts.assertRolls(1, () -> restarts.change("--pg", "max_connections=80"));
        restarts.assertOnAll("max_connections", "80");
    }

    @Test
    void aStandbyClusterRaisesALimit() throws Exception {
        try (TwoSites sites = TwoSites.prepare(PLAN.withMembers(2), Course.home(), Duration.ZERO)) {
            sites.start();
            Lab standby = sites.second();
            String leader = standby.picture().standbyLeader().orElseThrow();
            try (DownMembers down = new DownMembers(standby)) {
                RollingRestarts.change(standby, "--pg", "max_connections=70");
                assertThat(down.seen()).hasSize(2).allMatch(members -> members.size() == 1);
            }
            assertThat(standby.picture().standbyLeader().orElseThrow()).isNotEqualTo(leader);
            sites.awaitFollowing(standby);
        }
    }

    static Map<String, Long> postmasters(TestCluster cluster) throws LabException {
        Map<String, Long> pids = new TreeMap<>();
        for (Node node : cluster.nodes()) {
            pids.put(node.name(), node.postmaster());
        }
        return pids;
    }
}
