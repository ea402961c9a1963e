package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The life cycle of {@link TestCluster#shared}. Each test sees what the previous one has left. */
@Tag("real")
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SharedClusterTest {
    @RegisterExtension
    static final TestCluster SHARED = TestCluster.shared(SharedClusterTest::start);

    private static Path firstDirectory;

    private static void start() throws Exception {
        SHARED.start(Plans.asynchronous().withMembers(2));
    }

    @Test
    @Order(1)
    void theFirstTestGetsACluster() {
        firstDirectory = SHARED.lab().directory();
        assertThat(SHARED.node("node1").isPrimary()).isTrue();
    }

    @Test
    @Order(2)
    void anIntactClusterIsReused() throws Exception {
        assertThat(SHARED.lab().directory()).isEqualTo(firstDirectory);
        SHARED.node("node2").kill();
    }

    @Test
    @Order(3)
    void aClusterWithADeadDaemonIsReplaced() {
        assertThat(firstDirectory).doesNotExist();
        assertThat(SHARED.nodes()).hasSize(2).allMatch(node -> node.daemon().isAlive());
    }
}
