package io.matriarch.demo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.ClusterPicture;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class DemoOutputTest {
    private static final ClusterPicture HEALTHY =
            cluster("a leader running 1", "b sync_standby streaming 1", "c replica streaming 1");

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final DemoOutput output =
            new DemoOutput(
                    new PrintStream(out, true, UTF_8),
                    new PrintStream(err, true, UTF_8),
                    Clock.fixed(Instant.parse("2026-01-01T12:00:00Z"), ZoneOffset.UTC));

    /** Each member is "name role state timeline". */
    private static ClusterPicture cluster(String... members) {
        return new ClusterPicture(
                Arrays.stream(members)
                        .map(member -> member.split(" ", -1))
                        .map(m -> new ClusterPicture.Row(m[0], m[1], m[2], "h", 5432, m[3], "0"))
                        .toList());
    }

    private void start() {
        output.started(HEALTHY);
        out.reset();
    }

    private List<String> events() {
        return out.toString(UTF_8).lines().map(line -> line.replace("12:00:00  ", "")).toList();
    }

    @Test
    void theStartPrintsOneTable() {
        output.leaderChange(ClusterPicture.NOTHING);
        output.leaderChange(cluster("a leader starting ", "b replica stopped "));
        output.leaderChange(cluster("a leader running 1", "b replica starting "));
        output.leaderChange(cluster("a leader running 1", "b replica streaming 1"));
        output.started(HEALTHY);
        output.allChanges(HEALTHY);

        assertThat(out.toString(UTF_8))
                .isEqualTo(
                        """
                        12:00:00  a is the leader
                        12:00:00  The cluster is up

                          Member  Host    Role          State      TL  Lag in bytes
                          a       h:5432  Leader        running     1             0
                          b       h:5432  Sync Standby  streaming   1             0
                          c       h:5432  Replica       streaming   1             0
                        """);
    }

    @Test
    void aDrillStepPrintsTheFaultTheNewLeaderAndTheRecovery() {
        start();

        output.fault(3, 4, "froze the daemon of a");
        output.leaderChange(HEALTHY);
        output.leaderChange(cluster("b sync_standby running 1", "c replica running 1"));
        output.leaderChange(cluster("b leader running 1", "c replica running 1"));
        output.leaderChange(cluster("b leader running 2", "c replica streaming 2"));
        output.recovered("b");

        assertThat(events())
                .containsExactly(
                        "",
                        "Step 3 of 4: froze the daemon of a",
                        "b is the new leader",
                        "Recovered: b is the leader, and both replicas are streaming");
    }

    @Test
    void theStaleStateOfAFormerLeaderIsNoEvent() {
        start();
        ClusterPicture failedOver = cluster("b leader running 2", "c replica streaming 2");
        output.leaderChange(failedOver);

        output.leaderChange(HEALTHY);
        output.allChanges(HEALTHY);
        output.allChanges(failedOver);
        output.leaderChange(cluster("a leader running 2"));

        assertThat(events()).containsExactly("b is the new leader", "a is the new leader");
    }

    @Test
    void aRestartOfTheLeaderIsNoChangeOfTheLeader() {
        start();

        output.allChanges(
                cluster(
                        "a leader starting ",
                        "b sync_standby streaming 1",
                        "c replica streaming 1"));
        output.allChanges(HEALTHY);

        assertThat(events())
                .containsExactly("a is now Leader, starting", "a is now Leader, running");
    }

    @Test
    void eachChangeOfAMemberIsOneLine() {
        start();

        output.allChanges(cluster("b leader running 2", "c replica streaming 2"));
        output.allChanges(
                cluster("a replica starting ", "b leader running 2", "c sync_standby streaming 2"));

        assertThat(events())
                .containsExactly(
                        "b is the new leader",
                        "a has left the cluster",
                        "a is now Replica, starting",
                        "c is now Sync Standby, streaming");
    }

    @Test
    void lagIsNoEvent() {
        output.started(cluster("c replica streaming 1"));
        out.reset();

        output.allChanges(
                new ClusterPicture(
                        List.of(
                                new ClusterPicture.Row(
                                        "c", "replica", "streaming", "h", 5432, "1", "8192"))));

        assertThat(events()).isEmpty();
    }

    @Test
    void anUnreachableClusterIsReportedOnce() {
        start();

        output.allChanges(ClusterPicture.NOTHING);
        output.allChanges(ClusterPicture.NOTHING);

        assertThat(events()).containsExactly("No member reports its state");
    }

    @Test
    void afterCtrlCOnlyTheShutdownIsReported() {
        start();

        assertThat(output.interrupted()).isTrue();
        output.allChanges(cluster("a leader stopping 1"));
        output.paragraph("results");
        output.failed("the daemon of a exited");
        output.stopped(Path.of("/tmp/demo"));

        assertThat(events())
                .containsExactly(
                        "", "Interrupted; stopping the cluster ...", "Stopped; deleted /tmp/demo");
        assertThat(err.toString(UTF_8)).isEmpty();
    }

    @Test
    void aFailureGoesToStandardErrorAndIsNoInterruption() {
        output.failed("the daemon of a exited\n");
        output.finish();

        assertThat(output.interrupted()).isFalse();
        assertThat(events()).isEmpty();
        assertThat(err.toString(UTF_8)).isEqualTo("matriarch demo: the daemon of a exited\n");
    }
}
