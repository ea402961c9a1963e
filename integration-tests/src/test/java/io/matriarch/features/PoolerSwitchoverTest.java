package io.matriarch.features;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.matriarch.election.Node;
import io.matriarch.election.TestCluster;
import io.matriarch.endtoend.PoolerClients;
import io.matriarch.endtoend.PoolerHosts;
import io.matriarch.endtoend.PoolerLoad;
import io.matriarch.lab.Lab;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.ToolRun;
import java.sql.Connection;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A switchover behind a PgBouncer that was set up as the manual says. */
@Tag("real")
class PoolerSwitchoverTest {
    @RegisterExtension final TestCluster cluster = new TestCluster();

    @Test
    void clientsSeeNoError() throws Exception {
        Node primary = cluster.start(LabPlan.three().withMembers(2).timed(30, 2, 10));
        Node replica = cluster.others(primary).get(0);
        Lab lab = cluster.lab();
        PoolerHosts pooler = new PoolerHosts(lab, PoolerHosts.Route.DIRECT);
        PoolerClients clients = new PoolerClients(lab, pooler, primary.name());
        pooler.setUp("pause_timeout: 120", "resume_timeout: 120");
        cluster.await("the pooler", () -> clients.writes(0));
        cluster.awaitReplication(primary, List.of(replica));

        try (PoolerLoad pgbench = clients.load(0);
                Connection open = clients.transaction(0)) {
            awaitPgbench(primary);
            FutureTask<ToolRun> switchover =
                    new FutureTask<>(() -> lab.tool("", "switchover", "demo", "--force"));
            new Thread(switchover, "switchover").start();
            cluster.await("the pause", () -> pooler.isPaused(0) || switchover.isDone());

            assertThatCode(open::commit).as("an open transaction").doesNotThrowAnyException();
            assertThat(switchover.get().code()).as(switchover.get().output()).isZero();
            assertThat(cluster.awaitHealthy()).isSameAs(replica);
            awaitPgbench(replica);
            pgbench.finish();
        }
    }

    private void awaitPgbench(Node primary) throws Exception {
        String count = "select count(*) from pgbench_history";
        long before = Long.parseLong(primary.value(count));
        cluster.await(
                "transactions on " + primary.name(),
                () -> Long.parseLong(primary.value(count)) > before + 20);
    }
}
