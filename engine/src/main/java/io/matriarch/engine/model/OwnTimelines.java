package io.matriarch.engine.model;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides which history files in the WAL archive belong to this cluster.
 *
 * @param local the timeline of the last checkpoint in the data directory
 * @param checkpoint the position of that checkpoint
 * @param recorded the branch of the cluster's last recorded promotion
 */
public record OwnTimelines(int local, Lsn checkpoint, Branch recorded) {

    /** Takes the newest term, unless the {@code /history} key shows a later promotion. */
    public static OwnTimelines of(
            int local,
            Lsn checkpoint,
            String systemId,
            Optional<ClusterView> dcs,
            Optional<Term> saved) {
        Optional<ClusterView> view =
                dcs.filter(seen -> seen.systemId().orElse(systemId).equals(systemId));
        Stream<Term> published =
                view.stream()
                        .flatMap(seen -> seen.members().values().stream())
                        .flatMap(member -> member.term().stream());
        Branch inTerm =
                Stream.concat(saved.stream(), published)
                        .filter(term -> term.systemId().equals(systemId))
                        .reduce((a, b) -> b.isNewerThan(a) ? b : a)
                        .map(term -> term.timelines().current())
                        .orElse(Branch.FIRST);
        return new OwnTimelines(
                local,
                checkpoint,
                view.flatMap(OwnTimelines::inHistoryKey)
                        .filter(branch -> branch.timeline() > inTerm.timeline())
                        .orElse(inTerm));
    }

    /** Patroni writes no line for a skipped number. Only its member key shows the new timeline. */
    private static Optional<Branch> inHistoryKey(ClusterView view) {
        int ofPatroni =
                view.leaderMember()
                        .filter(leader -> leader.id().isEmpty())
                        .filter(leader -> leader.role().equals(Optional.of(Role.PRIMARY)))
                        .map(Member::timeline)
                        .orElse(0);
        return view.history().map(lines -> Branch.of(Math.max(view.timeline(), ofPatroni), lines));
    }

    /**
     * The timelines whose history file the standby can use, newest first. A later timeline than the
     * local one is listed only if its start is recorded, because its file cannot be checked
     * otherwise.
     */
    public List<Integer> newestFirst() {
        Stream<Integer> checkable =
                Stream.concat(
                                recorded.switchpoints().stream().map(Branch.Switchpoint::timeline),
                                Stream.of(recorded.timeline()))
                        .skip(1);
        return Stream.concat(
                        checkable.filter(timeline -> timeline > local && !hasDiverged()),
                        Stream.of(local))
                .filter(timeline -> timeline > 1)
                .sorted(Comparator.reverseOrder())
                .toList();
    }

    /** PostgreSQL does not start with a history that lacks its last checkpoint. */
    private boolean hasDiverged() {
        WalPosition afterCheckpoint =
                WalPosition.withoutHistory(local, new Lsn(checkpoint.bytes() + 1));
        return recorded.shareOf(afterCheckpoint).filter(share -> share.after(checkpoint)).isEmpty();
    }

    /** Whether a history file with these lines is the cluster's own file of that timeline. */
    public boolean accepts(int timeline, List<HistoryLine> lines) {
        if (lines.isEmpty() || !newestFirst().contains(timeline)) {
            return false;
        }
        // A restored backup can lack the file of its own timeline, and the DCS can be empty.
        return timeline == local || recorded.includes(Branch.of(timeline, lines));
    }
}
