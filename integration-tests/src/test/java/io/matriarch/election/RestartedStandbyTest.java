package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A standby that restarts with a replay backlog has more WAL than PostgreSQL reports. */
@Tag("real")
@Tag("long")
class RestartedStandbyTest {
    @RegisterExtension final TestCluster cluster = new TestCluster();

    @Test
    void commitsThatAQuorumStandbyHasNotReplayedSurviveItsRestart() throws Exception {
        Node primary =
                cluster.start(
                        Plans.withPostgresql(
                                Plans.quorum(),
                                "node2",
                                "recovery_conf: {recovery_min_apply_delay: 45s}"));
        Node delayed = cluster.node("node2");
        Node behind = cluster.node("node3");
        cluster.awaitSynchronous(primary, List.of(delayed));
        cluster.awaitSynchronous(primary, List.of(behind));

        primary.freezeWalSender(behind);
        primary.commitRows("acknowledged");
        primary.kill();
        delayed.killPostmaster();

        Node promoted = cluster.awaitPrimary(cluster.others(primary));
        assertThat(promoted.rows("acknowledged"))
                .as("rows on %s", promoted.name())
                .isEqualTo(TestCluster.ROWS);
    }
}
