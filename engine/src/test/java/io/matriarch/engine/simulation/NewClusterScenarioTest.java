package io.matriarch.engine.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.codec.Json;
import io.matriarch.engine.model.Tags;
import io.matriarch.spi.EntryKind;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which clusters become synchronous with a file that names no replication mode. */
class NewClusterScenarioTest {
    private static final Map<String, Object> FILE = Map.of("ttl", 30);
    private static final Map<String, Object> SYNCHRONOUS =
            Map.of("ttl", 30, "synchronous_mode", true);

    private final World world = new World(1, 400);
    private final Cluster cluster =
            new Cluster(world, RealMember.FACTORY, Cluster.Wrapping.NONE, 20_000, false);
    private final Node node = cluster.add("a", Tags.NONE, FILE);

    @BeforeEach
    void quiet() {
        Quiet.engine();
    }

    @Test
    void aNewClusterIsSynchronousAndItsOnlyMemberAcknowledgesCommits() {
        node.startDaemon();

        assertThat(settledConfiguration()).isEqualTo(SYNCHRONOUS);
        assertThat(node.server().acknowledged()).isEqualTo(node.server().position());
    }

    @Test
    void aDaemonThatDiesBeforeItHasRegisteredTheClusterKeepsThatMode() {
        node.startDaemon();
        assertThat(world.runUntil(node.server()::takesWrites, Duration.ofMinutes(2))).isTrue();
        node.storeLink().refuse();
        world.runFor(Duration.ofSeconds(20));
        node.killDaemon();
        assertThat(cluster.store().text(EntryKind.CONFIG)).isEmpty();
        node.storeLink().mend();
        node.startDaemon();

        assertThat(settledConfiguration()).isEqualTo(SYNCHRONOUS);
    }

    @Test
    void existingDataGetsTheFileAsItIs() {
        node.server().adopt(cluster.fleet().newSystemId());
        node.startDaemon();

        assertThat(settledConfiguration()).isEqualTo(FILE);
    }

    @Test
    void aLostConfigurationComesBackAsItWas() {
        node.startDaemon();
        settledConfiguration();
        cluster.store().put(EntryKind.CONFIG, Json.compact(FILE));
        settledConfiguration();
        cluster.store().delete(EntryKind.CONFIG);

        assertThat(settledConfiguration()).isEqualTo(FILE);
    }

    private Map<String, Object> settledConfiguration() {
        world.runFor(Duration.ofMinutes(3));
        assertThat(cluster.servingPrimary())
                .as(() -> String.join("\n", world.traceLines()))
                .contains(node);
        return Json.object(cluster.store().text(EntryKind.CONFIG).orElseThrow());
    }
}
