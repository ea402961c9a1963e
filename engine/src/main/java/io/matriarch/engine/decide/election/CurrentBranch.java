package io.matriarch.engine.decide.election;

import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.WalPosition;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The branch on which the cluster continues. Positions are compared only on this branch. */
public record CurrentBranch(Branch branch) {

    /**
     * The recorded branch, unless a member has a newer timeline that its leader had no time to
     * record. Such a timeline could also come from a manual promotion, so it counts only if it
     * contains the floor and what every member has of the recorded branch, as far as the last
     * election kept that WAL.
     */
    public static CurrentBranch of(RecordedState recorded, List<Contender> members) {
        List<WalPosition> exact =
                members.stream()
                        .filter(member -> member.source() == Contender.Source.EXACT)
                        .flatMap(member -> member.wal().stream())
                        .toList();
        Optional<Branch> onRecord = recorded.branch();
        List<WalPosition> kept =
                Stream.concat(exact.stream().map(recorded::notGivenUp), recorded.floors().stream())
                        .toList();
        return new CurrentBranch(
                exact.stream()
                        .map(WalPosition::branch)
                        .filter(branch -> branch.timeline() > recorded.highestTimeline())
                        .filter(branch -> onRecord.isEmpty() || keeps(branch, onRecord.get(), kept))
                        .max(Comparator.comparingInt(Branch::timeline))
                        .or(() -> onRecord)
                        .orElse(Branch.FIRST));
    }

    private static boolean keeps(Branch newer, Branch recorded, List<WalPosition> positions) {
        return positions.stream()
                .noneMatch(
                        wal ->
                                recorded.shareOf(wal)
                                        .orElse(Lsn.ZERO)
                                        .after(newer.shareOf(wal).orElse(Lsn.ZERO)));
    }

    /** Measures the member's WAL against this branch. */
    public Standing standingOf(Contender member) {
        if (member.wal().isEmpty()) {
            return Standing.UNKNOWN;
        }
        Lsn end = member.wal().get().end();
        int timeline = member.timeline();
        Optional<Lsn> share = branch.shareOf(member.wal().get());
        boolean later = timeline > branch.timeline();
        if (member.source() != Contender.Source.EXACT) {
            // Patroni reports the timeline that it has replayed. What it has only received may be
            // on a later one, so a position is cut at a switchpoint only if replay has passed it.
            boolean mayFollow = share.filter(at -> !member.replayed().after(at)).isPresent();
            if (timeline == 0 || later || mayFollow) {
                return new Standing(true, end, timeline, end);
            }
        }
        return new Standing(share.isPresent(), share.orElse(later ? end : Lsn.ZERO), timeline, end);
    }
}
