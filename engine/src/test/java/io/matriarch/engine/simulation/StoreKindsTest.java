package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Snapshot;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Leases that end early and late, and a store that returns with older data. */
class StoreKindsTest {
    private static final Timing TIMING = new Timing(30, 10, 10, 300);
    private static final Timing FAILSAFE = TIMING.with(Map.of("failsafe_mode", true));
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    @ParameterizedTest
    @EnumSource(StoreKind.class)
    void writesOutliveTheStoreWhateverBecomesOfTheLease(StoreKind kind) {
        Stage stage = new Stage(2, FAILSAFE, kind, Set.of());
        long since = stage.leader().server().enteredAt();
        stage.cluster().store().set(StoreService.State.STOPPED);
        stage.pass(60);
        assertThat(stage.cluster().store().holder().isPresent()).isEqualTo(kind.restsInAnOutage());
        stage.cluster().store().set(StoreService.State.HEALTHY);
        stage.pass(40);
        assertThat(stage.leader().server().enteredAt()).isEqualTo(since);
    }

    /** Each refused renewal leads to a decision, twice a second. */
    @Test
    void aStoreThatRefusesConnectionsDoesNotHideThatStandbysReceive() {
        Stage stage = new Stage(2, new Timing(60, 20, 5, 300));
        stage.cluster().store().set(StoreService.State.STOPPED);
        stage.awaitRules(101);
        assertThat(stage.cluster().rules().get(108)).as("taken for cut off").isFalse();
    }

    @Test
    void aShortLeasePassesOnWithinSeconds() {
        Stage stage = new Stage(2, TIMING.with(Map.of("short_ttl", 3)));
        Node old = stage.leader();
        old.killDaemon();
        old.server().crash();
        stage.awaitOtherLeader(old, Duration.ofSeconds(9));
    }

    @Test
    void aLeaseThatEndsLateIsWaitedFor() {
        Stage stage = new Stage(2, TIMING, StoreKind.ETCD, Set.of());
        Node old = stage.leader();
        new Faults(stage.cluster(), TIMING).cutOff(old);
        stage.cluster().store().prolongLeases(Duration.ofSeconds(30));
        assertThat(stage.awaitOtherLeader(old, PATIENCE).toSeconds()).isBetween(50L, 66L);
    }

    @Test
    void aLeaseThatEndsEarlyIsTakenAgainWithoutAStop() {
        Stage stage = new Stage(2, TIMING, StoreKind.CONSUL, Set.of());
        long since = stage.leader().server().enteredAt();
        stage.cluster().store().endLeaseEarly();
        assertThat(stage.cluster().store().holder()).isEmpty();
        stage.pass(2);
        assertThat(stage.leader().server().enteredAt()).isEqualTo(since);
    }

    @Test
    void olderDataWithTheSameLeaderEndsNoWrites() {
        Stage stage = new Stage(2, FAILSAFE);
        long since = stage.leader().server().enteredAt();
        restore(stage, stage.cluster().store().snapshot());
        assertThat(stage.leader().server().enteredAt()).isEqualTo(since);
    }

    @Test
    void aLeaderOfOlderDataStandsBackForAStandbyThatHasMore() {
        Stage stage = new Stage(2, FAILSAFE);
        Node former = stage.leader();
        Snapshot backup = stage.cluster().store().snapshot();
        new Faults(stage.cluster(), FAILSAFE).request(former, stage.standby());
        stage.awaitOtherLeader(former, PATIENCE);
        stage.pass(30);
        former.server().tempo().mute = true;
        stage.pass(10);
        Server last = stage.leader().server();
        Timeline timeline = last.timeline();
        long written = last.position();
        restore(stage, backup);

        Server next = stage.leader().server();
        assertThat(next.timeline().continues(timeline, written, next.position()))
                .as(() -> String.join("\n", stage.world().traceLines()))
                .isTrue();
    }

    @Test
    void withoutItsLeaderAndSyncKeysABackupCostsNoAcknowledgedCommit() {
        Timing timing = TIMING.with(Map.of("synchronous_mode", "quorum"));
        Stage stage = new Stage(2, timing);
        StoreService store = stage.cluster().store();
        Node former = stage.leader();
        Snapshot backup = store.snapshot();
        new Faults(stage.cluster(), timing).request(former, stage.standby());
        stage.awaitOtherLeader(former, PATIENCE);
        stage.pass(30);
        former.server().tempo().mute = true;
        Server last = stage.leader().server();
        stage.pass(2);
        long acknowledged = last.acknowledged();
        store.set(StoreService.State.STOPPED);
        stage.pass(60);
        assertThat(acknowledged).isGreaterThan(former.server().position());
        store.restore(backup);
        store.loseLeader();
        store.delete(EntryKind.SYNC);
        store.set(StoreService.State.HEALTHY);
        stage.pass(60);

        assertThat(stage.leader().server().timeline().begins())
                .isGreaterThanOrEqualTo(acknowledged);
    }

    /** The older data say that it is a standby, and knows of no maintenance mode. */
    @Test
    void anOldRecordDoesNotSpeakForWhoLedInMaintenanceMode() {
        Stage stage = new Stage(2, TIMING);
        StoreService store = stage.cluster().store();
        Faults faults = new Faults(stage.cluster(), TIMING);
        Snapshot backup = store.snapshot();
        Node former = stage.leader();
        faults.request(former, stage.standby());
        stage.awaitOtherLeader(former, PATIENCE);
        stage.pass(30);
        store.put(EntryKind.CONFIG, TIMING.json(true));
        stage.pass(15);
        faults.cutOff(stage.leader());
        stage.pass(40);
        store.restore(backup);
        stage.pass(5);
        store.put(EntryKind.CONFIG, TIMING.json(false));
        stage.pass(60);

        assertThat(stage.cluster().fleet().writers()).isOne();
    }

    private static void restore(Stage stage, Snapshot backup) {
        StoreService store = stage.cluster().store();
        store.set(StoreService.State.STOPPED);
        stage.pass(60);
        store.restore(backup);
        store.set(StoreService.State.HEALTHY);
        stage.pass(60);
    }
}
