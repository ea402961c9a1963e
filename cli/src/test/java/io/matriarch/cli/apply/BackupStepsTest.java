package io.matriarch.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.api.SnapshotDocument;
import io.matriarch.engine.codec.ClusterCodec;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BackupStepsTest {
    private static Optional<String> reasonToWait(String memberKey) {
        return BackupSteps.TakeBackup.reasonToWait(
                ClusterCodec.view(
                        SnapshotDocument.snapshot(Map.of("leader", "a", "members/a", memberKey))));
    }

    @Test
    void aBackupWaitsForTheFirstCheckpointOfANewPrimary() {
        assertThat(reasonToWait("{\"role\":\"replica\"}")).contains("the cluster has no primary");
        assertThat(reasonToWait("{\"role\":\"primary\",\"checkpoint_after_promote\":false}"))
                .contains("a has not finished the checkpoint after its promotion");
        assertThat(reasonToWait("{\"role\":\"primary\"}")).isEmpty();
    }
}
