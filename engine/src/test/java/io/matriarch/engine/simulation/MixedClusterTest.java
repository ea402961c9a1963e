package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.decide.state.Vacancy;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** One member of Matriarch and two modelled ones of the peer. All checks watch each test. */
class MixedClusterTest {
    private static final Timing TIMING =
            new Timing(30, 10, 10, 300).with(Map.of("failsafe_mode", true));
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private final Stage stage = new Stage(4, TIMING, StoreKind.EXACT, Set.of("b", "c"));
    private final Node ours = stage.leader();
    private final Node theirs = stage.standby();

    @Test
    void eachKindLetsTheOtherGoOnWithoutTheStore() {
        // The peer gives up for one answer that takes two seconds.
        theirs.haveQuickNetwork();
        outliveTheStore(ours);
        handOver(ours, theirs);
        outliveTheStore(theirs);
        handOver(theirs, ours);
    }

    @Test
    void thePeerTakesOverFromALeaderThatIsCutOff() {
        Faults faults = new Faults(stage.cluster(), TIMING);
        faults.cutOff(ours);
        stage.awaitOtherLeader(ours, PATIENCE);
        faults.join(ours);
        stage.awaitStandby(ours, PATIENCE);
    }

    /** The peer says yes also when it has just taken the lease, and is being promoted. */
    @Test
    void writesThatHaveEndedReturnOnlyWithTheStore() {
        stage.cluster().store().set(StoreService.State.FROZEN);
        stage.cluster().network().cutBoth(ours.name(), theirs.name());
        stage.pass(60);
        stage.cluster().network().mendAll();
        stage.pass(30);
        assertThat(stage.cluster().fleet().writers()).isZero();

        stage.cluster().store().set(StoreService.State.HEALTHY);
        stage.await(PATIENCE, "writes", () -> stage.cluster().servingPrimary().isPresent());
    }

    /** The peer takes a free lease whenever a request names it, whatever its time or its lag. */
    @Test
    void aLeaderThatEndsDoesNotHandOverPastAPlannedCandidateThatLags() {
        new Faults(stage.cluster(), TIMING).schedule(ours, theirs);
        theirs.server().tempo().mute = true;
        stage.pass(15);
        ours.ordered();
        ours.shutDownDaemon();
        stage.await(PATIENCE, "its end", () -> ours.lane().isEmpty());

        assertThat(stage.cluster().store().holder()).contains(ours.name());
    }

    /** The peer waits for the candidate of a switchover, whatever that lacks. */
    @Test
    void aCandidateThatStandsBackWithdrawsTheRequest() {
        handOver(ours, theirs);
        ours.server().tempo().mute = true;
        stage.pass(5);
        theirs.killDaemon();
        theirs.server().crash();
        new Faults(stage.cluster(), TIMING).request(theirs, ours);
        stage.awaitOtherLeader(theirs, PATIENCE.plus(Vacancy.CATCH_UP));
        assertThat(stage.leader().isPeer()).isTrue();
    }

    private void handOver(Node from, Node to) {
        new Faults(stage.cluster(), TIMING).request(from, to);
        stage.awaitOtherLeader(from, PATIENCE);
        assertThat(stage.leader()).isSameAs(to);
        stage.awaitStandby(from, PATIENCE);
        stage.pass(30);
    }

    private void outliveTheStore(Node leader) {
        long since = leader.server().enteredAt();
        stage.cluster().store().set(StoreService.State.FROZEN);
        stage.pass(120);
        stage.cluster().store().set(StoreService.State.HEALTHY);
        stage.pass(60);
        assertThat(stage.leader()).isSameAs(leader);
        assertThat(leader.server().enteredAt()).isEqualTo(since);
    }
}
