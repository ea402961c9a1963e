package io.matriarch.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.lab.LabPlan;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The first promotion of the only candidate fails. */
@Tag("real")
@Tag("long")
class FailedPromotionTest {
    /** Seconds. A back-off of one ttl must be clearly longer than a restart on a busy machine. */
    private static final int TTL = 45;

    private static final Duration RETRY = Duration.ofSeconds(25);
    private static final String FAILED = TestCluster.DIRECTORY + "/failed";

    @RegisterExtension final TestCluster cluster = new TestCluster();

    /** The parent of recovery_end_command is the startup process. */
    @Test
    void theOnlyCandidateRetriesSoonAfterPostgresDiedInThePromotion() throws Exception {
        retriesSoon(
                "recovery_conf: {recovery_end_command: 'test -e %1$s || { touch %1$s; kill -9 $PPID; }'}"
                        .formatted(FAILED));
    }

    @Test
    void theOnlyCandidateRetriesSoonAfterPrePromoteRefused() throws Exception {
        retriesSoon(
                "pre_promote: \"sh -c 'test -e %1$s || { touch %1$s; exit 1; }'\""
                        .formatted(FAILED));
    }

    private void retriesSoon(String failOnce) throws Exception {
        LabPlan plan = Plans.withNofailover(Plans.withTtl(Plans.asynchronous(), TTL), "node3");
        Node primary = cluster.start(Plans.withPostgresql(plan, "node2", failOnce));
        Node candidate = cluster.node("node2");
        primary.commitRows("old");
        Path failed = cluster.lab().directory().resolve("failed");
        assertThat(failed).doesNotExist();

        primary.stop();
        cluster.await("the failed promotion", () -> Files.exists(failed));
        cluster.awaitPrimary(List.of(candidate));

        Instant failure = Files.getLastModifiedTime(failed).toInstant();
        assertThat(Duration.between(failure, Instant.now()))
                .as("time without a primary")
                .isLessThan(RETRY);
        assertThat(candidate.rows("old")).isEqualTo(TestCluster.ROWS);
    }
}
