package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.SampleTerms;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Lease;
import io.matriarch.spi.MemberEntry;
import io.matriarch.spi.Value;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Scripted members lose commits. The right check must notice, or name the right assumption. */
@Tag("slow")
class PlantedLossTest {
    private static final String SYNCHRONOUS =
            Timing.COMMON.get(0).with(Map.of("synchronous_mode", true)).json(false);

    private Script script;
    private StoreService dcs;

    @Test
    void s3DoesNotNeedASyncKey() {
        startSynchronous();
        losePrimaryWhileCIsBehind();
        promote("c");

        assertCaught("S3");
    }

    @Test
    void s3AcceptsTheSynchronousStandby() {
        startSynchronous();
        losePrimaryWhileCIsBehind();
        promote("b");

        assertOnlyAssumed();
    }

    @Test
    void s3SurvivesAnEmptiedDcs() {
        startSynchronous();
        script.ask("b", (client, deadline) -> client.read(StoreService.SCOPE, deadline));
        losePrimaryWhileCIsBehind();
        script.ask("b", (client, deadline) -> client.read(StoreService.SCOPE, deadline));
        dcs.replaceWithEmpty();
        script.pass(15);
        promote("c");

        assertCaught("S3");
    }

    @Test
    void s3SurvivesAnEmptiedDcsIfAMemberHasReadTheLastSyncKeyWhileTheLeaderLed() {
        startSynchronous();
        dcs.put(EntryKind.SYNC, "{\"leader\":\"a\",\"sync_standby\":\"b\"}");
        keepLease(5);
        script.ask("c", (client, deadline) -> client.read(StoreService.SCOPE, deadline));
        losePrimaryWhileCIsBehind();
        script.ask("c", (client, deadline) -> client.read(StoreService.SCOPE, deadline));
        dcs.replaceWithEmpty();
        script.pass(15);
        promote("c");

        assertCaught("S3");
    }

    @Test
    void s3FindsAtTheEndWhatASecondPrimaryAcknowledged() {
        start();
        dcs.put(EntryKind.CONFIG, SYNCHRONOUS);
        script.postgres("a").awaitStandbys(StandbyNames.all(List.of("b")));
        keepLease(10);
        publish("a");
        publish("c");
        // c is promoted on a lease that has ended early, after a has taken the key back.
        dcs.deleteLeaderKey();
        script.acquire("c");
        dcs.deleteLeaderKey();
        script.renew("a");
        script.act("c", new PostgresAction.Promote(0));
        script.pass(2);
        script.node("c").loseMachine();
        assertCaught("S6");

        script.checks().finish();

        assertThat(script.world().traceLines()).anyMatch(line -> line.contains("VIOLATION S3"));
    }

    @Test
    void s6DoesNotTrustTheTermIfTheDaemonOfThePrimaryResponds() {
        startSynchronous();
        Term term = SampleTerms.term(1, "a").withUnfenced(Set.of("a"));
        script.server("b").saveTerm(new Server.TermFile("id-b", term));
        dcs.deleteLeaderKey();
        promote("b");

        assertThat(script.world().violation().map(Violation::detail))
                .contains("b is promoted beside the primary a");
    }

    @Test
    void s3HoldsForAPrimaryThatNeverWaitsForAStandby() {
        start();
        dcs.put(EntryKind.CONFIG, SYNCHRONOUS);
        keepLease(70);
        losePrimaryWhileCIsBehind();
        promote("b");

        assertCaught("S3");
    }

    @Test
    void s3ExemptsARollbackThatNoReachableMemberCanDetect() {
        startSynchronous();
        losePrimaryWhileCIsBehind();
        script.node("b").loseMachine();
        dcs.replaceWithEmpty();
        promote("c");

        assertOnlyAssumed(Assumption.UNDETECTABLE_DCS_ROLLBACK);
    }

    @Test
    void s3ExemptsAForcedFailover() {
        startSynchronous();
        losePrimaryWhileCIsBehind();
        dcs.put(EntryKind.FAILOVER, "{\"member\":\"c\"}");
        promote("c");

        assertOnlyAssumed(Assumption.FORCED_FAILOVER);
    }

    @Test
    void s3ExemptsCommitsWhoseCopiesAreAllDestroyed() {
        startSynchronous();
        losePrimaryWhileCIsBehind();
        script.node("a").loseDisk();
        script.node("b").loseDisk();
        promote("c");

        assertOnlyAssumed(Assumption.ALL_COPIES_DESTROYED);
    }

    @Test
    void s3DoesNotExemptASnapshotThatIsOlderThanTheFloor() {
        promoteSnapshotOfStandby(40, () -> {});

        assertCaught("S3");
    }

    @Test
    void s3DoesNotExemptAnOldSnapshotOnALostDisk() {
        promoteSnapshotOfStandby(40, this::loseDiskOfStandby);

        assertCaught("S3");
    }

    @Test
    void s3DoesNotExemptASnapshotWithAnotherIdThanTheErasedData() {
        promoteSnapshotOfStandby(
                5,
                () -> {
                    Term term = SampleTerms.term(1, "a");
                    script.server("b").saveTerm(new Server.TermFile("other-id", term));
                    script.pass(1);
                    loseDiskOfStandby();
                });

        assertCaught("S3");
    }

    @Test
    void s3ExemptsARecentSnapshotOnALostDisk() {
        promoteSnapshotOfStandby(5, this::loseDiskOfStandby);

        assertOnlyAssumed(Assumption.RECENT_SNAPSHOT);
    }

    @Test
    void s3ExemptsARecentSnapshot() {
        promoteSnapshotOfStandby(5, () -> {});

        assertOnlyAssumed(Assumption.RECENT_SNAPSHOT);
    }

    private void loseDiskOfStandby() {
        script.node("b").loseDisk();
        script.pass(1);
    }

    private void promoteSnapshotOfStandby(int ageSeconds, Runnable beforeRestore) {
        startSynchronous();
        dcs.put(EntryKind.SYNC, "{\"leader\":\"a\",\"sync_standby\":\"b\"}");
        DataImage snapshot = script.server("b").image();
        keepLease(ageSeconds);
        script.node("a").loseMachine();
        beforeRestore.run();
        script.node("b").restoreSnapshot(snapshot);
        script.node("b").startDaemon();
        script.server("b").launch(() -> {});
        script.pass(31);
        promote("b");
    }

    @Test
    void s4AReachableStandbyHasMore() {
        start();
        losePrimaryWhileCIsBehind();
        promote("c");

        assertCaught("S4");
    }

    @Test
    void s4ExemptsWhatOnlyUnreachableMembersHave() {
        start();
        losePrimaryWhileCIsBehind();
        script.cluster().network().cutBoth("b", "c");
        promote("c");

        assertOnlyAssumed(Assumption.ASYNCHRONOUS_MODE);
    }

    @Test
    void p10AnIsolatedPrimaryKeepsWriting() {
        start();
        publish("b");
        new Faults(script.cluster(), Timing.COMMON.get(0)).cutOff(script.node("a"));
        new Expectations(script.cluster()).readOnly(script.node("a"), Duration.ofSeconds(20));
        script.pass(28);
        assertCaught("P10");
    }

    @Test
    void s4AStandbyWithLessWalTakesOverInFailsafeMode() {
        start();
        dcs.put(EntryKind.FAILSAFE, "{\"a\":\"\",\"b\":\"\",\"c\":\"\"}");
        losePrimaryWhileCIsBehind();
        promote("c");
        assertCaught("S4");
    }

    @Test
    void r3APlannedStopReleasesTheLeaseWhileAllStandbysAreBehind() {
        start();
        publish("b");
        script.server("b").tempo().mute = true;
        script.server("c").tempo().mute = true;
        script.act("a", new PostgresAction.Stop(StopMode.FAST, false, Optional.empty(), "stop"));
        script.ask(
                "a",
                (client, deadline) -> {
                    Lease lease =
                            client.renew(dcs.snapshot(), LeaderUpdate.NONE, deadline)
                                    .applied()
                                    .orElseThrow();
                    return client.release(lease, Optional.empty(), deadline);
                });

        assertCaught("R3");
    }

    @Test
    void s5AMemberThatKnowsOthersBootstraps() {
        start();
        script.node("c").configureMembers();
        bootstrapBesideTheCluster();
        assertCaught("S5");
    }

    @Test
    void s5ExemptsAMemberThatKnowsNoOther() {
        start();
        bootstrapBesideTheCluster();
        assertOnlyAssumed(Assumption.UNKNOWN_MEMBERS);
    }

    private void bootstrapBesideTheCluster() {
        script.node("a").loseMachine();
        script.node("c").loseDisk();
        script.node("c").startDaemon();
        dcs.replaceWithEmpty();
        script.makePrimary("c");
        script.pass(1);
    }

    @Test
    void s8TheLastCopyIsRewoundFromAStalePrimary() {
        startSynchronous();
        script.server("c").tempo().mute = true;
        script.pass(5);
        script.node("a").loseDisk();
        script.cluster().discardsWal(script.node("b"), script.server("c"));
        assertCaught("S8");
    }

    @Test
    void s8AcceptsARewindWhileAnotherCopyExists() {
        startSynchronous();
        losePrimaryWhileCIsBehind();
        script.cluster().discardsWal(script.node("b"), script.server("c"));
        assertThat(script.world().violation()).isEmpty();
    }

    /** a is the primary, and b and c stream from it. */
    private void start() {
        script = new Script(3, "a", "b", "c");
        dcs = script.cluster().store();
        script.makePrimary("a");
        script.makeStandby("b", "a");
        script.makeStandby("c", "a");
        keepLease(10);
    }

    private void startSynchronous() {
        start();
        dcs.put(EntryKind.CONFIG, SYNCHRONOUS);
        script.postgres("a").awaitStandbys(StandbyNames.all(List.of("b")));
        keepLease(10);
    }

    private void keepLease(int seconds) {
        for (int i = 0; i < seconds; i += 5) {
            script.pass(5);
            script.renew("a");
        }
    }

    private void publish(String name) {
        MemberEntry entry = new MemberEntry(name, Value.of("{}"), "", "");
        script.ask(name, (client, deadline) -> client.touch(entry, deadline));
    }

    private void losePrimaryWhileCIsBehind() {
        script.server("c").tempo().mute = true;
        script.pass(5);
        script.node("a").loseMachine();
        script.pass(31);
    }

    private void promote(String name) {
        script.pass(1);
        script.acquire(name);
        // The model lets an occasional pre_promote script fail.
        for (int i = 0; i < 2 && !script.server(name).takesWrites(); i++) {
            script.act(name, new PostgresAction.Promote(0));
        }
    }

    private void assertCaught(String check) {
        assertThat(script.world().violation().map(Violation::invariant)).contains(check);
    }

    private void assertOnlyAssumed(Assumption... assumptions) {
        assertThat(script.world().violation()).isEmpty();
        assertThat(script.cluster().servingPrimary()).isPresent();
        assertThat(script.checks().verdicts().assumptions().keySet())
                .containsExactlyInAnyOrder(assumptions);
    }
}
