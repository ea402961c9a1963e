package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.LabPlan;
import io.matriarch.lab.Signals;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A standby with the nofailover tag, or a former leader, has commits that a candidate lacks. */
@Tag("real")
@Tag("long")
class CatchUpTest {
    @RegisterExtension final TestCluster cluster = new TestCluster();

    private Node primary;
    private Node candidate;
    private Node nofailover;

    @Test
    void theCandidateFetchesMissingCommitsInAsynchronousMode() throws Exception {
        start(Plans.asynchronous());
        primary.freezeWalSender(candidate);
        primary.commitRows("missing");

        killPrimary();

        assertCandidateIsPromotedWithAllRows();
    }

    /** Only commits that do not wait for the synchronous standby can be missing on it. */
    @Test
    void theSynchronousStandbyFetchesMissingLocalCommits() throws Exception {
        start(Plans.synchronous());
        cluster.awaitSynchronous(primary, List.of(candidate));
        primary.freezeWalSender(candidate);
        primary.commitRows("missing", "synchronous_commit = local");

        killPrimary();

        assertCandidateIsPromotedWithAllRows();
    }

    @Test
    void theCandidateFetchesMissingCommitsFromTheSynchronousStandby() throws Exception {
        fetchesCommitsThatTheOtherStandbyAcknowledged(Plans.synchronous());
    }

    @Test
    void theCandidateFetchesMissingCommitsInQuorumMode() throws Exception {
        fetchesCommitsThatTheOtherStandbyAcknowledged(Plans.quorum());
    }

    @Test
    void aStandbyWaitsForTheFormerLeaderIfTheSuccessorIsLost() throws Exception {
        Node former = cluster.start(Plans.asynchronous());
        Node successor = cluster.others(former).getFirst();
        Node lagging = cluster.others(former).getLast();
        long receiver = lagging.disconnectFrom(former);
        former.commitRows("missing");
        former.execute("alter system set shared_preload_libraries = 'not_installed'");
        cluster.lab()
                .rest()
                .switchover(cluster.lab().member(former.name()), former.name(), successor.name());
        cluster.awaitPrimary(List.of(successor));
        cluster.await(
                "a renewal by the successor",
                () -> !cluster.dcs().get("status").contains("matriarch_released_term"));

        successor.kill();
        Signals.thaw(receiver);

        cluster.await(
                "the election",
                () -> lagging.isPrimary() || !lagging.logLines("but the former leader").isEmpty());
        Files.writeString(former.dataDirectory().resolve("postgresql.auto.conf"), "");
        assertThat(cluster.awaitPrimary(List.of(former, lagging)).rows("missing"))
                .isEqualTo(TestCluster.ROWS);
    }

    /** A member with the nofailover tag becomes synchronous only if no other standby streams. */
    private void fetchesCommitsThatTheOtherStandbyAcknowledged(LabPlan plan) throws Exception {
        start(plan);
        long receiver = candidate.disconnectFrom(primary);
        cluster.awaitSynchronous(primary, List.of(nofailover));
        primary.commitRows("missing");

        killPrimary();
        Signals.thaw(receiver);

        assertCandidateIsPromotedWithAllRows();
    }

    private void start(LabPlan plan) throws Exception {
        primary = cluster.start(Plans.withNofailover(plan, "node3"));
        candidate = cluster.node("node2");
        nofailover = cluster.node("node3");
    }

    private void killPrimary() throws Exception {
        cluster.awaitReplication(primary, List.of(nofailover));
        assertThat(candidate.rows("missing")).isZero();
        primary.kill();
    }

    private void assertCandidateIsPromotedWithAllRows() throws Exception {
        cluster.awaitPrimary(List.of(candidate));
        assertThat(candidate.rows("missing"))
                .as("rows on the new primary")
                .isEqualTo(TestCluster.ROWS);
        cluster.awaitReplication(candidate, List.of(nofailover));
    }
}
