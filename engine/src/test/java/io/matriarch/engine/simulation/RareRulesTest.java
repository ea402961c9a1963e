package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.port.MemberControl;
import io.matriarch.engine.port.MemberControl.Reply;
import io.matriarch.spi.EntryKind;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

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
        standby.killDaemon();
        standby.server().crash();
        standby.server().wipe();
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
