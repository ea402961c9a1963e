package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.LabPlan;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The only standby in strict mode gets older data, and the leader loses power before that standby
 * has caught up. The standby is still in {@code /sync}, but it lacks acknowledged commits.
 */
@Tag("real")
@Tag("long")
class StandbyWithOlderDataTest {
    @RegisterExtension final TestCluster cluster = new TestCluster();

    private Node primary;
    private Node standby;

    @Test
    void aStandbyThatWasReinitializedFromAnOldBackupIsNotPromoted() throws Throwable {
        start(OldBackup.restoredBy(strict(), List.of("node2")));
        OldBackup backup = OldBackup.take(cluster, primary);
        primary.commitRows("acknowledged");

        backup.hold(standby.name());
        HttpResponse<String> response = standby.request("POST", "/reinitialize", "{}");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        cluster.await("the restore", () -> backup.hasStarted(standby.name()));
        primary.kill();
        backup.release(standby.name());

        assertClusterWaitsForTheFormerLeader();
    }

    /** The snapshot includes matriarch.term, so the member keeps its ID. */
    @Test
    void aStandbyThatWasRevertedToAnOldSnapshotIsNotPromoted() throws Throwable {
        start(strict());
        takeSnapshot();
        primary.commitRows("acknowledged");
        cluster.dcs().awaitFloor(primary);

        standby.stop();
        Shell.copy(file("snapshot"), standby.dataDirectory());
        primary.kill();
        standby.start();

        assertClusterWaitsForTheFormerLeader();
    }

    /** The archive takes the standby past the floor, but lacks the last commits. */
    @ParameterizedTest(name = "the DCS is down at its start: {0}")
    @ValueSource(booleans = {false, true})
    void aSnapshotThatReplaysTheWalArchiveIsNotPromoted(boolean withoutDcs) throws Throwable {
        start(Plans.withWalArchive(Plans.strict(Plans.synchronous())).withMembers(2));
        takeSnapshot();
        primary.commitRows("archived");
        cluster.dcs().awaitFloor(primary);
        // Without its daemon, the primary publishes no later floor.
        primary.killDaemon();
        String segment = primary.value("select pg_walfile_name(pg_switch_wal())");
        primary.commitRows("acknowledged");
        cluster.await("the archived segment", () -> Files.exists(cluster.archived(segment)));
        primary.kill();
        standby.stop();
        Shell.copy(file("snapshot"), standby.dataDirectory());

        if (withoutDcs) {
            cluster.dcs().killServers();
            standby.start();
            cluster.await("a read-only server", () -> standby.rows("archived") == 0);
            cluster.during(
                    Duration.ofSeconds(2), () -> assertThat(standby.rows("archived")).isZero());
            cluster.lab().startStore();
        } else {
            standby.start();
        }

        cluster.await("the archived rows", () -> standby.rows("archived") == TestCluster.ROWS);
        assertClusterWaitsForTheFormerLeader();
        assertThat(standby.logLines("this member has confirmed WAL up to")).hasSize(1);
    }

    private void takeSnapshot() throws Exception {
        Path term = standby.dataDirectory().resolve("matriarch.term");
        cluster.await(
                "a saved term that lists the standby",
                () -> Files.readString(term).contains("\"standbys\":[\"node2\"]"));
        standby.snapshot(file("snapshot"));
    }

    private static LabPlan strict() {
        return Plans.withTtl(Plans.strict(Plans.synchronous()), Plans.SHORT_TTL).withMembers(2);
    }

    private void start(LabPlan plan) throws Exception {
        primary = cluster.start(plan);
        standby = cluster.awaitSynchronous(primary, cluster.others(primary));
    }

    private Path file(String name) {
        return cluster.lab().directory().resolve(name);
    }

    private void assertClusterWaitsForTheFormerLeader() throws Throwable {
        cluster.await("the standby to run on old data", () -> standby.rows("acknowledged") == 0);
        cluster.await(
                "the lease to expire", () -> !cluster.dcs().get("leader").equals(primary.name()));
        cluster.during(
                Duration.ofSeconds(Plans.SHORT_TTL),
                () ->
                        assertThat(standby.isPrimary())
                                .as("the standby without the acknowledged rows is a primary")
                                .isFalse());

        primary.start();

        // The standby may lead now, once it has fetched the former leader's WAL.
        assertThat(cluster.awaitPrimary(cluster.nodes()).rows("acknowledged"))
                .isEqualTo(TestCluster.ROWS);
        for (Node node : cluster.nodes()) {
            cluster.await(
                    "the rows on " + node.name(),
                    () -> node.rows("acknowledged") == TestCluster.ROWS);
        }
    }
}
