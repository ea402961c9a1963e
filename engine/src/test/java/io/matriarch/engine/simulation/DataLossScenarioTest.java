package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Snapshot;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Scenarios in which a simpler election loses commits or allows split-brain. Each control runs the
 * same steps without the trigger.
 */
class DataLossScenarioTest {
    private static final Timing ASYNCHRONOUS = new Timing(20, 2, 3, 300);
    private static final Timing SYNCHRONOUS = ASYNCHRONOUS.with(Map.of("synchronous_mode", true));
    private static final Timing QUORUM = ASYNCHRONOUS.with(Map.of("synchronous_mode", "quorum"));
    private static final Duration FAILOVER = Duration.ofSeconds(90);

    /** Longer than the lease and a takeover. */
    private static final Duration AFTER_FAULT = Duration.ofSeconds(45);

    private Stage stage;
    private StoreService dcs;

    /** The first primary. */
    private Node first;

    /** A standby; in synchronous mode, the synchronous one. */
    private Node second;

    private Node third;

    @Test
    void aStandbyThatRestartsWithAReplayBacklogWins() {
        failOverWhileAStandbyRestarts(true);

        assertNothingLost(second);
    }

    @Test
    void controlAStandbyThatRestartsWithoutABacklogWins() {
        failOverWhileAStandbyRestarts(false);

        assertNothingLost(second);
    }

    private void failOverWhileAStandbyRestarts(boolean backlog) {
        start(QUORUM);
        if (backlog) {
            second.server().delayReplay();
        }
        stage.pass(2);
        third.server().tempo().mute = true;
        stage.pass(2);
        first.loseMachine();
        second.server().crash();
        run(AFTER_FAULT);
    }

    @Test
    void aRestoredDcsDoesNotPromoteAFormerSynchronousStandby() {
        failOverAfterTheSynchronousStandbyChanged(true);

        assertNothingLost(third);
    }

    @Test
    void controlACurrentDcsPromotesTheSynchronousStandby() {
        failOverAfterTheSynchronousStandbyChanged(false);

        assertNothingLost(third);
    }

    @Test
    void aRestoredLeaseDoesNotContinueItsTerm() {
        start(SYNCHRONOUS);
        Snapshot backup = dcs.snapshot();
        first.freezeMachine();
        stage.awaitOtherLeader(first, FAILOVER);
        stage.pass(10);
        dcs.set(StoreService.State.STOPPED);
        first.thawMachine();
        stage.pass(40);
        dcs.restoreWithVersions(backup);
        dcs.set(StoreService.State.HEALTHY);
        run(FAILOVER);

        assertThat(stage.world().violation()).as(this::trace).isEmpty();
        assertThat(stage.cluster().servingPrimary()).as(this::trace).isPresent();
        // The thawed primary wrote for a moment, which no commit of its successor depends on.
        assertThat(stage.checks().verdicts().assumptions())
                .containsOnlyKeys(Assumption.FROZEN_MACHINE);
    }

    private void failOverAfterTheSynchronousStandbyChanged(boolean restore) {
        start(SYNCHRONOUS);
        Snapshot backup = dcs.snapshot();
        new Faults(stage.cluster(), SYNCHRONOUS).request(first, second);
        stage.awaitOtherLeader(first, FAILOVER);
        stage.awaitStandby(first, FAILOVER);
        stage.pass(5);
        stage.cluster().fleet().settle();
        stage.cluster().network().cutBoth(first.name(), second.name());
        stage.pass(15);
        assertThat(second.server().commits().names().names()).containsExactly(third.name());
        second.loseMachine();
        dcs.set(StoreService.State.STOPPED);
        stage.pass(5);
        if (restore) {
            dcs.restoreWithVersions(backup);
        }
        dcs.set(StoreService.State.HEALTHY);
        run(FAILOVER);
    }

    @Test
    void aStandbyOnAnAbandonedTwinTimelineDoesNotWin() {
        failOverAfterTwinTimelines(true);

        assertThat(stage.world().violation()).as(this::trace).isEmpty();
        assertThat(stage.leader()).isSameAs(second);
    }

    @Test
    void controlWithoutTheAbandonedTwinTheCurrentBranchWins() {
        failOverAfterTwinTimelines(false);

        assertThat(stage.world().violation()).isEmpty();
        assertThat(stage.leader()).isSameAs(second);
    }

    private void failOverAfterTwinTimelines(boolean twinReturns) {
        start(ASYNCHRONOUS);
        first.loseMachine();
        stage.awaitOtherLeader(first, FAILOVER);
        stage.pass(120);
        second.loseMachine();
        third.loseMachine();
        stage.pass(25);
        // Without this key the old primary cannot know that timeline 2 is taken.
        dcs.delete(EntryKind.HISTORY);
        first.repairMachine();
        // The lag limit would keep the old primary from leading, so the operator names it.
        dcs.put(EntryKind.FAILOVER, "{\"member\":\"" + first.name() + "\"}");
        stage.await(FAILOVER, "a primary", () -> first.server().takesWrites());
        assertThat(first.server().timeline().number())
                .isEqualTo(third.server().timeline().number());
        second.loseDisk();
        second.repairMachine();
        stage.awaitStandby(second, FAILOVER);
        if (twinReturns) {
            third.configure(Node.Mending.NONE);
            third.repairMachine();
        }
        stage.pass(20);
        first.loseMachine();
        run(AFTER_FAULT);
    }

    @Test
    void aDeletedLeaderKeyCausesNoSplitBrain() {
        start(ASYNCHRONOUS);
        first.freezeDaemon();
        dcs.deleteLeaderKey();
        run(AFTER_FAULT);

        assertNothingLost(stage.leader());
        assertThat(stage.leader()).isNotSameAs(first);
    }

    @Test
    void controlAnExpiredLeaderKeyCausesNoSplitBrain() {
        start(ASYNCHRONOUS);
        first.freezeDaemon();
        run(AFTER_FAULT);

        assertNothingLost(stage.leader());
        assertThat(stage.leader()).isNotSameAs(first);
    }

    @Test
    void anEmptyMemberThatStartsFirstWaits() {
        restartWithAnEmptyDcs(true);

        assertNothingLost(first);
        assertThat(third.server().isStreaming()).isTrue();
    }

    @Test
    void controlAnEmptyMemberThatStartsLastIsCloned() {
        restartWithAnEmptyDcs(false);

        assertNothingLost(first);
        assertThat(third.server().isStreaming()).isTrue();
    }

    private void restartWithAnEmptyDcs(boolean emptyMemberFirst) {
        start(ASYNCHRONOUS);
        List.of(first, second, third).forEach(Node::loseMachine);
        third.server().wipe();
        stage.pass(25);
        dcs.replaceWithEmpty();
        for (Node node :
                emptyMemberFirst ? List.of(third, first, second) : List.of(first, second, third)) {
            node.repairMachine();
            run(Duration.ofSeconds(15));
        }
    }

    private void start(Timing timing) {
        stage = new Stage(1, timing);
        dcs = stage.cluster().store();
        first = stage.leader();
        List<Node> standbys = stage.cluster().nodes().stream().filter(n -> n != first).toList();
        boolean inOrder = first.server().commits().names().names().contains(standbys.get(0).name());
        second = standbys.get(inOrder ? 0 : 1);
        third = standbys.get(inOrder ? 1 : 0);
    }

    private void run(Duration time) {
        stage.world().runFor(time);
        stage.checks().finish();
    }

    private String trace() {
        return String.join("\n", stage.world().traceLines());
    }

    private void assertNothingLost(Node primary) {
        assertThat(stage.world().violation()).as(this::trace).isEmpty();
        assertThat(stage.cluster().servingPrimary()).as(this::trace).containsSame(primary);
        assertThat(stage.checks().verdicts().assumptions()).isEmpty();
    }
}
