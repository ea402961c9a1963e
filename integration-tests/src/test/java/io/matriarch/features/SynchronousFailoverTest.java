package io.matriarch.features;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import io.matriarch.election.Plans;
import io.matriarch.election.TestCluster;
import io.matriarch.lab.LabPlan;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** In synchronous mode, commits wait for a standby, and only that standby can be promoted. */
@Tag("real")
class SynchronousFailoverTest {
    private static final String WAITING_COMMITS =
            "select pid from pg_stat_activity where wait_event = 'SyncRep'";

    @RegisterExtension final TestCluster cluster = new TestCluster();

    @Test
    void noAcknowledgedCommitIsLost() throws Exception {
        LabPlan plan = Plans.withDynamic(LabPlan.three().timed(20, 2, 8), "synchronous_mode: true");
        // Otherwise the leader would replace the standby whose WAL sender is frozen below.
        Node primary = cluster.start(Plans.withDynamic(plan, "maximum_silence_on_syncnode: 300"));
        Node synchronous = cluster.awaitSynchronous(primary, cluster.others(primary));
        Node behind = cluster.others(primary, synchronous).get(0);

        primary.freezeWalSender(behind);
        primary.commitRows("acknowledged");
        primary.freezeWalSender(synchronous);
        assertThatCommitsWait(primary);

        primary.kill();
        synchronous.kill();
        cluster.await(
                "an election on " + behind.name(),
                () ->
                        behind.isPrimary()
                                || !behind.logLines("is not a synchronous standby").isEmpty());
        assertThat(behind.isPrimary()).as("promotion of the asynchronous standby").isFalse();
        assertThat(behind.rows("acknowledged")).as("rows on the asynchronous standby").isZero();

        synchronous.start();
        Node promoted = cluster.awaitPrimary(cluster.others(primary));
        assertThat(promoted.rows("acknowledged"))
                .as("rows on %s", promoted.name())
                .isEqualTo(TestCluster.ROWS);
    }

    /** The commit fails later, when the primary is killed. */
    private void assertThatCommitsWait(Node primary) {
        FutureTask<Void> commit =
                new FutureTask<>(
                        () -> {
                            primary.execute("insert into commits values ('unconfirmed')");
                            return null;
                        });
        new Thread(commit, "commit").start();
        cluster.await(
                "the commit", () -> commit.isDone() || !primary.column(WAITING_COMMITS).isEmpty());
        assertThat(commit).as("a commit that no standby has received").isNotDone();
    }
}
