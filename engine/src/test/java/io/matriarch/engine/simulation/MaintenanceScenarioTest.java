package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.spi.EntryKind;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Maintenance mode and its end, in virtual time. All checks watch each scenario. */
class MaintenanceScenarioTest {
    private static final Timing TIMING = new Timing(30, 10, 10, 300);

    private final Stage stage = new Stage(6, TIMING);
    private final Node old = stage.leader();

    @Test
    void aDaemonThatEndsInMaintenanceModeLeavesItsServerAlone() {
        stage.pause(true);
        old.ordered();
        old.shutDownDaemon();
        stage.await(Duration.ofSeconds(5), "its end", () -> old.lane().isEmpty());

        stage.assertDecided(301);
        assertThat(old.server().takesWrites()).isTrue();
        old.startDaemon();
        stage.pass(15);
        stage.pause(false);
        assertThat(stage.leader()).isSameAs(old);
    }

    /** The delays put the resume at different times between two lease renewals. */
    @ParameterizedTest
    @ValueSource(ints = {0, 3, 6})
    void aPrimaryIsFencedIfItsDaemonDiesJustAfterTheResume(int delay) {
        stage.pause(true);
        stage.pass(delay);
        StoreService dcs = stage.cluster().store();
        dcs.put(EntryKind.CONFIG, TIMING.json(false));
        stage.await(
                Duration.ofSeconds(15),
                "a member key without the pause",
                () -> !dcs.snapshot().members().get(old.name()).text().contains("\"pause\""));

        old.killDaemon();

        stage.awaitOtherLeader(old, Duration.ofSeconds(90));
        stage.assertOnlyWriter(stage.leader());
    }

    @Test
    void aMemberThatLostItsDiskInMaintenanceModeIsCopiedAfterIt() {
        stage.pause(true);
        Node standby = stage.standby();
        standby.loseDisk();
        standby.startDaemon();
        stage.pass(20);

        stage.assertDecided(411);
        assertThat(standby.server().hasData()).isFalse();
        stage.pause(false);
        stage.awaitStandby(standby, Duration.ofSeconds(30));
    }

    @Test
    void aPrimaryWhoseLeaseIsAnothersGoesOn() {
        stage.pause(true);
        stage.cluster().store().replaceLeader("elsewhere");
        stage.awaitRules(831);
        assertThat(old.server().takesWrites()).isTrue();
    }

    @Test
    void alsoWhileItHasNotReadWhoLeads() {
        stage.pause(true);
        old.storeLink().hangReads();
        stage.cluster().store().replaceLeader("elsewhere");
        stage.awaitRules(821);
        assertThat(old.server().takesWrites()).isTrue();
    }

    @Test
    void andWhileItCanReadNothing() {
        stage.pause(true);
        old.storeLink().hangReads();
        stage.awaitRules(353);
        stage.cluster().store().replaceLeader("elsewhere");
        stage.awaitRules(104);
        assertThat(old.server().takesWrites()).isTrue();
    }

    /** Until it holds the lease that the leader has given away in maintenance mode. */
    private Node candidateInPause() {
        Node candidate = stage.standby();
        stage.pause(true);
        new Faults(stage.cluster(), TIMING).request(old, candidate);
        stage.await(
                Duration.ofSeconds(20),
                "its lease",
                () -> stage.cluster().store().holder().equals(Optional.of(candidate.name())));
        return candidate;
    }

    private Node candidateWhosePromotionHangs() {
        stage.standby().server().tempo().stuck = true;
        Node candidate = candidateInPause();
        stage.pass(4);
        return candidate;
    }

    private void resumeAndLaterLetItOpen(Node candidate) {
        stage.pause(false);
        stage.pass(60);
        candidate.server().tempo().stuck = false;
        stage.pass(10);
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
        stage.pause(false);
        stage.pass(60);

        stage.assertOnlyWriter(candidate);
    }

    /** It answers the others all the while, and its server still says that it is a standby. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void norBesideOneWhosePromotionHangsWithoutTheStore(boolean leaseEndsEarly) {
        Node candidate = candidateWhosePromotionHangs();
        candidate.storeLink().cutRequests();
        if (leaseEndsEarly) {
            stage.cluster().store().endLeaseEarly();
        }
        resumeAndLaterLetItOpen(candidate);

        stage.assertOnlyWriter(candidate);
    }

    @Test
    void norWhenItsDaemonIsRestartedMeanwhile() {
        Node candidate = candidateWhosePromotionHangs();
        candidate.killDaemon();
        candidate.storeLink().cutRequests();
        candidate.startDaemon();
        resumeAndLaterLetItOpen(candidate);

        stage.assertOnlyWriter(candidate);
    }

    /** Its request is gone with the start of the next daemon, if PostgreSQL has not taken it up. */
    @Test
    void aPromotionThatHasOutlivedItsDaemonIsAskedForAgain() {
        Node candidate = candidateWhosePromotionHangs();
        candidate.killDaemon();
        candidate.server().tempo().stuckEarly = true;
        candidate.startDaemon();
        stage.pass(40);
        candidate.server().tempo().stuck = false;
        stage.pass(15);

        assertThat(stage.leader()).isSameAs(candidate);
    }

    @Test
    void andLeftAloneIfNobodyAsksForItAnyMore() {
        Node candidate = candidateWhosePromotionHangs();
        candidate.killDaemon();
        stage.cluster().store().put(EntryKind.FAILOVER, "{}");
        candidate.startDaemon();
        stage.awaitRules(660);
        stage.pass(40);

        assertThat(candidate.server().isBeingPromoted()).isTrue();
    }

    /** It has never seen that one hold the lease, but the history names it. */
    @Test
    void norDoesOneThatSleptWhileTheLeaderOfMaintenanceModeCameAndWasCutOff() {
        old.freezeDaemon();
        stage.awaitOtherLeader(old, Duration.ofSeconds(60));
        Node next = stage.leader();
        stage.pause(true);
        stage.cluster().nodes().stream()
                .filter(n -> n != old && n != next)
                .forEach(Node::killDaemon);
        new Faults(stage.cluster(), TIMING).cutOff(next);
        stage.pass(40);
        old.thawDaemon();
        stage.pass(15);
        stage.pause(false);
        stage.pass(60);

        stage.assertOnlyWriter(next);
    }

    @Test
    void norOneThatARequestFromLongAgoHasGivenTheLease() {
        Node late = stage.standby();
        stage.pause(true);
        new Faults(stage.cluster(), TIMING).cutOff(old);
        stage.pass(40);
        stage.pause(false);
        stage.cluster().store().replaceLeader(late.name());
        stage.awaitRules(800);
        stage.pass(60);

        stage.assertOnlyWriter(old);
    }

    @Test
    void aPromotionThatHasLostItsLeaseMeanwhileEndsWithTheMode() {
        Node candidate = candidateWhosePromotionHangs();
        candidate.storeLink().cutRequests();
        stage.pass(60);
        candidate.storeLink().mend();
        stage.pass(15);
        assertThat(candidate.server().isBeingPromoted()).isTrue();
        // Otherwise one lost response could let another member take the lease first.
        stage.cluster().nodes().stream()
                .filter(node -> node != candidate)
                .forEach(node -> node.storeLink().cutRequests());

        stage.pause(false);

        stage.awaitRules(107);
    }
}
