package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.LabPlan.Store;
import io.matriarch.lab.Signals;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The operator changes {@code short_ttl} on a running cluster. The election must use the lease that
 * the leader holds, and not the one with which the standbys were started.
 */
@Tag("real")
@Tag("long")
class ChangedLeaseTest {
    private static final int LONG_LEASE = 15;
    private static final int SHORT_LEASE = 5;

    @RegisterExtension final TestCluster cluster = new TestCluster();

    @Test
    void aShortenedLeaseShortensTheFailoverOnEtcd() throws Throwable {
        shortensTheFailover(Store.ETCD3);
    }

    @Test
    void aShortenedLeaseShortensTheFailoverOnEmbeddedRaft() throws Throwable {
        shortensTheFailover(Store.RAFT);
    }

    private void shortensTheFailover(Store store) throws Throwable {
        Node primary = cluster.start(Plans.withTtl(Plans.asynchronous(), LONG_LEASE).on(store));
        List<Node> standbys = cluster.others(primary);
        try (Workload workload = Workload.start(cluster)) {
            setLease(primary, SHORT_LEASE);
            // For this long, a standby cannot rule out that the leader still holds the old lease.
            cluster.during(
                    Duration.ofSeconds(LONG_LEASE),
                    () -> assertThat(primary.isPrimary()).as("the leader still leads").isTrue());

            primary.kill();

            cluster.awaitWithin(
                    Duration.ofSeconds(SHORT_LEASE + 7),
                    "a failover after the short lease",
                    () -> standbys.stream().anyMatch(Node::isPrimary));
            workload.awaitCommits(cluster.awaitPrimary(standbys));
            workload.assertNoSplitBrain();
        }
    }

    /** The daemon is frozen, so its primary accepts writes until the guardian stops it. */
    @Test
    void aLengthenedLeaseIsWaitedOutAfterTheLeaderKeyIsDeleted() throws Throwable {
        Node primary =
                cluster.start(Plans.withTtl(Plans.asynchronous(), SHORT_LEASE).withMembers(2));
        try (Workload workload = Workload.start(cluster)) {
            setLease(primary, LONG_LEASE);
            workload.awaitCommits(primary);
            cluster.dcs().awaitRenewal(primary);

            Signals.freeze(primary.daemon().pid());
            try {
                cluster.dcs().deleteLeaderKey(primary);
                workload.awaitCommits(cluster.awaitPrimary(cluster.others(primary)));
            } finally {
                Signals.thaw(primary.daemon().pid());
            }

            workload.assertNoSplitBrain();
        }
    }

    private void setLease(Node primary, int seconds) throws Exception {
        HttpResponse<String> response =
                primary.request("PATCH", "/config", "{\"short_ttl\": " + seconds + "}");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        String metric = "matriarch_lease_seconds\\S* " + seconds + "(\\.0+)?";
        for (Node node : cluster.nodes()) {
            cluster.await(
                    "a lease of " + seconds + " s on " + node.name(),
                    () ->
                            node.request("GET", "/metrics", "")
                                    .body()
                                    .lines()
                                    .anyMatch(line -> line.matches(metric)));
        }
    }
}
