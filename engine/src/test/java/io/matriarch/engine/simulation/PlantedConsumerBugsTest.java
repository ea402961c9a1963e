package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Scenarios that pass must violate a check of the consumer once a bug is planted. */
class PlantedConsumerBugsTest {
    @Test
    void c1TheSlotListIsNotSet() throws IOException {
        assertThat(violated("consumer-waits-for-stalled-standbys", slot -> slot.lacksList = true))
                .contains("C1");
    }

    @Test
    void c2ATemporaryCopyWinsTheElection() throws IOException {
        assertThat(
                        violated(
                                "standby-with-the-slot-catches-up-and-leads",
                                slot -> slot.reportsTemporary = true))
                .contains("C2");
    }

    @Test
    void c2ATemporaryCopyIsAcceptedForASwitchover() throws IOException {
        assertThat(
                        violated(
                                "switchover-to-a-standby-without-the-slot",
                                slot -> slot.reportsTemporary = true))
                .contains("C2");
    }

    private static Optional<String> violated(String name, Consumer<ModelSlot> bug)
            throws IOException {
        Quiet.engine();
        Scenario scenario =
                Scenario.read(Path.of("src/test/resources/scenarios", name + ".scenario"));
        Cluster.Wrapping planting =
                new Cluster.Wrapping() {
                    @Override
                    public PostgresPort postgres(Node node, PostgresPort port) {
                        bug.accept(node.server().slot());
                        return port;
                    }
                };
        return Simulation.of(scenario, 1, planting).run().violation().map(Violation::invariant);
    }
}
