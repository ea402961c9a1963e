package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.port.PostgresAction;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Scenarios that pass must violate the promises about slots and standbys once a bug is planted. */
class PlantedReplicationBugsTest {
    @Test
    void c3ASlotIsDroppedWhileItsDatabaseIsRenamed() throws IOException {
        assertThat(
                        violated(
                                "database-of-a-slot-is-renamed",
                                server -> server.tempo().dropsChangedSlots = true))
                .contains("C3");
    }

    @Test
    void c3ACopyOvertakesItsConsumer() throws IOException {
        assertThat(
                        violated(
                                "database-of-a-slot-is-renamed",
                                server -> server.tempo().advancesSlotsTooFar = true))
                .contains("C3");
    }

    @Test
    void p13AStalledStandbyIsNotRepaired() throws IOException {
        assertThat(
                        violated(
                                "standbys-stall-and-are-repaired",
                                server -> server.tempo().forgetsStalls = true))
                .contains("P13");
    }

    @Test
    void p13TheRemedyDoesNotWork() throws IOException {
        Cluster.Wrapping bug =
                Meddling.replacing(
                        action ->
                                action instanceof PostgresAction.Reinitialize
                                        ? new PostgresAction.Restart(Duration.ofMinutes(1))
                                        : action);
        assertThat(violated("standbys-need-a-reinitialization", bug)).contains("P13");
    }

    @Test
    void p14APromotionWaitsForAReader() throws IOException {
        assertThat(violated("readers-block-replay", server -> server.readers().forgetsPolls = true))
                .contains("P14");
    }

    @Test
    void p14AReaderOfAnotherDatabaseIsTerminated() throws IOException {
        assertThat(
                        violated(
                                "readers-block-replay",
                                server -> server.readers().ignoresDatabase = true))
                .contains("P14");
    }

    @Test
    void c1TheSlotListIsNotSet() throws IOException {
        assertThat(
                        violated(
                                "consumer-waits-for-stalled-standbys",
                                server -> server.slot().lacksList = true))
                .contains("C1");
    }

    @Test
    void c2ATemporaryCopyWinsTheElection() throws IOException {
        assertThat(
                        violated(
                                "standby-with-the-slot-catches-up-and-leads",
                                server -> server.slot().reportsTemporary = true))
                .contains("C2");
    }

    @Test
    void c2ATemporaryCopyIsAcceptedForASwitchover() throws IOException {
        assertThat(
                        violated(
                                "switchover-to-a-standby-without-the-slot",
                                server -> server.slot().reportsTemporary = true))
                .contains("C2");
    }

    private static Optional<String> violated(String name, Consumer<Server> bug) throws IOException {
        return violated(
                name,
                new Cluster.Wrapping() {
                    @Override
                    public PostgresPort postgres(Node node, PostgresPort port) {
                        bug.accept(node.server());
                        return port;
                    }
                });
    }

    private static Optional<String> violated(String name, Cluster.Wrapping bug) throws IOException {
        Quiet.engine();
        Scenario scenario =
                Scenario.read(Path.of("src/test/resources/scenarios", name + ".scenario"));
        return Simulation.of(scenario, 1, bug).run().violation().map(Violation::invariant);
    }
}
