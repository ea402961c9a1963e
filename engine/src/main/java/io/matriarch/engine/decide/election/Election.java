package io.matriarch.engine.decide.election;

import io.matriarch.engine.decide.election.Verdict.Preference;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.SyncState;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.port.ArchiveNeed;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Decides whether this member may acquire the free lease and be promoted. The stages are those of
 * {@code docs/election.md}. The ranking only chooses who leads; catch-up and the data loss check
 * decide which commits survive, so a wait for a preferred member can end without harm.
 */
public final class Election {
    private final Ballot ballot;
    private final Contender me;
    private final CurrentBranch current;

    private Election(Ballot ballot) {
        this.ballot = ballot;
        this.me = ballot.me();
        this.current = CurrentBranch.of(ballot.recorded(), ballot.all());
    }

    /** The same ballot always gives the same verdict. */
    public static Verdict decide(Ballot ballot) {
        return new Election(ballot).decide();
    }

    /**
     * Why this member cannot lead, even after a catch-up and whatever it waits for. This is the one
     * definition of who can lead: a leader that wants to hand over calls it for each candidate.
     */
    public static Optional<Obstacle> obstacle(Ballot ballot) {
        return new Election(ballot).obstacle();
    }

    /** The same for a member that will have the leader's final position, and so passes stage 5. */
    public static Optional<Obstacle> obstacleWithFinalPosition(Ballot ballot) {
        return new Election(ballot).obstacleBeforeRanking();
    }

    /** What only the WAL archive can have, for a member that has won with this ballot. */
    public static ArchiveNeed archiveNeed(Ballot ballot) {
        return new Election(ballot).archiveNeed();
    }

    private ArchiveNeed archiveNeed() {
        if (ballot.policy().standbyCluster()) {
            return ArchiveNeed.ANY_COMMIT;
        }
        boolean complete = reachesFinalPosition(share(me)) || hasAllOfHandover();
        if (ballot.isForced(me)) {
            // The other stages were skipped, so an archive that responds is still read.
            return complete ? ArchiveNeed.UNACKNOWLEDGED_COMMITS : ArchiveNeed.ANY_COMMIT;
        }
        if (complete) {
            // In maintenance mode, the operator can start a primary again after its shutdown.
            boolean mayHaveGoneOn =
                    !reachesFinalPosition(share(me))
                            && ballot.handover().orElseThrow().release().successor().isEmpty();
            return mayHaveGoneOn ? ArchiveNeed.UNACKNOWLEDGED_COMMITS : ArchiveNeed.NONE;
        }
        if (!ballot.syncSets().isEmpty()
                && ballot.syncSets().stream().noneMatch(set -> set.voters().isEmpty())) {
            return ArchiveNeed.UNACKNOWLEDGED_COMMITS;
        }
        boolean ledLast =
                ballot.recorded().lastLeader().equals(Optional.of(me.name())) && !hasOtherData(me);
        return ledLast ? ArchiveNeed.COMMITS_AFTER_SNAPSHOT : ArchiveNeed.ANY_COMMIT;
    }

    /** With a synchronous set, only the final position in the floor proves that. */
    private boolean hasAllOfHandover() {
        return ballot.syncSets().isEmpty()
                && ballot.handover()
                        .filter(Ballot.Handover::isLastTerm)
                        .map(it -> it.release().end())
                        .filter(end -> end.branch().tip().equals(current.branch().tip()))
                        .filter(end -> !end.end().after(share(me)))
                        .isPresent();
    }

    private Optional<Obstacle> obstacleBeforeRanking() {
        return otherPrimary().or(() -> ineligibility(me));
    }

    private Optional<Obstacle> obstacle() {
        Optional<Obstacle> early = obstacleBeforeRanking();
        return early.isPresent() || isChosenByOperator()
                ? early
                : missingMembers().or(() -> dataLoss(canFetch() ? largestShare() : share(me)));
    }

    private boolean isChosenByOperator() {
        return ballot.isForced(me) || ballot.isRequested(me) && ballot.policy().standbyCluster();
    }

    private Verdict decide() {
        Optional<Obstacle> obstacle = obstacle();
        if (obstacle.isPresent()) {
            return new Verdict.Blocked(obstacle.get());
        }
        if (isChosenByOperator()) {
            return fetchOrLead();
        }
        Optional<Obstacle> lossNow = dataLoss(share(me));
        Optional<Verdict> deferral = deferral(lossNow);
        if (deferral.isPresent()) {
            return deferral.get();
        }
        Optional<Contender> best = catchUpSources().findFirst();
        return catchUpSources()
                // A member that cannot fetch waits once for each source, which may still lead.
                .filter(source -> canFetch() || !ballot.deferralOver().contains(source.name()))
                .filter(source -> !ballot.catchUpOver().contains(source.name()))
                .findFirst()
                .or(() -> best.filter(any -> lossNow.isPresent()))
                .<Verdict>map(Verdict.CatchUp::new)
                .orElseGet(() -> new Verdict.Lead(best));
    }

    /** The operator accepts data loss, but not that of WAL which this member can fetch in time. */
    private Verdict fetchOrLead() {
        if (!current.standingOf(me).onBranch() || !canFetch()) {
            return new Verdict.Lead(Optional.empty());
        }
        return catchUpSources()
                .filter(source -> !ballot.catchUpOver().contains(source.name()))
                .findFirst()
                .<Verdict>map(Verdict.CatchUp::new)
                .orElseGet(() -> new Verdict.Lead(catchUpSources().findFirst()));
    }

    // ---- 1. No other primary

    private Optional<Obstacle> otherPrimary() {
        return ballot.others().stream()
                .filter(Contender::primary)
                .findFirst()
                .map(other -> new Obstacle.OtherPrimary(other.name()));
    }

    // ---- 2. Eligibility

    private Optional<Obstacle> ineligibility(Contender member) {
        if (ballot.isForced(member)) {
            return Optional.empty();
        }
        if (member.wal().isEmpty()) {
            return Optional.of(new Obstacle.UnknownPosition());
        }
        int newest = current.branch().timeline();
        if (!current.standingOf(member).onBranch() && !ballot.policy().standbyCluster()) {
            return Optional.of(new Obstacle.AbandonedBranch(member.timeline(), newest));
        }
        // A member that has missed the cutover of a restore has the data that was given up.
        boolean missedRestore =
                member.timeline() > 0 && member.timeline() <= ballot.policy().restoredFrom();
        return (ballot.policy().checkTimeline() || missedRestore) && member.timeline() < newest
                ? Optional.of(new Obstacle.OlderTimeline(member.timeline(), newest))
                : Optional.empty();
    }

    // ---- 3. Ranking

    private Optional<Verdict> deferral(Optional<Obstacle> lossNow) {
        return ballot.others().stream()
                .filter(other -> other.willing() && ineligibility(other).isEmpty())
                .filter(other -> !ballot.deferralOver().contains(other.name()))
                // A member that does not respond is worth waiting for only if it has more WAL.
                .filter(other -> other.responds() || share(other).after(share(me)))
                .flatMap(other -> preference(other).map(p -> defer(other, p, lossNow)).stream())
                // The reason that is reported is the first criterion, which decides the election.
                .min(Comparator.comparing(Verdict.Defer::preference))
                .map(Verdict.class::cast);
    }

    private static Verdict.Defer defer(
            Contender to, Preference preference, Optional<Obstacle> lossNow) {
        return new Verdict.Defer(to, preference, lossNow);
    }

    /** The first criterion in which the two members differ, if it favors the other one. */
    private Optional<Preference> preference(Contender other) {
        if (ballot.catchUpOver().contains(other.name()) && share(other).after(share(me))) {
            // Its WAL could not be fetched, so only its own promotion keeps that WAL.
            return Optional.of(Preference.POSITION);
        }
        for (Preference criterion : Preference.values()) {
            int order = compare(criterion, other, me);
            if (order != 0) {
                return order > 0 ? Optional.of(criterion) : Optional.empty();
            }
        }
        return Optional.empty();
    }

    private int compare(Preference criterion, Contender a, Contender b) {
        return switch (criterion) {
            case REQUESTED -> Boolean.compare(ballot.isRequested(a), ballot.isRequested(b));
            case STEPPING_DOWN ->
                    Boolean.compare(ballot.isSteppingDown(b), ballot.isSteppingDown(a));
            case REQUESTED_SITE ->
                    Boolean.compare(ballot.isInRequestedSite(a), ballot.isInRequestedSite(b));
            case SUCCESSOR -> Boolean.compare(ballot.isSuccessor(a), ballot.isSuccessor(b));
            case SLOTS -> ballot.compareSlots(a, b);
            case SYNCHRONOUS -> Boolean.compare(isSynchronous(a), isSynchronous(b));
            case POSITION -> current.standingOf(a).compareTo(current.standingOf(b));
            case DEFECTS -> ballot.compareDefects(a, b);
            case SITE -> Boolean.compare(ballot.isInPreferredSite(a), ballot.isInPreferredSite(b));
            case PRIORITY -> Integer.compare(a.priority(), b.priority());
        };
    }

    private boolean isSynchronous(Contender member) {
        return ballot.syncSets().stream()
                .allMatch(set -> isLeaderOf(set, member) || isStandbyOf(set, member));
    }

    // ---- 4. Catch-up

    /** The responding members that have more of the current branch, the best one first. */
    private Stream<Contender> catchUpSources() {
        return ballot.others().stream()
                .filter(other -> !ballot.policy().standbyCluster())
                .filter(other -> other.responds() && current.standingOf(other).onBranch())
                .filter(other -> share(other).after(share(me)))
                .sorted(Comparator.comparing(current::standingOf).reversed());
    }

    /** A member that has replayed WAL past a switchpoint needs a rewind before it can fetch any. */
    private boolean canFetch() {
        return !me.replayed().min(current.standingOf(me).end()).after(share(me));
    }

    /** The most that any responding member has of the current branch. */
    private Lsn largestShare() {
        return share(catchUpSources().findFirst().orElse(me));
    }

    private Lsn share(Contender member) {
        return current.standingOf(member).share();
    }

    // ---- 5. Data loss

    /**
     * An empty DCS cannot show that no later leader or synchronous set exists, so the members have
     * to. After a set without standbys, only its leader can have gone on.
     */
    private Optional<Obstacle> missingMembers() {
        if (!ballot.policy().synchronous() || !ballot.recorded().hasLostSyncSet()) {
            return Optional.empty();
        }
        Term term = ballot.recorded().term().orElseThrow();
        Set<String> missing = new TreeSet<>(Set.of(term.leader()));
        for (SyncState set : ballot.recorded().syncSets()) {
            missing.addAll(
                    set.voters().isEmpty()
                            ? set.leader().stream().toList()
                            : term.members().keySet());
        }
        ballot.all().stream()
                .filter(this::hasReported)
                .map(Contender::name)
                .forEach(missing::remove);
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of(new Obstacle.MissingMembers(List.copyOf(missing)));
    }

    /** A server that ran without its daemon can have commits of which its term says nothing. */
    private boolean hasReported(Contender member) {
        return member.responds()
                && (member.wal().isPresent() || ballot.recorded().isReplacement(member));
    }

    /**
     * Whether a promotion would lose more than the replication mode allows.
     *
     * @param position how much of the current branch this member has at its promotion
     */
    private Optional<Obstacle> dataLoss(Lsn position) {
        return belowHandover(position).or(() -> beyondReplicationMode(position));
    }

    /** A later promotion below the final position has given that WAL up. */
    private Optional<Obstacle> belowHandover(Lsn position) {
        return ballot.handover()
                .filter(Ballot.Handover::leaderResponds)
                .map(Ballot.Handover::release)
                .filter(
                        it ->
                                current.branch()
                                        .shareOf(it.end())
                                        .equals(Optional.of(it.end().end())))
                .filter(it -> it.end().end().after(position))
                .map(it -> new Obstacle.BelowFinalPosition(it.leader(), it.end().end(), position));
    }

    private Optional<Obstacle> beyondReplicationMode(Lsn position) {
        if (ballot.syncSets().isEmpty()) {
            return lag(position);
        }
        if (reachesFinalPosition(position)) {
            return Optional.empty();
        }
        Optional<Obstacle> noQuorum =
                ballot.syncSets().stream()
                        .flatMap(set -> missingQuorum(set, position).stream())
                        .findFirst();
        Optional<Obstacle> belowFloor = belowFloor(position);
        return isSetBack(me) ? belowFloor.or(() -> noQuorum) : noQuorum.or(() -> belowFloor);
    }

    private boolean reachesFinalPosition(Lsn position) {
        return ballot.recorded()
                .finalPositionOn(current.branch())
                .filter(end -> !end.after(position))
                .isPresent();
    }

    /** Under a leader that published no floor, the lag is the only check of the position. */
    private Optional<Obstacle> belowFloor(Lsn position) {
        Optional<Lsn> floor = ballot.recorded().floorOn(current.branch());
        return floor.isEmpty()
                ? lag(position)
                : floor.filter(needed -> needed.after(position))
                        .map(needed -> new Obstacle.BelowFloor(needed, position));
    }

    private Optional<Obstacle> lag(Lsn position) {
        // The candidates of a switchover were checked before the leader stepped down.
        Lsn published = ballot.request().isEmpty() ? ballot.policy().leaderPosition() : Lsn.ZERO;
        Lsn end = largestShare().max(published);
        return !ballot.policy().standbyCluster()
                        && end.minus(position) > ballot.policy().maximumLag()
                ? Optional.of(new Obstacle.Lag(end, position))
                : Optional.empty();
    }

    /**
     * The set's leader has every acknowledged commit, and at most {@code quorum} of its standbys
     * lack one. So a member has them all if it has at least as much WAL as that leader, or as
     * {@code quorum + 1} of those standbys.
     */
    private Optional<Obstacle> missingQuorum(SyncState set, Lsn position) {
        List<Contender> covered =
                ballot.all().stream().filter(member -> isCoveredBy(position, member)).toList();
        long standbys = covered.stream().filter(member -> isStandbyOf(set, member)).count();
        boolean replaced = set.names(me.name()) && hasOtherData(me);
        return standbys > set.quorum() || covered.stream().anyMatch(m -> isLeaderOf(set, m))
                ? Optional.empty()
                : Optional.of(new Obstacle.NoQuorum(set, standbys, replaced));
    }

    /** Whether WAL up to this position certainly contains all that the member has of the branch. */
    private boolean isCoveredBy(Lsn position, Contender member) {
        Standing standing = current.standingOf(member);
        boolean comparable =
                standing.onBranch()
                        && standing.timeline() > 0
                        && standing.timeline() <= current.branch().timeline();
        return member == me || member.responds() && comparable && !standing.share().after(position);
    }

    private boolean isLeaderOf(SyncState set, Contender member) {
        return set.leader().filter(member.name()::equalsIgnoreCase).isPresent()
                && !hasOtherData(member);
    }

    private boolean isStandbyOf(SyncState set, Contender member) {
        return set.isVoter(member.name()) && !hasOtherData(member);
    }

    /** The member lacks the data for which it was listed, so its position proves nothing. */
    private boolean hasOtherData(Contender member) {
        return ballot.recorded().isReplacement(member) || isSetBack(member);
    }

    private boolean isSetBack(Contender member) {
        return member.responds()
                && member.wal().isPresent()
                && ballot.recorded()
                        .confirmedBy(member.name(), current.branch())
                        .after(share(member));
    }
}
