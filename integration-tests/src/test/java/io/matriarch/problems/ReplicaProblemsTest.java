package io.matriarch.problems;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.election.Node;
import io.matriarch.election.Plans;
import io.matriarch.election.TestCluster;
import io.matriarch.lab.LabPlan;
import io.matriarch.lab.Signals;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("real")
@Tag("long")
class ReplicaProblemsTest {
    @RegisterExtension
    static final TestCluster SHARED = TestCluster.shared(ReplicaProblemsTest::start);

    private final TestCluster cluster = SHARED;
    private final Operator operator = new Operator(cluster);
    private Node primary;
    private Node replica;

    private static void start() throws Exception {
        LabPlan plan = LabPlan.three().timed(20, 2, 8);
        plan = Plans.replace(plan, "use_pg_rewind: true", "use_pg_rewind: false");
        plan = Plans.replace(plan, "- data-checksums", "- auth: md5");
        plan = Plans.replace(plan, "  pgpass:", "  basebackup: {checkpoint: fast}\n  pgpass:");
        plan =
                Plans.replace(
                        plan,
                        "wal_keep_size: 128MB",
                        "wal_keep_size: 16MB\n        max_slot_wal_keep_size: 32MB");
        SHARED.start(plan);
    }

    @BeforeEach
    void findRoles() {
        primary = operator.awaitNoProblems();
        replica = cluster.others(primary).get(0);
    }

    @AfterEach
    void theRemedyHasEndedTheProblem() {
        operator.awaitNoProblems();
    }

    @Test
    void aReplicaWhoseWalIsGoneNeedsReinit() throws Exception {
        replica.stop();
        assertThat(operator.awaitOnly(primary, "member_down"))
                .contains(replica.name() + " has left the cluster", "start the daemon");
        Operator.switchWal(primary, 6);
        primary.execute("checkpoint");
        primary.execute("checkpoint");
        replica.start();

        String explanation = operator.awaitOnly(primary, "wal_gone");
        assertThat(explanation)
                .contains("Command:  matriarchctl reinit demo " + replica.name())
                .doesNotContain("maximum_lag_on_failover=", "wait until it has caught up");
        assertThat(operator.check().code()).isEqualTo(1);
        assertThat(replica.request("GET", "/metrics", "").body())
                .containsPattern("matriarch_problem\\{.*code=\"wal_gone\".*} 1");

        operator.runFirstCommand(explanation);
        operator.awaitNoProblems();
        assertThat(operator.check().code()).isZero();
        assertThat(replica.logLines("problem wal_gone")).hasSize(2);
    }

    @Test
    void aDivergedFormerPrimaryNeedsReinit() throws Exception {
        for (String sender : primary.column("select pid from pg_stat_replication")) {
            Signals.freeze(Long.parseLong(sender));
        }
        primary.execute("insert into commits values ('only here')");
        operator.loseNode(primary);
        Node successor = cluster.awaitPrimary(cluster.others(primary));
        primary.start();

        String explanation = operator.awaitOnly(successor, "diverged");
        assertThat(explanation)
                .contains(primary.name() + " has diverged", "use_pg_rewind")
                .doesNotContain("crash recovery");
        operator.runFirstCommand(explanation);
        operator.reviewDiscardedCommits(operator.awaitOnly(successor, "commits_discarded"));
    }

    @Test
    void aWrongSuperuserPasswordIsNamed() throws Exception {
        operator.editFile(replica, "postgres, password: ", "postgres, password: wrong");
        operator.reload(replica);

        assertThat(operator.awaitOnly(primary, "authentication_failed"))
                .contains("password authentication failed", "postgresql.authentication.superuser")
                .doesNotContain("its daemon is running", cluster.lab().password());
        operator.editFile(replica, "password: wrong", "password: ");
        operator.reload(replica);
    }

    @Test
    void aWrongReplicationPasswordIsNamed() throws Exception {
        operator.editFile(replica, "replicator, password: ", "replicator, password: wrong");
        replica.stop();
        replica.start();

        assertThat(operator.awaitOnly(primary, "authentication_failed"))
                .contains(
                        "password authentication failed", "postgresql.authentication.replication");
        operator.editFile(replica, "password: wrong", "password: ");
        operator.reload(replica);
    }

    @Test
    void pausedReplayIsNamedWithItsLag() throws Exception {
        replica.execute("select pg_wal_replay_pause()");
        Operator.switchWal(primary, 2);
        cluster.awaitReplication(primary, List.of(replica));
        cluster.await(
                "the lag",
                () -> Operator.problems(primary).toString().contains("MB of WAL is received"));

        String explanation = operator.awaitOnly(primary, "replay_paused");
        assertThat(explanation).contains("warning: WAL replay is paused on " + replica.name());
        operator.runFirstCommand(explanation);
    }

    @Test
    void aPendingRestartEndsWithTheRestart() throws Exception {
        operator.editFile(
                replica, "    unix_socket", "    max_files_per_process: 900\n    unix_socket");
        operator.reload(replica);

        String explanation = operator.awaitOnly(primary, "restart_pending");
        assertThat(explanation)
                .contains("max_files_per_process: 1000 -> 900", "--rolling --pending");
        long primaryPostmaster = primary.postmaster();
        operator.runFirstCommand(explanation);

        assertThat(replica.value("show max_files_per_process")).isEqualTo("900");
        assertThat(primary.postmaster()).isEqualTo(primaryPostmaster);
    }
}
