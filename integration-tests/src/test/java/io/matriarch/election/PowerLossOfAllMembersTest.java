package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.LabPlan;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** All members lose power for longer than the lease. No disk is lost. */
@Tag("real")
@Tag("long")
class PowerLossOfAllMembersTest {
    /** Runs in place of postgres. A crash recovery takes until "finish-recovery" exists. */
    private static final String SLOW_RECOVERY =
            """
            #!/bin/sh
            if [ "$1" = --single ]; then
                touch "%1$s/recovery-started"
                until [ -e "%1$s/finish-recovery" ]; do sleep 0.1; done
            fi
            exec "%2$s/postgres" "$@"
            """;

    @RegisterExtension final TestCluster cluster = new TestCluster();

    @Test
    void inAsynchronousModeTheStandbysWaitForTheCrashRecoveryOfTheLeader() throws Throwable {
        // With a shorter lease, a new daemon's first DCS request can time out on a busy machine.
        // The leader then starts as a standby, without the crash recovery in single-user mode.
        Node leader = cluster.start(Plans.asynchronous());
        List<Node> standbys = cluster.others(leader);
        for (Node standby : standbys) {
            leader.freezeWalSender(standby);
        }
        leader.commitRows("not replicated");
        cutPower(leader);
        slowDownCrashRecovery(leader);

        leader.start();
        try {
            cluster.await("the crash recovery", () -> Files.exists(file("recovery-started")));
            for (Node standby : standbys) {
                standby.start();
            }
            for (Node standby : standbys) {
                cluster.await(
                        standby.name() + " to run", () -> standby.rows("not replicated") == 0);
            }
            cluster.during(
                    Duration.ofSeconds(Plans.TTL),
                    () ->
                            assertThat(standbys)
                                    .filteredOn(Node::isPrimary)
                                    .map(Node::name)
                                    .as("standbys that were promoted without the leader's rows")
                                    .isEmpty());
        } finally {
            Files.createFile(file("finish-recovery"));
        }

        assertThat(cluster.awaitPrimary(cluster.nodes()).rows("not replicated"))
                .isEqualTo(TestCluster.ROWS);
    }

    @Test
    void inStrictModeTheStandbyLeadsAfterTheLeaderHasReturnedAloneAndFailed() throws Throwable {
        LabPlan plan = Plans.withTtl(Plans.strict(Plans.synchronous()), Plans.SHORT_TTL);
        Node leader = cluster.start(plan.withMembers(2));
        Node standby = cluster.awaitSynchronous(leader, cluster.others(leader));
        leader.commitRows("acknowledged");
        cutPower(leader);

        leader.start();
        cluster.awaitPrimary(List.of(leader));
        try (Workload workload = Workload.start(cluster, List.of(leader))) {
            cluster.await(
                    "a commit that waits",
                    () ->
                            !leader.column(
                                            "select 1 from pg_stat_activity where wait_event = 'SyncRep'")
                                    .isEmpty());
            cluster.dcs().awaitRenewal(leader);
            leader.kill();
            assertThat(workload.commits()).as("commits without a standby").isEmpty();
        }
        assertThat(cluster.dcs().listedStandbys()).as("/sync").containsExactly(standby.name());
        standby.start();

        assertThat(cluster.awaitPrimary(List.of(standby)).rows("acknowledged"))
                .isEqualTo(TestCluster.ROWS);
    }

    private void cutPower(Node leader) throws Exception {
        leader.kill();
        for (Node standby : cluster.others(leader)) {
            standby.kill();
        }
        cluster.dcs().awaitNoLeader();
    }

    private void slowDownCrashRecovery(Node node) throws Exception {
        Path binaries = cluster.lab().binaries().postgres();
        Path script = file("slow-postgres");
        Files.writeString(script, SLOW_RECOVERY.formatted(cluster.lab().directory(), binaries));
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
        node.editConfiguration(
                "  pgpass:",
                "  bin_name: {postgres: "
                        + binaries.toRealPath().relativize(script)
                        + "}\n  pgpass:");
    }

    private Path file(String name) {
        return cluster.lab().directory().resolve(name);
    }
}
