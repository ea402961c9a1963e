package io.matriarch.election;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A member is started with the name of the leader, whose daemon is down but whose primary runs. */
@Tag("real")
@Tag("long")
class DuplicateNameTest {
    @RegisterExtension final TestCluster cluster = new TestCluster();

    /** A released lease would cause split-brain, and a renewed lease would prevent the failover. */
    @Test
    void aReplicaWithTheLeadersNameNeitherRenewsNorReleasesTheLease() throws Exception {
        Node primary = cluster.start(Plans.withTtl(Plans.asynchronous(), 30));
        Node namesake = cluster.node("node3");
        namesake.stop();
        namesake.takeNameOf(primary);
        try (Workload workload = Workload.start(cluster)) {
            workload.awaitCommits(primary);

            primary.killDaemon();
            namesake.start();

            workload.awaitCommits(cluster.awaitPrimary(cluster.others(primary)));
            cluster.await("the old primary to stop", () -> !primary.isPrimary());
            workload.assertNoSplitBrain();
        }
    }

    @Test
    void anEmptyMemberWithTheLeadersNameDoesNotEndTheWaitForAPausedLeader() throws Throwable {
        Node primary = cluster.start(Plans.asynchronous());
        Node standby = cluster.node("node2");
        Node namesake = cluster.node("node3");
        namesake.stop();
        Shell.remove(namesake.dataDirectory());
        namesake.takeNameOf(primary);
        cluster.setPaused(true, List.of(primary, standby));
        primary.stop();
        cluster.await("the leader key to expire", () -> cluster.dcs().get("leader").isEmpty());

        namesake.start();
        cluster.await(
                "the member key of the namesake",
                () -> !cluster.dcs().get("members/node1").isEmpty());
        cluster.setPaused(false, List.of(standby));

        cluster.assertPrimariesDuring(Duration.ofSeconds(2 * Plans.TTL), primary);
    }
}
