package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.ScheduledRestart;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.MemberControl;
import io.matriarch.engine.port.MemberControl.Reply;
import io.matriarch.spi.EntryKind;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Optional;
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

    private void assertDecided(Stage where, int rule) {
        assertThat(where.cluster().rules().get(rule))
                .as("rule " + rule + "\n" + String.join("\n", where.world().traceLines()))
                .isTrue();
    }

    private void pause(boolean on) {
        stage.cluster().store().put(EntryKind.CONFIG, TIMING.json(on));
        stage.pass(15);
    }

    /** Its server goes on without a daemon, and nothing guards it. */
    @Test
    void whoStillWritesWithoutALeaseIsWaitedForAsLongAsTheOperatorWants() {
        Stage patient = new Stage(7, TIMING.with(Map.of("primary_race_backoff", 20)));
        Node leader = patient.leader();
        leader.guardian().remove();
        leader.killDaemon();
        patient.await(
                Duration.ofSeconds(40),
                "the end of the lease",
                () -> patient.cluster().store().text(EntryKind.LEADER).isEmpty());
        Duration waited = patient.awaitOtherLeader(leader, Duration.ofSeconds(40));

        assertDecided(patient, 704);
        assertThat(waited).isBetween(Duration.ofSeconds(19), Duration.ofSeconds(26));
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
    void aDaemonThatEndsInMaintenanceModeLeavesItsServerAlone() {
        pause(true);
        old.ordered();
        old.shutDownDaemon();
        stage.await(Duration.ofSeconds(5), "its end", () -> old.lane().isEmpty());

        assertDecided(stage, 301);
        assertThat(old.server().takesWrites()).isTrue();
        old.startDaemon();
        stage.pass(15);
        pause(false);
        assertThat(stage.leader()).isSameAs(old);
    }

    @Test
    void aMemberThatLostItsDiskInMaintenanceModeIsCopiedAfterIt() {
        pause(true);
        Node standby = stage.standby();
        standby.loseDisk();
        standby.startDaemon();
        stage.pass(20);

        assertDecided(stage, 411);
        assertThat(standby.server().hasData()).isFalse();
        pause(false);
        stage.awaitStandby(standby, Duration.ofSeconds(30));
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
        assertDecided(stage, 343);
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
        stage.awaitRules(106, 103);
        stage.pass(1);
        assertThat(old.server().takesWrites()).isFalse();
    }

    @Test
    void inMaintenanceModeItGoesOn() {
        pause(true);
        stage.cluster().store().replaceLeader("elsewhere");
        stage.awaitRules(831);
        assertThat(old.server().takesWrites()).isTrue();
    }

    @Test
    void alsoWhileItHasNotReadWhoLeads() {
        pause(true);
        old.storeLink().hangReads();
        stage.cluster().store().replaceLeader("elsewhere");
        stage.awaitRules(821);
        assertThat(old.server().takesWrites()).isTrue();
    }

    @Test
    void andWhileItCanReadNothing() {
        pause(true);
        old.storeLink().hangReads();
        stage.awaitRules(353);
        stage.cluster().store().replaceLeader("elsewhere");
        stage.awaitRules(104);
        assertThat(old.server().takesWrites()).isTrue();
    }

    /** Until it holds the lease that the leader has given away in maintenance mode. */
    private Node candidateInPause() {
        Node candidate = stage.standby();
        pause(true);
        new Faults(stage.cluster(), TIMING).request(old, candidate);
        stage.await(
                Duration.ofSeconds(20),
                "its lease",
                () -> stage.cluster().store().holder().equals(Optional.of(candidate.name())));
        return candidate;
    }

    @Test
    void aPromotionInMaintenanceModeIsCancelledWhenItsLeaseIsLost() {
        stage.standby().server().tempo().slowPrePromote = true;
        Node candidate = candidateInPause();
        stage.pass(2);
        stage.cluster().store().replaceLeader("elsewhere");
        stage.awaitRules(201);
        stage.pass(600);
        assertThat(candidate.server().takesWrites()).isFalse();
    }

    /** The request that named it still stands, and is no word for the others. */
    @Test
    void nobodyLeadsBesideACandidateThatWasCutOffInMaintenanceMode() {
        Node candidate = candidateInPause();
        stage.await(
                Duration.ofSeconds(5),
                "the request without its leader",
                () -> stage.cluster().store().isForced(candidate.name()));
        new Faults(stage.cluster(), TIMING).cutOff(candidate);
        stage.pass(40);
        pause(false);
        stage.pass(60);

        assertOnlyWriter(candidate);
    }

    /** It answers the others all the while, and its server still says that it is a standby. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void norBesideOneWhosePromotionHangsWithoutTheStore(boolean leaseEndsEarly) {
        stage.standby().server().tempo().stuck = true;
        Node candidate = candidateInPause();
        stage.pass(4);
        candidate.storeLink().cutRequests();
        if (leaseEndsEarly) {
            stage.cluster().store().endLeaseEarly();
        }
        pause(false);
        stage.pass(60);
        candidate.server().tempo().stuck = false;
        stage.pass(10);

        assertOnlyWriter(candidate);
    }

    /** It has never seen that one hold the lease, but the history names it. */
    @Test
    void norDoesOneThatSleptWhileTheLeaderOfMaintenanceModeCameAndWasCutOff() {
        old.freezeDaemon();
        stage.awaitOtherLeader(old, Duration.ofSeconds(60));
        Node next = stage.leader();
        pause(true);
        stage.cluster().nodes().stream()
                .filter(n -> n != old && n != next)
                .forEach(Node::killDaemon);
        new Faults(stage.cluster(), TIMING).cutOff(next);
        stage.pass(40);
        old.thawDaemon();
        stage.pass(15);
        pause(false);
        stage.pass(60);

        assertOnlyWriter(next);
    }

    @Test
    void norOneThatARequestFromLongAgoHasGivenTheLease() {
        Node late = stage.standby();
        pause(true);
        new Faults(stage.cluster(), TIMING).cutOff(old);
        stage.pass(40);
        pause(false);
        stage.cluster().store().replaceLeader(late.name());
        stage.awaitRules(800);
        stage.pass(60);

        assertOnlyWriter(old);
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

        assertOnlyWriter(named);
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

    private void assertOnlyWriter(Node node) {
        assertThat(
                        stage.cluster().nodes().stream()
                                .filter(n -> n.server().takesWrites())
                                .map(Node::name))
                .containsExactly(node.name());
    }

    /**
     * Plans a restart of the leader for so many seconds from now; answers when its server was
     * started.
     */
    private long planRestart(int seconds) {
        MemberControl control = old.control().orElseThrow();
        Instant at = old.lane().orElseThrow().wall().plusSeconds(seconds);
        String started =
                control.report()
                        .local()
                        .flatMap(LocalState::status)
                        .orElseThrow()
                        .postmasterStartTime();
        control.scheduleRestart(
                new ScheduledRestart(at.atOffset(ZoneOffset.UTC), Map.of(), started));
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
        pause(true);
        stage.pass(60);
        pause(false);
        assertDecided(stage, 333);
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
