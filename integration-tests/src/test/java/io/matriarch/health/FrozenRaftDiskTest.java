package io.matriarch.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import io.matriarch.election.TestCluster;
import io.matriarch.election.Workload;
import io.matriarch.lab.LabPlan.Store;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The frozen file system also holds the daemon's log and its part of embedded Raft. */
@Tag("real")
@Tag("long")
class FrozenRaftDiskTest {
    private static final Pattern RAFT_LEADER = Pattern.compile("(\\S+) +\\| yes +\\| leader ");

    @RegisterExtension
    static final HealthCluster CLUSTER = new HealthCluster(FrozenRaftDiskTest::start);

    private final TestCluster members = CLUSTER.members();

    private static void start() throws Exception {
        CLUSTER.startWithRaftAndLogOnDataDisk(HealthCluster.plan(Store.RAFT, "failover"));
    }

    @Test
    void failsOverFromARaftFollower() throws Throwable {
        assertFailsOver(placePrimary(false));
    }

    @Test
    void failsOverFromTheRaftLeader() throws Throwable {
        assertFailsOver(placePrimary(true));
    }

    @Test
    void writesContinueIfTheRaftLeaderIsAStandby() throws Throwable {
        Node primary = placePrimary(false);
        Node standby = raftLeader();
        long postmaster = primary.postmaster();

        try (Workload workload = Workload.start(members)) {
            Hang.Thaw thaw = Hang.DATA_DISK_FROZEN.begin(CLUSTER, standby);
            try {
                Duration beyondTheLease = HealthCluster.TTL.plus(HealthCluster.LOOP_WAIT);
                members.during(
                        beyondTheLease,
                        () -> assertThat(primary.status("/primary")).isEqualTo(200));
                workload.awaitCommits(primary);
            } finally {
                thaw.run();
            }
        }

        assertThat(members.awaitHealthy()).isSameAs(primary);
        assertThat(primary.postmaster()).isEqualTo(postmaster);
    }

    private void assertFailsOver(Node primary) throws Throwable {
        Takeover takeover =
                Takeover.run(CLUSTER, primary, Hang.DATA_DISK_FROZEN, members.nodes(), () -> {});
        // A daemon starts only one such failover in 20 timeouts, and the next test may need one.
        primary.stop();
        primary.start();

        assertThat(takeover.time()).isLessThanOrEqualTo(Takeover.LIMIT);
    }

    /** Checks again after a switchover, because Raft can elect another leader meanwhile. */
    private Node placePrimary(boolean onRaftLeader) throws Exception {
        Node primary = CLUSTER.reset();
        Node leader = raftLeader();
        if ((primary == leader) == onRaftLeader) {
            return primary;
        }
        members.switchover(primary, onRaftLeader ? leader : members.others(leader).get(0));
        return placePrimary(onRaftLeader);
    }

    private Node raftLeader() throws Exception {
        members.await("three healthy voters", () -> raftStatus().contains("voters: 3 of 3"));
        Matcher leader = RAFT_LEADER.matcher(raftStatus());
        assertThat(leader.find()).as("a Raft leader").isTrue();
        for (Node node : members.nodes()) {
            Path file = members.lab().directory().resolve(node.name() + ".yml");
            if (Files.readString(file).contains("self_addr: " + leader.group(1))) {
                return node;
            }
        }
        throw new AssertionError("no member has the address " + leader.group(1));
    }

    private String raftStatus() throws Exception {
        return members.lab().tool("", "raft", "status").output();
    }
}
