package io.matriarch.postgres.restore;

import io.matriarch.engine.api.StepDocuments.Archived;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Asks the primary to archive its current WAL, because a target needs a later commit in the
 * archive.
 *
 * <p>The leader's member key has no timeline after a status query that was slow or has failed. Such
 * a leader is asked too, and its response has the timeline.
 */
record CurrentWal(RestoreCluster cluster, Cancellation cancellation, List<String> warnings) {
    private static final String CONSEQUENCE = "The archive may lack the newest commits.";

    /**
     * Returns the primary's position before the commit that it has archived. Empty if no primary
     * has archived this timeline of this database system.
     *
     * @param required fail if the primary cannot archive, unless its status query fails too
     */
    Optional<Lsn> archive(String systemId, int timeline, boolean required) throws IOException {
        ClusterView view = cluster.read();
        if (!view.systemId().equals(Optional.of(systemId))) {
            return Optional.empty();
        }
        Optional<Member> primary = view.leaderMember().filter(it -> view.isInService(it.name()));
        if (primary.isEmpty()) {
            // This is expected in a rebuild, so it is not marked as a warning.
            warnings.add("No primary is running. " + CONSEQUENCE);
            return Optional.empty();
        }
        Member leader = primary.get();
        if (hasStatus(leader) && leader.timeline() != timeline) {
            return Optional.empty();
        }
        try {
            Archived archived = cancellation.await(() -> cluster.archiveWal(leader.name()));
            return Optional.of(Lsn.parse(archived.position()))
                    .filter(
                            any ->
                                    archived.timeline().orElse((long) leader.timeline())
                                            == timeline);
        } catch (IOException e) {
            cancellation.check();
            String text = "could not archive the primary's current WAL: " + ErrorText.of(e);
            if (required && !isStillWithoutStatus(leader)) {
                throw new IOException(text, e);
            }
            warnings.add("Warning: " + text + ". " + CONSEQUENCE);
            return Optional.empty();
        }
    }

    /** Such a primary is hung or damaged, which must not prevent a restore. */
    private boolean isStillWithoutStatus(Member leader) throws IOException {
        return !hasStatus(leader)
                && cluster.read().leaderMember().filter(CurrentWal::hasStatus).isEmpty();
    }

    private static boolean hasStatus(Member member) {
        return member.timeline() > 0;
    }
}
