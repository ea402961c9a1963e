package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Health;
import io.matriarch.engine.model.HealthProbe;
import io.matriarch.spi.EntryKind;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A primary that runs but cannot commit. All checks of the simulator watch each scenario. */
class HungPrimaryTest {
    private static final int TTL = 30;
    private static final int LOOP_WAIT = 10;
    private static final int TIMEOUT = 5;
    private static final Duration LIMIT = Duration.ofSeconds(TIMEOUT + TTL + LOOP_WAIT + 5);

    private static Timing timing(String mode) {
        Map<String, Object> health = new TreeMap<>(Map.of("mode", mode, "timeout", TIMEOUT));
        return new Timing(TTL, LOOP_WAIT, 10, 300).with(Map.of("primary_health", health));
    }

    private static Stage stage(String mode) {
        return new Stage(3, timing(mode));
    }

    private static Health health(Node node) {
        return node.control().orElseThrow().report().health();
    }

    @Test
    void stoppedProcessesAreKilledAndTheLeaseIsReleased() {
        Stage stage = stage("failover");
        Node old = stage.leader();
        old.server().beginHang(Hang.Kind.PROCESSES);

        assertThat(stage.awaitOtherLeader(old, LIMIT)).isLessThan(Duration.ofSeconds(TIMEOUT + 9));
        stage.assertDecided(141);
        stage.awaitStandby(old, LIMIT);
    }

    @ParameterizedTest
    @EnumSource(StoreKind.class)
    void theLeaseOfAPrimaryThatSurvivesSigkillExpires(StoreKind dcs) {
        Stage stage = new Stage(3, timing("failover"), dcs, Set.of());
        Node old = stage.leader();
        old.server().beginHang(Hang.Kind.DISK);

        stage.awaitOtherLeader(old, LIMIT);
        assertThat(old.server().isAlive()).isTrue();
        old.server().endHang();
        stage.assertOnlyWriter(stage.leader());
        stage.awaitStandby(old, LIMIT);
    }

    /** Embedded Raft has such an outage if its leader uses the disk that hangs. */
    @ParameterizedTest
    @CsvSource({"0, 7", "0, 9", "2, 6", "2, 9", "4, 4", "4, 8", "5, 6", "6, 6"})
    void aDcsOutageDuringTheKillOnlyDelaysTheFailover(int delay, int outage) {
        Stage stage = stage("failover");
        Node old = stage.leader();
        StoreService dcs = stage.cluster().store();
        old.server().beginHang(Hang.Kind.PROCESSES);
        for (int tenths = 0; tenths < 10 * (delay + outage); tenths++) {
            if (tenths == 10 * delay) {
                dcs.set(StoreService.State.FROZEN);
            }
            if (!old.server().isAlive()) {
                // No process was waiting for the disk, but the next start does.
                old.server().beginHang(Hang.Kind.DISK);
            }
            stage.pass(0.1);
        }
        dcs.set(StoreService.State.HEALTHY);

        stage.awaitOtherLeader(old, LIMIT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"true", "quorum"})
    void theLedgerLosesNoCommitInSynchronousMode(String mode) {
        Stage stage = new Stage(3, timing("failover").with(Map.of("synchronous_mode", mode)));
        Node old = stage.leader();
        old.server().beginHang(Hang.Kind.DISK);

        stage.awaitOtherLeader(old, LIMIT);
        assertThat(stage.leader().server().timeline().begins())
                .isGreaterThanOrEqualTo(old.server().acknowledged());
    }

    @Test
    void observeModeReportsAndWaits() {
        Stage stage = stage("observe");
        Node old = stage.leader();
        old.server().beginHang(Hang.Kind.DISK);
        stage.pass(400);

        assertThat(health(old).failed())
                .containsExactly(
                        HealthProbe.DATA_DISK, HealthProbe.WAL_DISK, HealthProbe.WAL_FLUSH);
        old.server().endHang();
        stage.pass(5);
        assertThat(health(old)).isEqualTo(Health.GOOD);
        assertThat(stage.leader()).isSameAs(old);
    }

    @ParameterizedTest
    @ValueSource(strings = {"observe", "off"})
    void theOperatorCanFailOver(String mode) {
        Stage stage = stage(mode);
        Node old = stage.leader();
        Node candidate = stage.standby();
        old.server().beginHang(Hang.Kind.PROCESSES);
        stage.pass(20);
        stage.cluster()
                .store()
                .put(EntryKind.FAILOVER, "{\"member\":\"" + candidate.name() + "\"}");

        stage.awaitOtherLeader(old, Duration.ofSeconds(25));
        assertThat(stage.leader()).isSameAs(candidate);
    }

    @Test
    void aSwitchoverNeedsNoStatusOfThePrimary() {
        Stage stage = stage("failover");
        Node old = stage.leader();
        Node candidate = stage.standby();
        old.server().tempo().refusesDaemon = true;
        stage.pass(20);
        new Faults(stage.cluster(), timing("failover")).request(old, candidate);

        stage.awaitOtherLeader(old, Duration.ofSeconds(15));
        assertThat(stage.leader()).isSameAs(candidate);
    }

    @Test
    void maintenanceModePreventsTheFailover() {
        Stage stage = stage("failover");
        Node old = stage.leader();
        stage.pause(true);
        old.server().beginHang(Hang.Kind.PROCESSES);
        stage.pass(120);
        assertThat(stage.cluster().store().holder()).contains(old.name());

        stage.pause(false);
        stage.awaitOtherLeader(old, LIMIT);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 6, 20, 600})
    void equallySlowDisksCauseNoFailover(int seconds) {
        Stage stage = stage("failover");
        Node old = stage.leader();
        for (Node node : stage.cluster().nodes()) {
            node.server().tempo().diskLatency = Duration.ofSeconds(seconds).toNanos();
        }
        long started = old.server().startedAt();
        stage.pass(120);

        assertThat(stage.leader()).isSameAs(old);
        assertThat(old.server().startedAt()).isEqualTo(started);
    }

    @Test
    void aStandbyWithASlowDiskIsPassedOver() {
        Stage stage = stage("failover");
        Node old = stage.leader();
        Node slow = stage.standby();
        slow.server().tempo().diskLatency = Duration.ofSeconds(4).toNanos();
        stage.pass(10);
        old.server().beginHang(Hang.Kind.PROCESSES);

        stage.awaitOtherLeader(old, LIMIT);
        assertThat(stage.leader()).isNotSameAs(slow);
    }

    @Test
    void aFrozenDaemonDoesNotTakeItsServerForHung() {
        Stage stage = stage("failover");
        Node old = stage.leader();
        old.server().tempo().diskLatency = Duration.ofSeconds(1).toNanos();
        for (int round = 0; round < 10; round++) {
            old.freezeDaemon();
            stage.pass(TIMEOUT + 3);
            old.thawDaemon();
            stage.pass(10.3);
        }

        assertThat(stage.cluster().rules().get(145)).isFalse();
        assertThat(stage.leader()).isSameAs(old);
    }

    @Test
    void aCauseThatFollowsThePrimaryEndsAfterOneRound() {
        Stage stage = stage("failover");
        int hangs = 0;
        long end = stage.world().nanos() + Duration.ofSeconds(90).toNanos();
        while (stage.world().nanos() < end) {
            if (stage.cluster()
                    .servingPrimary()
                    .filter(n -> n.server().takesWrites())
                    .isPresent()) {
                stage.leader().server().beginHang(Hang.Kind.PROCESSES);
                hangs++;
            }
            stage.pass(3);
        }

        assertThat(hangs).isBetween(3, stage.cluster().nodes().size() + 1);
    }

    @Test
    void aCandidateThatCannotSaveItsTermPassesTheLeaseOn() {
        Stage stage = stage("failover");
        Node old = stage.leader();
        Node candidate = stage.standby();
        new Faults(stage.cluster(), timing("failover")).request(old, candidate);
        stage.await(LIMIT, "a shutdown", () -> old.server().control().equals("shut down"));
        candidate.server().beginHang(Hang.Kind.DISK);

        stage.await(
                LIMIT.plusSeconds(5),
                "a primary",
                () -> stage.cluster().servingPrimary().isPresent());
        assertThat(stage.leader()).isNotSameAs(candidate);
    }
}
