package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.Signals;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * In quorum mode, a standby stalls in a bulk load, and {@code /sync} lists it again before it has
 * caught up. It has lost nothing that it confirmed, so it counts in the quorum of a failover.
 */
@Tag("real")
@Tag("long")
class LaggingQuorumStandbyTest {
    /** 64 MB of WAL, which is much more than the socket buffers of a standby hold. */
    private static final String BULK_LOAD =
            "select pg_logical_emit_message(true, 'load', repeat('x', 1048576))"
                    + " from generate_series(1, 64)";

    private static final Duration FAILOVER_LIMIT = Duration.ofSeconds(45);

    @RegisterExtension final TestCluster cluster = new TestCluster();

    private Node leader;
    private Node lagging;

    @Test
    void theOtherStandbyTakesOverWithEveryCommit() throws Exception {
        leader = cluster.start(Plans.withTtl(Plans.quorum(), Plans.SHORT_TTL));
        Node successor = cluster.awaitSynchronous(leader, List.of(cluster.node("node2")));
        lagging = cluster.awaitSynchronous(leader, List.of(cluster.node("node3")));
        long receiver = lagging.walReceiver();

        Signals.freeze(receiver);
        try {
            leader.execute(BULK_LOAD);
            cluster.dcs().awaitListed(successor);
            leader.commitRows("unlisted");
            cluster.dcs().awaitFloor(leader);

            receiveBufferedWal(receiver);
            keepSlowStandbysListed();
            cluster.dcs().awaitListed(successor, lagging);
            leader.commitRows("listed");
            cluster.dcs().awaitFloor(leader);
            leader.kill();
        } finally {
            Signals.thaw(receiver);
        }

        cluster.awaitWithin(
                FAILOVER_LIMIT, "the promotion of " + successor.name(), successor::isPrimary);
        assertThat(successor.rows("unlisted")).isEqualTo(TestCluster.ROWS);
        assertThat(successor.rows("listed")).isEqualTo(TestCluster.ROWS);
    }

    /**
     * Lets the frozen WAL receiver confirm what its socket holds, and freezes it again. The WAL
     * sender is frozen meanwhile, so the standby cannot catch up, however fast the machine is.
     */
    private void receiveBufferedWal(long receiver) throws Exception {
        long sender = Long.parseLong(leader.walSender(lagging, "pid"));
        String received = "select pg_last_wal_receive_lsn()";
        String stalledAt = lagging.value(received);
        Signals.freeze(sender);
        try {
            Signals.thaw(receiver);
            cluster.await(
                    "more WAL on the standby", () -> !lagging.value(received).equals(stalledAt));
            Signals.freeze(receiver);
        } finally {
            Signals.thaw(sender);
        }
    }

    /** Otherwise the leader would remove the frozen standby again after a few seconds. */
    private void keepSlowStandbysListed() throws Exception {
        HttpResponse<String> response =
                leader.request("PATCH", "/config", "{\"maximum_silence_on_syncnode\": 600}");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }
}
