package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.LabPlan;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** In strict mode, the last standby is promoted, so commits have to wait. */
@Tag("real")
@Tag("long")
class StrictModeWithoutStandbyTest {
    private static final String WARNING =
            "No active replication connections from Patroni members and synchronous_mode_strict is requested";

    @RegisterExtension final TestCluster cluster = new TestCluster();

    @Test
    void theNewPrimaryWarnsOnceAndWaitsForTheFormerLeader() throws Throwable {
        warnsOnceAndWaits(Plans.synchronous());
    }

    @Test
    void theNewPrimaryWarnsOnceAndWaitsForTheFormerLeaderInQuorumMode() throws Throwable {
        warnsOnceAndWaits(Plans.quorum());
    }

    /** Patroni's acceptance suite stops the leader's daemon, and then looks for the warning. */
    @Test
    void theWarningComesSoonIfNoStandbyIsOnItsWay() throws Exception {
        Node former = cluster.start(Plans.strict(Plans.synchronous()).withMembers(2));
        Node promoted = cluster.awaitSynchronous(former, cluster.others(former));
        promoted.clearLog();

        former.stop();
        cluster.awaitPrimary(List.of(promoted));

        cluster.awaitWithin(
                Duration.ofSeconds(3), "the warning", () -> !promoted.logLines(WARNING).isEmpty());
    }

    private void warnsOnceAndWaits(LabPlan plan) throws Throwable {
        Node former = cluster.start(Plans.strict(plan).withMembers(2));
        Node promoted = cluster.awaitSynchronous(former, cluster.others(former));
        former.kill();
        cluster.awaitPrimary(List.of(promoted));

        try (Workload workload = Workload.start(cluster)) {
            cluster.during(
                    Duration.ofSeconds(5 * Plans.LOOP_WAIT),
                    () -> assertThat(workload.history().commits()).isEmpty());

            assertThat(promoted.logLines(WARNING))
                    .as("warnings")
                    .singleElement()
                    .asString()
                    .contains("WARNING");
            assertThat(promoted.value("show synchronous_standby_names")).contains(former.name());
            JsonNode sync = new ObjectMapper().readTree(cluster.dcs().get("sync"));
            assertThat(sync.path("leader").asString()).isEqualTo(promoted.name());
            assertThat(sync.path("sync_standby").asString()).isEqualTo(former.name());
            assertThat(sync.path("quorum").asInt()).isZero();

            former.start();
            workload.awaitCommits(promoted);
        }
    }
}
