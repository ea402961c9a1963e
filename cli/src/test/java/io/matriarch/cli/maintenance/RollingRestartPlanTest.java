package io.matriarch.cli.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.engine.api.DocumentCodec;
import io.matriarch.engine.api.LoginCheckDocument;
import io.matriarch.engine.model.LoginRejection;
import io.matriarch.engine.model.Member;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The order of a rolling restart, its obstacles, and how it resumes. */
class RollingRestartPlanTest {
    private final FakeCluster cluster = new FakeCluster();

    @AfterEach
    void close() {
        cluster.close();
    }

    private RollingRestart procedure(boolean onlyPending) {
        return new RollingRestart(
                cluster.surroundings(""), cluster.session, onlyPending, Duration.ofSeconds(30));
    }

    private Verdict run(boolean onlyPending) throws InterruptedException {
        return cluster.runner().run(procedure(onlyPending), true);
    }

    private void assertRuns(boolean onlyPending, String... actions) throws InterruptedException {
        cluster.actions.clear();
        assertThat(run(onlyPending)).as(cluster::output).isEqualTo(Verdict.DONE);
        assertThat(cluster.actions).containsExactly(actions);
        assertThat(cluster.run()).isEmpty();
    }

    @Test
    void aDryRunPrintsThePlanAndChangesNothing() throws Exception {
        assertThat(cluster.runner().dryRun(procedure(false))).isEqualTo(Verdict.DONE);
        assertThat(cluster.output())
                .isEqualTo(
                        """
                        Plan for the rolling restart of cluster demo:
                          1. restart replica pg2
                          2. restart replica pg3
                          3. switch over from pg1
                          4. restart pg1, unless the switchover has restarted it
                          5. check that no restart is pending
                        Note: unlogged tables are empty after the switchover
                        This was a dry run: nothing was changed.
                        """);
        assertThat(cluster.actions).isEmpty();
        assertThat(cluster.run()).isEmpty();
    }

    @Test
    void theSynchronousStandbyIsTheLastReplicaAndARefusedSwitchoverIsRetried() throws Exception {
        cluster.put("config", "{'synchronous_mode':true}");
        cluster.put("sync", "{'leader':'pg1','sync_standby':'pg2'}");
        cluster.switchoverRefusals = 2;
        assertRuns(false, "restart pg3", "restart pg2", "switchover");
    }

    @Test
    void onlyPendingMembersAreRestarted() throws Exception {
        assertRuns(true);
        assertThat(cluster.output()).contains("Nothing to do");
        cluster.server("pg3").pending("shared_buffers", 1, 2);
        assertRuns(true, "restart pg3");
    }

    @Test
    void aLoweredLimitRestartsThePrimaryFirst() throws Exception {
        cluster.pendingOnAll("max_connections", 100, 50);
        assertRuns(true, "restart pg1", "restart pg2", "restart pg3");
        assertThat(cluster.output()).contains("cannot lower max_connections", "Writes fail");
    }

    @Test
    void aLimitThatIsRaisedAtTheSameTimeStillReachesTheReplicasFirst() throws Exception {
        cluster.pendingOnAll("max_connections", 100, 50);
        cluster.pendingOnAll("max_wal_senders", 10, 20);
        assertRuns(true, "restart pg2", "restart pg3", "restart pg1", "restart pg2", "restart pg3");
    }

    @Test
    void withoutACandidateTheLeaderRestartsInPlace() throws Exception {
        cluster.put("config", "{'synchronous_mode':true,'synchronous_mode_strict':true}");
        cluster.put("sync", "{'leader':'pg1','sync_standby':'pg2'}");
        cluster.tags("pg2", "{'nofailover':true}");
        cluster.tags("pg3", "{'replicatefrom':'pg2'}");
        assertRuns(false, "restart pg3", "restart pg2", "restart pg1");
        assertThat(cluster.output()).contains("no replica can take over", "commits will wait");
    }

    @Test
    void aReplicaThatTheElectionWouldRefuseIsNoCandidate() throws Exception {
        cluster.server("pg2").watchdogFailed = true;
        cluster.server("pg3").watchdogFailed = true;
        assertRuns(false, "restart pg2", "restart pg3", "restart pg1");
    }

    @Test
    void aLateMemberIsWaitedFor() throws Exception {
        FakeCluster.Server late = cluster.server("pg3");
        Runnable apply = () -> late.pending("max_connections", 100, 200).applied = true;
        late.applied = false;
        cluster.nap = duration -> apply.run();
        assertRuns(true, "restart pg3");
    }

    @Test
    void plainRestartPendingWaitsForALateMemberAndPutsTheLeaderLast() throws Exception {
        cluster.server("pg1").pending("max_connections", 100, 200);
        FakeCluster.Server late = cluster.server("pg3");
        late.applied = false;
        cluster.nap = duration -> late.pending("max_connections", 100, 200).applied = true;
        assertThat(pendingMembers()).containsExactly("pg3", "pg1");

        cluster.pendingOnAll("max_connections", 100, 50);
        assertThat(pendingMembers()).containsExactly("pg1", "pg2", "pg3");
    }

    private List<String> pendingMembers() throws InterruptedException {
        ClusterPicture picture = cluster.session.picture();
        List<Member> all = List.copyOf(picture.view().members().values());
        return PendingRestarts.among(cluster.surroundings(""), cluster.session, picture, all)
                .stream()
                .map(Member::name)
                .toList();
    }

    @Test
    void allObstaclesAreNamedAtOnce() throws Exception {
        cluster.put("config", "{'pause':true}");
        cluster.put("failover", "{'leader':'pg1','scheduled_at':'2035-01-01T00:00:00+00:00'}");
        cluster.server("pg1").accessStatus = 401;
        cluster.server("pg2").state = "stopped";
        cluster.server("pg3").applied = false;
        assertThat(run(false)).isEqualTo(Verdict.REFUSED);
        assertThat(cluster.output())
                .contains(
                        "maintenance mode is on",
                        "a switchover is scheduled",
                        "pg1 refuses requests",
                        "pg2 is not running (state: stopped)",
                        "pg3 has not applied");
        assertThat(cluster.actions).isEmpty();
        assertThat(cluster.run()).isEmpty();
    }

    @Test
    void aLaggingReplicaStopsTheRunUnlessItServesNothing() throws Exception {
        cluster.server("pg3").replayed = 40;
        assertThat(run(false)).isEqualTo(Verdict.REFUSED);
        assertThat(cluster.output()).contains("gave up after 30 s: pg3 must still replay 60 bytes");
        assertThat(cluster.actions).isEmpty();

        cluster.tags("pg3", "{'nofailover':true,'noloadbalance':true}");
        assertRuns(false, "restart pg2", "restart pg3", "switchover");
    }

    private void failAtSecondReplica() throws InterruptedException {
        cluster.server("pg3").failsToStart = true;
        assertThat(run(false)).isEqualTo(Verdict.REFUSED);
        assertThat(cluster.actions).containsExactly("restart pg2", "restart pg3");
        cluster.server("pg3").failsToStart = false;
    }

    @Test
    void aResumedRunRestartsAFinishedMemberOnlyIfItIsPendingAgain() throws Exception {
        failAtSecondReplica();
        cluster.start("pg3");
        cluster.server("pg2").pending("shared_buffers", 9, 2);
        assertRuns(false, "restart pg2", "switchover");
    }

    @Test
    void aResumedRunNeedsNoSwitchoverAfterAFailover() throws Exception {
        failAtSecondReplica();
        cluster.start("pg3");
        cluster.lead("pg2");
        assertRuns(false, "restart pg1");
    }

    @Test
    void aMemberWhoseKeyHasExpiredKeepsTheRunFromResuming() throws Exception {
        failAtSecondReplica();
        cluster.delete("members/pg3");
        assertThat(run(false)).isEqualTo(Verdict.REFUSED);
        assertThat(cluster.output()).contains("pg3 is missing from the DCS");
        assertThat(cluster.actions).hasSize(2);
    }

    @Test
    void aRestartThatStaysPendingFailsTheRun() throws Exception {
        cluster.put("config", "{'standby_cluster':{'host':'localhost'}}");
        cluster.pendingOnAll("max_connections", 100, 50);
        assertThat(run(true)).isEqualTo(Verdict.REFUSED);
        assertThat(cluster.output())
                .contains(
                        "the primary cluster must already run with the lower max_connections",
                        "still pending on pg1 (max_connections: 100 -> 50)");
    }

    @Test
    void theLeaderRestartsInPlaceIfThePreferredSiteCannotLead() throws Exception {
        cluster.put("config", "{'synchronous_mode':true,'synchronous_cross_site':'prefer_remote'}");
        cluster.put("sync", "{'leader':'pg1','sync_standby':'pg3'}");
        cluster.tags("pg3", "{'nofailover':true}");
        cluster.site("pg1", "east");
        cluster.site("pg2", "east");
        cluster.site("pg3", "west");
        assertRuns(false, "restart pg2", "restart pg3", "restart pg1");
    }

    @Test
    void eachReplicaThatCanBecomeSynchronousNeedsTheLogicalSlots() throws Exception {
        cluster.put(
                "status",
                "{'optime':1,'matriarch_logical_slots':{'timeline':1,'required':['cdc']}}");
        assertThat(cluster.runner().dryRun(procedure(false))).isEqualTo(Verdict.REFUSED);

        cluster.server("pg2").logicalSlots = List.of("cdc");
        assertThat(cluster.runner().dryRun(procedure(false))).isEqualTo(Verdict.DONE);

        cluster.put("config", "{'synchronous_mode':true}");
        cluster.put("sync", "{'leader':'pg1','sync_standby':'pg2'}");
        assertThat(run(false)).isEqualTo(Verdict.REFUSED);
        assertThat(cluster.output()).contains("pg3 has no usable copy of logical slot \"cdc\"");
        assertThat(cluster.actions).isEmpty();

        cluster.server("pg1").pending("shared_buffers", 1, 2);
        assertRuns(true, "switchover");
    }

    @Test
    void successorsOnWhichLoginsWouldFailAreAnObstacle() throws Exception {
        String key =
                "{'api_url':'http://localhost/patroni','conn_url':'postgres://localhost/postgres','state':'running','matriarch_defects':[{'stops_logins':true,'need':'app needs de_DE'}]}";
        cluster.put("members/pg2", key);
        assertThat(cluster.runner().dryRun(procedure(false))).isEqualTo(Verdict.DONE);
        assertThat(cluster.output()).contains("on pg2, app needs de_DE");

        cluster.put("members/pg3", key);
        assertThat(run(false)).isEqualTo(Verdict.REFUSED);
        assertThat(cluster.actions).isEmpty();
    }

    @Test
    void aMemberThatWouldNotStartOrReplicateIsAnObstacle() throws Exception {
        cluster.server("pg2").checkResult = "{\"errors\": [\"no library\"]}";
        cluster.server("pg3").checkResult =
                DocumentCodec.text(
                        new LoginCheckDocument(
                                List.of(
                                        new LoginRejection(
                                                "pg3", "pg1", "replication", "no entry"))));
        assertThat(run(false)).isEqualTo(Verdict.REFUSED);
        assertThat(cluster.output()).contains("pg2 would not start again: no library", "no entry");
        assertThat(cluster.actions).isEmpty();
    }

    @Test
    void aRemovedMemberIsNoObstacle() throws Exception {
        cluster.put("status", "{'optime':1,'retain_slots':['pg_4']}");
        assertThat(cluster.runner().dryRun(procedure(false))).isEqualTo(Verdict.REFUSED);
        cluster.put("config", "{'removed_members':['pg-4/0123abcd']}");
        assertThat(cluster.runner().dryRun(procedure(false))).isEqualTo(Verdict.DONE);
    }
}
