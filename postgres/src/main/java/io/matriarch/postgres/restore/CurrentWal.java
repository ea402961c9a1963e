package io.matriarch.postgres.restore;

import io.matriarch.engine.api.StepDocuments.Archived;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Asks the primary to archive its current WAL, because a target needs a later commit in the
 * archive. A failure is only a warning: replay does not reach a time that the archive lacks, and
 * {@link MissingCommits} checks a restore to the end.
 */
record CurrentWal(RestoreCluster cluster, Cancellation cancellation, List<String> warnings) {
    /** Empty unless a primary of this database system has archived its WAL. */
    Optional<Archived> archive(String systemId) throws IOException {
        ClusterView view = cluster.read();
        Optional<String> primary = view.leader().filter(view::isInService);
        if (primary.isEmpty() || !view.systemId().equals(Optional.of(systemId))) {
            return Optional.empty();
        }
        try {
            return Optional.of(cancellation.await(() -> cluster.archiveWal(primary.get())));
        } catch (IOException e) {
            cancellation.check();
            warnings.add(
                    "Warning: could not archive the primary's current WAL: %s."
                            .formatted(ErrorText.of(e)));
            return Optional.empty();
        }
    }
}
