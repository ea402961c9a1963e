package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.spi.EntryKind;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Scenarios for the rules about what is wrong with one machine. All checks watch each of them. */
class BrokenMachinesTest {
    private static final Timing TIMING = new Timing(30, 10, 10, 15);
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private final Stage stage = new Stage(6, TIMING);
    private final Faults faults = new Faults(stage.cluster(), TIMING);
    private final Node old = stage.leader();
    private final Node standby = stage.standby();

    @Test
    void aLeaderThatCannotReadItsDirectoryStopsAndHandsOver() {
        old.server().tempo().lockedDirectory = true;
        stage.awaitRules(400, 401, 402);
        stage.awaitOtherLeader(old, PATIENCE);
        old.server().tempo().lockedDirectory = false;
        stage.awaitStandby(old, PATIENCE);
    }

    @Test
    void aLeaderThatLostItsDataHandsOverAndIsCopied() {
        old.server().crash();
        old.server().wipe();
        stage.awaitRules(409);
        stage.awaitStandby(old, PATIENCE);
    }

    @Test
    void aReloadReachesPostgresWithoutTheDcs() {
        standby.storeLink().cutRequests();
        stage.awaitRules(353);
        standby.configure(Node.Mending.NONE);
        stage.pass(15);
        assertThat(standby.server().applied.orElseThrow().usePgRewind()).isFalse();
    }

    @Test
    void dataThatCannotTellWhoseItIsStaysStopped() {
        standby.server().tempo().illegibleControl = true;
        standby.server().crash();
        stage.awaitRules(421);
        stage.pass(20);
        assertThat(standby.server().isAlive()).isFalse();
    }

    @Test
    void foreignDataGivesTheLeaseUpInMaintenanceMode() {
        stage.cluster().store().put(EntryKind.CONFIG, TIMING.json(true));
        stage.pass(15);
        old.server().crash();
        old.server().adopt(stage.cluster().fleet().newSystemId());
        stage.awaitRules(423, 424);
        stage.pass(2);
        assertThat(stage.cluster().store().holder()).isEmpty();
    }

    @Test
    void serversThatRefuseTheirDaemonsAloneGoOn() {
        old.server().tempo().refusesDaemon = true;
        standby.server().tempo().refusesDaemon = true;
        stage.awaitRules(654, 655);
        stage.pass(60);
        assertThat(stage.leader()).isSameAs(old);
    }

    @Test
    void aStartThatAnEarlierDaemonBeganIsWaitedFor() {
        old.server().tempo().slowStart = true;
        old.server().crash();
        stage.await(PATIENCE, "a start", old.server()::isAlive);
        old.killDaemon();
        old.startDaemon();
        stage.awaitRules(653);
        stage.await(PATIENCE, "writes", () -> stage.cluster().servingPrimary().isPresent());
    }

    @Test
    void anUpstreamThatCannotBeWrittenIsTriedAgain() {
        stage.cluster().nodes().forEach(node -> node.server().tempo().fixedUpstream = true);
        faults.cutOff(old);
        stage.awaitRules(838);
        stage.cluster().nodes().forEach(node -> node.server().tempo().fixedUpstream = false);
        faults.join(old);
        stage.await(
                PATIENCE,
                "two standbys",
                () ->
                        stage.cluster()
                                .servingPrimary()
                                .filter(n -> n.server().standbys().size() == 2)
                                .isPresent());
    }

    @Test
    void aDivergedStandbyIsCopiedOnlyWhenThatIsAllowed() {
        old.configure(Node.Mending.NONE);
        faults.cutOff(old);
        stage.awaitOtherLeader(old, PATIENCE);
        faults.join(old);
        stage.awaitRules(834);
        old.configure(Node.Mending.COPY);
        stage.awaitRules(836);
        stage.awaitStandby(old, PATIENCE);
    }

    @Test
    void aDivergedPrimaryStaysStoppedUntilACopyIsAllowed() {
        old.configure(Node.Mending.NONE);
        old.killDaemon();
        old.server().crash();
        stage.awaitOtherLeader(old, PATIENCE);
        stage.pass(5);
        old.startDaemon();
        stage.awaitRules(622);
        assertThat(old.server().isAlive()).isFalse();
        old.configure(Node.Mending.COPY);
        stage.awaitRules(619);
        stage.awaitStandby(old, PATIENCE);
    }

    @Test
    void whoCannotKeepASettingLeavesTheLeaseToAnother() {
        standby.requireMissingWatchdog();
        faults.cutOff(old);
        stage.awaitRules(708);
        stage.awaitOtherLeader(old, PATIENCE);
        assertThat(stage.leader()).isNotSameAs(standby);
    }

    @Test
    void whoCannotKeepASettingFoundsNoCluster() {
        beginAnew();
        old.requireMissingWatchdog();
        old.startDaemon();
        stage.awaitRules(414);
        stage.pass(20);
        assertThat(old.server().hasData()).isFalse();
    }

    @Test
    void aBootstrapThatFailsLetsAnotherTry() {
        beginAnew();
        old.server().tempo().failsToStart = true;
        old.startDaemon();
        stage.awaitRules(403);
        standby.startDaemon();
        stage.awaitOtherLeader(old, PATIENCE);
    }

    @Test
    void aServerThatDiesInItsPromotionLetsAnotherLead() {
        standby.server().tempo().stuck = true;
        faults.request(old, standby);
        stage.pass(10);
        standby.server().crash();
        stage.awaitRules(610);
        stage.awaitOtherLeader(standby, PATIENCE);
    }

    @Test
    void aBootstrapWhoseClaimHasPassedOnLeadsNothing() {
        beginAnew();
        old.startDaemon();
        stage.await(PATIENCE, "initdb", old.server()::hasData);
        stage.cluster().store().put(EntryKind.INITIALIZE, stage.cluster().fleet().newSystemId());
        stage.awaitRules(404);
        stage.pass(10);
        assertThat(old.server().takesWrites()).isFalse();
    }

    private void beginAnew() {
        for (Node node : stage.cluster().nodes()) {
            node.killDaemon();
            node.server().crash();
            node.server().wipe();
            node.server().orderBootstrap();
        }
        stage.cluster().store().wipe();
        stage.pass(60);
    }
}
