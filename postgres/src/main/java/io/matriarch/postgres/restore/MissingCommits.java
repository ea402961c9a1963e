package io.matriarch.postgres.restore;

import io.matriarch.engine.restore.RestoreOrder;
import io.matriarch.engine.restore.RestoredEnd;
import io.matriarch.postgres.archive.ArchiveProbe;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.wal.WalDirectory;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Stops a restore to the end if the archive or a member has commits that the restored data lacks.
 *
 * <p>A primary that keeps writing has no last commit. So the plan announces the loss of the commits
 * after the point at which that primary has archived its WAL for the restore. Any other loss needs
 * {@code --accept-data-loss}.
 */
record MissingCommits(
        SideServer restored, RestoreCluster cluster, RestoreOrder order, List<String> warnings) {

    /** For a restore that leaves the cluster as it is. */
    void checkAfterReplay() throws IOException {
        if (!copy().endSetByPrimary()) {
            // The archive of a standby cluster is always behind the primary cluster.
            boolean standbyCluster = cluster.config().settings().otherSite().isPresent();
            report(onMembers(false), order.acceptsDataLoss() || standbyCluster);
        }
    }

    /** Stops most cutovers that would lose commits while the cluster still serves. */
    void checkBeforeCutover(ArchiveProbe archive) throws IOException {
        List<String> found = onMembers(false);
        laterInArchive(archive).ifPresent(name -> found.add("the archive has WAL file " + name));
        report(found, order.acceptsDataLoss());
    }

    /** All members are held and no primary runs, so this result cannot become outdated. */
    void checkBeforeCommit() throws IOException {
        report(onMembers(true), false);
    }

    private RestoredCopy copy() throws IOException {
        return RestoredCopy.require(restored.directory());
    }

    /**
     * @param allMustRespond each member of the order counts as having commits unless it responds
     */
    private List<String> onMembers(boolean allMustRespond) throws IOException {
        RestoredCopy copy = copy();
        RestoredEnd end =
                new RestoredEnd(
                        restored.programs().systemId(restored.data()),
                        copy.timeline(),
                        WalDirectory.timeline(restored.data(), copy.timeline()).history(),
                        copy.position().orElseThrow(),
                        order.target().timeline().isPresent(),
                        copy.endSetByPrimary() && order.cutover().hadPrimary());
        Set<String> members = new TreeSet<>(cluster.read().members().keySet());
        members.addAll(order.members());
        Cancellation cancellation = restored.programs().cancellation();
        List<String> found = new ArrayList<>();
        for (String member : members) {
            try {
                cancellation
                        .await(() -> cluster.compare(member, end))
                        .ifPresent(commits -> found.add(member + " has " + commits));
            } catch (IOException e) {
                cancellation.check();
                String text = "could not read the WAL of " + member + ": " + ErrorText.of(e);
                if (allMustRespond && order.members().contains(member)) {
                    found.add(text);
                } else {
                    warnings.add("Warning: " + text + ".");
                }
            }
        }
        return found;
    }

    /** The archive can have grown since replay reached its end. */
    private Optional<String> laterInArchive(ArchiveProbe archive) throws IOException {
        RestoredCopy copy = copy();
        if (copy.nextWalFile().isEmpty()) {
            return Optional.empty();
        }
        return archive.absence(restored.data(), copy.nextWalFile().get()).isEmpty()
                ? copy.nextWalFile()
                : Optional.empty();
    }

    private void report(List<String> found, boolean accepted) throws IOException {
        if (found.isEmpty()) {
            return;
        }
        String text = "the restored data lacks commits: " + String.join("; ", found);
        if (accepted) {
            warnings.add("Warning: " + text + ".");
            return;
        }
        throw new IOException(
                order.isTest()
                        ? text
                        : text
                                + ". To include them, the cluster needs a primary whose archiver works; then restore again with --to-end. To go on without them, add --accept-data-loss");
    }
}
