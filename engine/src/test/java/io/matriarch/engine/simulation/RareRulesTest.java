package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.ScheduledRestart;
import io.matriarch.engine.port.MemberControl;
import io.matriarch.engine.port.MemberControl.Reply;
import io.matriarch.spi.EntryKind;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Scenarios for rules to which random faults seldom or never lead. All checks watch each of them.
 */
class RareRulesTest {
    private static final Timing TIMING = new Timing(30, 10, 10, 300);

    private final Stage stage = new Stage(6, TIMING);
    private final Node old = stage.leader();

    /** Its server goes on without a daemon, and nothing guards it. */
    @Test
    void aPrimaryThatStillWritesIsWaitedForAlsoAfterTheBackOff() {
        Stage patient = new Stage(7, TIMING.with(Map.of("primary_race_backoff", 45)));
        Node leader = patient.leader();
        leader.guardian().remove();
        leader.killDaemon();
        patient.await(
                Duration.ofSeconds(40),
                "the end of the lease",
                () -> patient.cluster().store().text(EntryKind.LEADER).isEmpty());
        patient.pass(60);
        patient.assertOnlyWriter(leader);
        leader.server().crash();

        patient.awaitOtherLeader(leader, Duration.ofSeconds(10));

        patient.assertDecided(704);
    }

    @Test
    void aLostMachineIsNotWaitedFor() {
        Stage patient = new Stage(8, TIMING.with(Map.of("primary_race_backoff", 20)));
        Node leader = patient.leader();
        leader.killDaemon();
        leader.server().crash();
        Duration outage = patient.awaitOtherLeader(leader, Duration.ofSeconds(40));

        assertThat(outage).isLessThan(Duration.ofSeconds(35));
    }

    @Test
    void anOrderThatNeedsTheStoreIsRefusedWhileThatIsSilent() {
        Node standby = stage.standby();
        stage.cluster().store().set(StoreService.State.STOPPED);
        stage.pass(12);
        standby.reinitializeOrdered();
        CompletableFuture<Reply> reply =
                standby.control().orElseThrow().reinitialize(false, true).toCompletableFuture();
        stage.await(Duration.ofSeconds(12), "the reply", reply::isDone);

        assertThat(reply.join()).isEqualTo(new Reply(503, "DCS is not accessible"));
        stage.assertDecided(343);
        assertThat(standby.server().hasData()).isTrue();
    }

    @Test
    void ordersThatDoNotFitTheLeaderAreRefused() {
        long started = old.server().startedAt();
        MemberControl control = old.control().orElseThrow();
        control.reinitialize(false, true);
        stage.awaitRules(383);
        control.restart(
                new MemberControl.RestartOrder(Optional.of("replica"), Optional.empty(), false),
                Optional.empty());
        stage.awaitRules(335);
        stage.pass(10);
        assertThat(stage.leader().server().startedAt()).isEqualTo(started);
    }

    @Test
    void aPrimaryWhoseLeaseIsAnothersStops() {
        stage.cluster().store().replaceLeader("elsewhere");
        stage.awaitRules(105);
        stage.pass(1);
        assertThat(old.server().takesWrites()).isFalse();
    }

    /** The next daemon finds the lease in its name, and a member that has more. */
    @Test
    void aPromotionThatOutlivesItsDaemonIsEndedBeforeTheLeaseGoes() {
        Node first = stage.standby();
        Node ahead =
                stage.cluster().nodes().stream()
                        .filter(n -> n != old && n != first)
                        .findFirst()
                        .orElseThrow();
        first.server().tempo().stuck = true;
        first.server().tempo().laggingReplication = true;
        stage.pass(8);
        ahead.killDaemon();
        old.killDaemon();
        old.server().crash();
        stage.await(Duration.ofSeconds(90), "the promotion", first.server()::isBeingPromoted);
        ahead.startDaemon();
        stage.pass(3);
        first.killDaemon();
        first.startDaemon();
        stage.pass(2);
        first.server().tempo().stuck = false;
        stage.pass(30);

        stage.assertOnlyWriter(ahead);
        stage.assertDecided(110);
    }

    /** The lease is judged again then, at each step until the promotion begins. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOperatorsWordHoldsAlsoWhenTheLeaseTakesLong(boolean synchronous) {
        Timing timing = TIMING.with(Map.of("synchronous_mode", synchronous));
        StoreService store = stage.cluster().store();
        Node named = stage.standby();
        store.put(EntryKind.CONFIG, timing.json(false));
        stage.pass(15);
        store.put(EntryKind.CONFIG, timing.json(true));
        stage.pass(15);
        new Faults(stage.cluster(), timing).cutOff(old);
        old.server().crash();
        stage.pass(40);
        store.put(EntryKind.CONFIG, timing.json(false));
        stage.awaitRules(710);
        named.storeLink().delayLease(Duration.ofSeconds(4));
        store.put(EntryKind.FAILOVER, "{\"member\":\"" + named.name() + "\"}");
        stage.await(Duration.ofSeconds(30), "its writes", named.server()::takesWrites);
        stage.pass(5);

        stage.assertOnlyWriter(named);
        assertThat(store.isForced()).as("the request stands").isFalse();
    }

    /** With its candidate gone, the third member is the one to lead. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPlannedSwitchoverHoldsUpNoOtherHandover(boolean crash) {
        StoreService store = stage.cluster().store();
        store.put(EntryKind.CONFIG, TIMING.with(Map.of("primary_start_timeout", 0)).json(false));
        Node candidate = stage.standby();
        new Faults(stage.cluster(), TIMING).schedule(old, candidate);
        stage.pass(15);
        candidate.killDaemon();
        candidate.server().crash();
        if (crash) {
            old.server().crash();
        } else {
            old.ordered();
            old.shutDownDaemon();
        }

        stage.awaitOtherLeader(old, Duration.ofSeconds(15));
    }

    /** Whoever was promoted before it has left no file here, so the number is used twice. */
    @Test
    void theHistoryTellsTheLeadersTimelineAndNotALostOneOfTheSameNumber() {
        StoreService store = stage.cluster().store();
        Node next = stage.standby();
        new Faults(stage.cluster(), TIMING).request(old, next);
        stage.awaitOtherLeader(old, Duration.ofSeconds(30));
        stage.pass(15);
        String told = store.text(EntryKind.HISTORY).orElseThrow();
        long begins = next.server().timeline().begins();
        assertThat(told).contains("[[1," + begins + ",");
        store.put(EntryKind.HISTORY, told.replace("," + begins + ",", "," + (begins - 8) + ","));
        stage.pass(15);

        assertThat(store.text(EntryKind.HISTORY).orElseThrow()).contains("[[1," + begins + ",");
    }

    /**
     * Patroni does not wait after a lease that ended early, and the DCS ends its lease early too.
     */
    @Test
    void aPrimaryThatRecreatesItsKeyAfterAnotherLeaderIsStopped() {
        // A long retry_timeout keeps the isolated primary running until the DCS is back.
        Timing timing = new Timing(60, 5, 25, 300);
        Stage twice = new Stage(9, timing, StoreKind.CONSUL, Set.of("b"));
        Faults faults = new Faults(twice.cluster(), timing);
        Node first = twice.cluster().find("a").orElseThrow();
        if (twice.leader() != first) {
            faults.request(twice.leader(), first);
            twice.pass(60);
        }
        first.storeLink().refuse();
        twice.cluster().nodes().forEach(n -> twice.cluster().network().cutBoth("a", n.name()));
        twice.cluster().store().endLeaseEarly();
        twice.awaitOtherLeader(first, Duration.ofSeconds(15));
        twice.await(Duration.ofSeconds(10), "its history", () -> history(twice).contains("\"b\"]"));
        String written = history(twice);
        twice.cluster().nodes().stream().filter(node -> node != first).forEach(Node::loseMachine);
        twice.cluster().store().endLeaseEarly();
        first.storeLink().mend();
        first.storeReconnected();

        twice.awaitRules(700);
        twice.pass(1);

        assertThat(first.server().takesWrites()).isFalse();
        assertThat(history(twice)).isEqualTo(written);
    }

    private static String history(Stage of) {
        return of.cluster().store().text(EntryKind.HISTORY).orElseThrow();
    }

    @Test
    void aPrimaryThatReadsAnotherLeaderDoesNotWaitForItsRenewal() {
        old.storeLink().delayLease(Duration.ofSeconds(8));

        stage.cluster().store().replaceLeader("elsewhere");

        stage.await(Duration.ofSeconds(2), "the fence", () -> !old.server().takesWrites());
    }

    /**
     * Plans a restart of the leader for so many seconds from now; answers when its server was
     * started.
     */
    private long planRestart(int seconds) {
        MemberControl control = old.control().orElseThrow();
        Instant at = old.lane().orElseThrow().wall().plusSeconds(seconds);

        control.scheduleRestart(new ScheduledRestart(at.atOffset(ZoneOffset.UTC), Map.of(), ""));
        stage.pass(1);
        return old.server().startedAt();
    }

    @Test
    void aPlannedRestartHappensAtItsTime() {
        long started = planRestart(20);
        stage.pass(15);
        assertThat(old.server().startedAt()).isEqualTo(started);
        stage.pass(20);
        assertThat(stage.leader().server().startedAt()).isGreaterThan(started);
    }

    @Test
    void butNotAfterAnotherRestart() {
        planRestart(60);
        old.server().crash();
        stage.awaitRules(331);
        long started = old.server().startedAt();
        stage.pass(90);
        assertThat(old.server().startedAt()).isEqualTo(started);
    }

    @Test
    void norWhenItsTimeHasPassedInMaintenanceMode() {
        long started = planRestart(20);
        stage.pause(true);
        stage.pass(60);
        stage.pause(false);
        stage.assertDecided(333);
        assertThat(old.server().startedAt()).isEqualTo(started);
    }

    @Test
    void aDaemonThatKnowsOfTheOtherSiteStopsItsPrimaryWithoutTheStore() {
        stage.cluster().store().put(EntryKind.CONFIG, TIMING.with(SecondSite.SECTION).json(false));
        stage.awaitRules(681);
        old.killDaemon();
        stage.cluster().store().set(StoreService.State.STOPPED);
        old.startDaemon();
        stage.awaitRules(344);
        stage.pass(3);
        assertThat(old.server().takesWrites()).isFalse();
    }

    @Test
    void aPrimaryThatOthersHaveLeftBehindTakesNoFreeLease() {
        old.guardian().remove();
        old.killDaemon();
        stage.hide(old);
        stage.awaitOtherLeader(old, Duration.ofSeconds(60));
        stage.pass(5);
        stage.cluster().nodes().forEach(Node::killDaemon);
        stage.pass(40);
        old.startDaemon();
        stage.awaitRules(703);
        stage.pass(0.3);
        assertThat(old.server().takesWrites()).isFalse();
    }
}
