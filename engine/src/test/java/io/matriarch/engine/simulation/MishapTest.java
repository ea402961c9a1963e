package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.spi.EntryKind;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Ordinary events that come together, in virtual time. All checks watch each of them. */
class MishapTest {
    private static final Timing TIMING = new Timing(30, 10, 10, 15);

    private final Stage stage = new Stage(11, TIMING);
    private final Node old = stage.leader();
    private final Faults faults = new Faults(stage.cluster(), TIMING);

    private void play(String... steps) {
        ScenarioPlayer player = new ScenarioPlayer(stage.cluster(), faults, () -> {});
        for (String step : steps) {
            player.play(Step.parse(step));
        }
    }

    private Duration untilWritesEnd(Node node) {
        return stage.await(
                Duration.ofSeconds(30), "the end of writes", () -> !node.server().takesWrites());
    }

    private Node lagging() {
        Node behind = stage.standby();
        behind.server().tempo().laggingReplication = true;
        stage.pass(8);
        return behind;
    }

    /** Counted from its last look at a standby that still heard of it, two seconds ago at most. */
    @Test
    void aLeaderThatReachesNobodyStopsAfterRetryTimeout() {
        faults.cutOff(old);

        assertThat(untilWritesEnd(old)).isBetween(Duration.ofSeconds(8), Duration.ofSeconds(14));
    }

    @Test
    void aLeaderWhoseStandbysStreamWritesAsLongAsItsLeaseLasts() {
        old.storeLink().cutRequests();

        assertThat(untilWritesEnd(old)).isGreaterThan(Duration.ofSeconds(13));
    }

    @Test
    void readsGoOnAndWritesReturnWithTheStore() {
        stage.cluster().store().set(StoreService.State.STOPPED);
        untilWritesEnd(old);
        stage.await(
                Duration.ofSeconds(10),
                "reads",
                () -> old.server().phase() == Server.Phase.STANDBY);
        stage.pass(40);
        stage.cluster().store().set(StoreService.State.HEALTHY);

        assertThat(
                        stage.await(
                                Duration.ofSeconds(20),
                                "a primary",
                                () -> stage.cluster().servingPrimary().isPresent()))
                .isLessThan(Duration.ofSeconds(4));
    }

    @Test
    void nobodyLeadsBesideOneWhoHasNotHeardThatMaintenanceIsOver() {
        play("after 0s: pause for 42s", "after 5s: isolate primary for 60s");
        stage.pass(55);

        assertThat(old.server().takesWrites()).isTrue();
        assertThat(stage.cluster().fleet().writers()).isEqualTo(1);
        stage.pass(40);
        assertThat(stage.leader()).isSameAs(old);
    }

    @Test
    void maintenanceModeOutlivesADaemonAndItsStore() {
        play(
                "after 0s: pause for 50s",
                "after 5s: stop-dcs for 40s",
                "after 0s: kill-daemon primary for 2s");
        stage.pass(90);

        assertThat(stage.leader()).isSameAs(old);
        assertThat(old.server().timeline().number()).isEqualTo(1);
    }

    @Test
    void aMemberWithoutDataFoundsNothingBesideTheDataOfOthers() {
        String system = old.server().systemId().orElseThrow();
        play(
                "after 0s: lose-disk " + stage.standby().name() + " for 15s",
                "after 0s: delete-cluster-keys");
        stage.pass(60);

        assertThat(stage.cluster().nodes())
                .allMatch(n -> n.server().systemId().filter(system::equals).isPresent());
        assertThat(stage.cluster().store().systemId()).contains(system);
    }

    @Test
    void aDaemonThatEndsGivesNoRowAway() {
        stage.cluster().fleet().settle();
        for (Node node : stage.cluster().nodes()) {
            stage.cluster().network().cutBoth(old.name(), node.name());
        }
        stage.pass(8);
        long written = old.server().position();
        old.shutDownDaemon();
        stage.await(Duration.ofSeconds(15), "its end", () -> old.lane().isEmpty());
        stage.pass(3);
        stage.cluster().network().mendAll();
        old.startDaemon();
        stage.await(
                Duration.ofSeconds(15),
                "a primary",
                () -> stage.cluster().servingPrimary().isPresent());

        assertThat(stage.leader())
                .as(() -> String.join("\n", stage.world().traceLines()))
                .isSameAs(old);
        assertThat(old.server().position()).isGreaterThanOrEqualTo(written);
    }

    @Test
    void aCandidateThatIsBehindCatchesUpIfTheLeaderDies() {
        Node behind = lagging();
        faults.request(old, behind);
        stage.pass(0.05);
        old.killDaemon();
        old.server().crash();
        long most =
                stage.cluster().nodes().stream()
                        .filter(node -> node != old)
                        .mapToLong(node -> node.server().position())
                        .max()
                        .orElseThrow();
        assertThat(behind.server().position()).isLessThan(most);

        stage.awaitOtherLeader(old, Duration.ofSeconds(60));

        assertThat(stage.leader()).isSameAs(behind);
        assertThat(behind.server().timeline().begins()).isEqualTo(most);
    }

    @Test
    void theLeaseOfALostServerGuardsNothingAfterItsEnd() {
        old.killDaemon();
        old.server().crash();
        stage.pass(3);
        assertThat(old.server().notedLease()).isPresent();
        old.storeLink().cutRequests();
        old.startDaemon();
        stage.pass(4);

        assertThat(old.server().notedLease()).isEmpty();
    }

    @Test
    void aSpoiledInitializeKeyIsMended() {
        String system = old.server().systemId().orElseThrow();
        stage.cluster().store().put(EntryKind.INITIALIZE, "oops");
        old.killDaemon();
        old.server().crash();
        stage.awaitOtherLeader(old, Duration.ofSeconds(60));

        assertThat(stage.cluster().store().systemId()).contains(system);
    }

    @Test
    void aPromotionThatHangsPassesTheLeaseOn() {
        Node first = stage.standby();
        first.server().tempo().stuck = true;
        faults.request(old, first);
        stage.await(
                Duration.ofSeconds(90),
                "another leader than the two",
                () ->
                        stage.cluster()
                                .servingPrimary()
                                .filter(n -> n != old && n != first)
                                .isPresent());
        assertThat(first.server().takesWrites()).isFalse();
    }
}
