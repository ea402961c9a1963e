package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.LabPlan;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A standby has WAL that is not part of the history of the current primary. */
@Tag("real")
@Tag("long")
class DivergedStandbyTest {
    @RegisterExtension final TestCluster cluster = new TestCluster();

    @Test
    void aStandbyOnAnAbandonedTimelineFailsItsHealthCheckUntilItIsRewound() throws Exception {
        Node diverged = abandonATimeline(Plans.asynchronous());

        diverged.start();

        cluster.await("/replica to return 200", () -> diverged.status("/replica") == 200);
        cluster.await("a query on " + diverged.name(), () -> diverged.rows("abandoned") >= 0);
        assertThat(diverged.rows("abandoned")).as("abandoned rows on a healthy replica").isZero();
        cluster.awaitHealthy().commitRows("current");
        cluster.await("the new rows", () -> diverged.rows("current") == TestCluster.ROWS);
    }

    /** Without pg_rewind, the standby is certain to be still diverged at the failover. */
    @Test
    void aStandbyOnAnAbandonedTimelineIsNotPromoted() throws Throwable {
        Node diverged =
                abandonATimeline(
                        Plans.replace(
                                Plans.asynchronous(),
                                "use_pg_rewind: true",
                                "use_pg_rewind: false"));
        Node primary = cluster.node("node1");
        Node current = cluster.others(primary, diverged).get(0);
        diverged.start();
        cluster.await("the REST API of " + diverged.name(), () -> diverged.status("/replica") != 0);
        Set<Integer> statuses = new TreeSet<>();
        cluster.during(
                Duration.ofSeconds(Plans.TTL), () -> statuses.add(diverged.status("/replica")));

        primary.commitRows("current");
        cluster.awaitReplication(primary, List.of(current));
        primary.kill();

        Node promoted = cluster.awaitPrimary(cluster.others(primary));
        assertThat(promoted.rows("current"))
                .as("rows on %s", promoted.name())
                .isEqualTo(TestCluster.ROWS);
        assertThat(promoted.name()).isEqualTo(current.name());
        assertThat(statuses).as("/replica on the diverged standby").containsExactly(503);
    }

    /**
     * The standby reads the new timeline's history file from the archive, so PostgreSQL refuses to
     * start: "requested timeline 2 is not a child of this server's history".
     */
    @Test
    void aStoppedStandbyWithWalPastTheForkIsRewound() throws Exception {
        String archive = TestCluster.DIRECTORY + "/archived-%f";
        LabPlan plan =
                Plans.replace(
                        Plans.asynchronous(),
                        "    unix_socket_directories:",
                        "    archive_mode: 'on'\n"
                                + "    archive_command: 'case %f in *.history) cp %p "
                                + archive
                                + ";; esac'\n"
                                + "    unix_socket_directories:");
        Node primary =
                cluster.start(
                        Plans.withPostgresql(
                                plan,
                                "node3",
                                "recovery_conf: {restore_command: 'cp " + archive + " %p'}"));
        Node behind = cluster.node("node2");
        Node ahead = cluster.node("node3");
        primary.freezeWalSender(behind);
        primary.execute("checkpoint");
        primary.commitRows("abandoned");
        cluster.await("the rows on node3", () -> ahead.rows("abandoned") == TestCluster.ROWS);
        ahead.stop();
        primary.kill();
        cluster.awaitPrimary(List.of(behind)).commitRows("current");
        Path history = cluster.lab().directory().resolve("archived-00000002.history");
        cluster.await("the archived history file", () -> Files.exists(history));

        ahead.start();

        cluster.await("the new rows on node3", () -> ahead.rows("current") == TestCluster.ROWS);
        assertThat(ahead.rows("abandoned")).isZero();
    }

    /**
     * Promotes node1 while the members on a newer timeline are down, and clones one of them again.
     *
     * @return the other one, which is stopped and has three more WAL segments than node1
     */
    private Node abandonATimeline(LabPlan plan) throws Exception {
        Node first = cluster.start(Plans.withoutLagLimit(plan));
        first.kill();
        Node second = cluster.awaitPrimary(cluster.others(first));
        Node third = cluster.others(first, second).get(0);
        for (int segment = 0; segment < 3; segment++) {
            second.execute("insert into commits values ('segment-" + segment + "')");
            second.execute("select pg_switch_wal()");
        }
        second.commitRows("abandoned");
        cluster.await(
                "the rows on " + third.name(), () -> third.rows("abandoned") == TestCluster.ROWS);
        third.kill();
        second.kill();

        first.start();
        cluster.awaitPrimary(List.of(first));
        Shell.remove(second.dataDirectory());
        second.start();
        cluster.awaitReplication(first, List.of(second));
        return third;
    }
}
