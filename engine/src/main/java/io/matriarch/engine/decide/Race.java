package io.matriarch.engine.decide;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.model.Reason;
import io.matriarch.engine.model.Role;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The comparison of members: may I take the free lease, and is there anybody to hand it to. An
 * answer of a peer counts for a second; what is missing or older is asked for.
 */
final class Race {
    /** The end of the WAL of a server that stopped in good order arrives within this. */
    static final Duration ON_ITS_WAY = Duration.ofSeconds(2);

    /**
     * A leader has just found its candidate able, and both have enough to do: nobody else asks them
     * before this is over.
     */
    private static final Duration HEAD_START = Duration.ofSeconds(1);

    private final Situation s;
    private final Answers answers;
    private final Others others;

    /** The operator named this member: priorities do not count. */
    private boolean chosen;

    Race(Situation situation) {
        this.s = situation;
        this.answers = new Answers(situation, Answers.FRESH);
        this.others = new Others(situation);
    }

    /** What a question about others comes to. */
    sealed interface Verdict {
        record Yes() implements Verdict {}

        /**
         * @param reasons one at least
         */
        record No(List<Reason> reasons) implements Verdict {
            static No because(Reason reason) {
                return new No(List.of(reason));
            }

            static No because(String words) {
                return because(Reason.of(words));
            }

            /** As the log says it. */
            String words() {
                return reasons.stream().map(Reason::words).collect(Collectors.joining("; "));
            }
        }

        /**
         * Cannot be told before these have answered; an empty set means "they were asked already".
         */
        record Ask(Set<String> members) implements Verdict {}
    }

    /** May this standby take the free lease? */
    Verdict healthiest() {
        Optional<FailoverRequest> request = due();
        return request.isPresent() ? withRequest(request.get()) : compare(others.all(), true);
    }

    /**
     * May the holder of a lease that was found, not won, be promoted? A switchover to another
     * member is answered after that, when its candidate can be asked for what it lacks.
     */
    Verdict nobodyHasMore() {
        return due().filter(r -> r.candidate().filter(s.me().name()::equals).isPresent())
                .map(this::withRequest)
                .orElseGet(() -> compare(others.all(), true));
    }

    /**
     * A switchover that is still to come does not choose who follows a leader that is lost before.
     * Clocks of members may differ by less than a cycle.
     */
    private Optional<FailoverRequest> due() {
        return s.cluster()
                .failover()
                .filter(
                        request ->
                                request.unusableSchedule().isEmpty()
                                        && request.scheduledAt()
                                                .map(
                                                        at ->
                                                                at.toInstant()
                                                                        .minus(
                                                                                s.settings()
                                                                                        .loopWait()))
                                                .filter(s.wall()::isBefore)
                                                .isEmpty());
    }

    private Verdict withRequest(FailoverRequest request) {
        if (request.candidate().filter(s.me().name()::equals).isPresent()) {
            chosen = true;
            // Who names no leader accepts a loss. Else the leader may have died on the way. What
            // the members of a standby cluster have is at the other site, too.
            if (s.followsOtherSite()) {
                return new Verdict.Yes();
            }
            return request.leader().isEmpty()
                    ? unlessTheLastLeaderWrites()
                    : compare(others.all(), false);
        }
        if (s.paused()) {
            return Verdict.No.because(
                    "maintenance mode is on and the failover names another member");
        }
        if (request.candidate().isPresent()) {
            Optional<Verdict> deferred = deferToCandidate(request);
            if (deferred.isPresent()) {
                return deferred.get();
            }
        }
        if (request.leader().filter(s.me().name()::equals).isPresent()) {
            return takeBack();
        }
        Collection<Member> rivals = others.all();
        if (s.followsOtherSite()) {
            // It goes on receiving, and is ahead until another one leads.
            rivals.removeIf(member -> request.leader().filter(member.name()::equals).isPresent());
        }
        return compare(rivals, false);
    }

    /** An operator may accept a loss of rows, and not two members that take writes. */
    private Verdict unlessTheLastLeaderWrites() {
        Set<Member> last = lastLeader().map(Set::of).orElse(Set.of());
        Set<String> missing = answers.missing(last);
        if (!missing.isEmpty() || answers.pending(last)) {
            return new Verdict.Ask(missing);
        }
        return lastLeader()
                .filter(m -> others.threat(m.name()).filter(Others.WRITES::equals).isPresent())
                .<Verdict>map(m -> Verdict.No.because(alive(m)))
                .orElseGet(Verdict.Yes::new);
    }

    private Reason alive(Member primary) {
        return Reasons.mine(s)
                .alive("Primary (" + primary.name() + ") is still alive", primary.name());
    }

    /** Stands back while the named candidate is able; empty if it is not. */
    private Optional<Verdict> deferToCandidate(FailoverRequest request) {
        String candidate = request.candidate().orElseThrow();
        Member member = s.cluster().members().get(candidate);
        // Nobody waits for one that commits did not wait for, or whom a leader without the store
        // would not ask: it may not lead either.
        boolean possible =
                request.leader().isEmpty()
                        || new Votes(s).mayWin(candidate) && !Failsafe.isUnnamed(s, candidate);
        if (member == null || !possible) {
            return Optional.empty();
        }
        Verdict deferring = Verdict.No.because("the requested candidate is " + candidate);
        if (s.now() - ledAt() < HEAD_START.toNanos()) {
            return Optional.of(deferring);
        }
        Set<String> missing = answers.missing(Set.of(member));
        if (!missing.isEmpty() || answers.pending(Set.of(member))) {
            return Optional.of(new Verdict.Ask(missing));
        }
        return new Candidates(s).limitation(member).isEmpty() && !isBehind(member, request)
                ? Optional.of(deferring)
                : Optional.empty();
    }

    /**
     * The leader has died before the candidate had everything. The end of the WAL of one that
     * stopped in good order is on its way for a moment.
     */
    private boolean isBehind(Member candidate, FailoverRequest request) {
        return request.leader().isPresent()
                && s.now() - ledAt() > ON_ITS_WAY.toNanos()
                && answers.fresh(candidate)
                        .flatMap(PeerAnswer::status)
                        .filter(status -> s.myPosition().after(status.lsn()))
                        .isPresent();
    }

    /**
     * Is this member a candidate of a switchover whose leader has been gone for longer than the end
     * of its WAL is on the way? The last look at that leader may be a cycle older.
     */
    Verdict overdueCandidate() {
        Duration overdue = s.settings().loopWait().plus(ON_ITS_WAY.multipliedBy(2));
        return due().filter(request -> request.leader().isPresent())
                .filter(request -> !s.paused() && s.now() - ledAt() > overdue.toNanos())
                .map(this::meant)
                .orElseGet(() -> Verdict.No.because("no switchover is overdue"));
    }

    /** A switchover that names no candidate, or one that is not able, means all but its leader. */
    private Verdict meant(FailoverRequest request) {
        Optional<String> me = Optional.of(s.me().name());
        if (request.candidate().equals(me)) {
            return new Verdict.Yes();
        }
        return request.leader().equals(me)
                ? Verdict.No.because("the switchover is away from this member")
                : request.candidate()
                        .flatMap(other -> deferToCandidate(request))
                        .orElseGet(Verdict.Yes::new);
    }

    /** When somebody was last seen to lead. */
    private long ledAt() {
        return s.oldView().map(view -> view.snapshot().sentAt()).orElse(Long.MIN_VALUE / 2);
    }

    /** The member that gave the lease up on request takes it back if nobody has all that it has. */
    private Verdict takeBack() {
        Optional<Lsn> needed = Optional.of(s.myPosition()).filter(all -> !s.followsOtherSite());
        Verdict possible = new Candidates(s).asRequested(needed, Answers.FRESH);
        if (possible instanceof Verdict.Ask) {
            return possible;
        }
        return possible instanceof Verdict.Yes
                ? Verdict.No.because("another member can take over")
                : compare(raceMembersSinceMyTimeline(), false);
    }

    /** Who led last knows that nobody is ahead of it on a timeline before its own. */
    private Collection<Member> raceMembersSinceMyTimeline() {
        Collection<Member> members = others.all();
        members.removeIf(
                member ->
                        answers.fresh(member)
                                .flatMap(PeerAnswer::status)
                                .map(PeerStatus::timeline)
                                .filter(timeline -> timeline > 0 && timeline < s.myTimeline())
                                .isPresent());
        return members;
    }

    private Verdict compare(Collection<Member> among, boolean checkLag) {
        Standing mine = Standing.mine(s);
        Votes votes = new Votes(s);
        Optional<Reason> unfit = Fitness.obstacle(s, votes, checkLag);
        if (unfit.isPresent()) {
            return Verdict.No.because(unfit.get());
        }
        Set<Member> peers = askable(among, votes);
        for (Member peer : peers) {
            Optional<Reason> better = betterThanMe(peer, mine);
            if (better.isPresent()) {
                return Verdict.No.because(better.get());
            }
        }
        Set<String> missing = answers.missing(peers);
        if (!missing.isEmpty() || answers.pending(peers)) {
            return new Verdict.Ask(missing);
        }
        return votes.verdict(
                peers.stream()
                        .filter(votes::isVoter)
                        .flatMap(peer -> answers.fresh(peer).flatMap(PeerAnswer::status).stream())
                        .toList(),
                mine.common());
    }

    private Set<Member> askable(Collection<Member> among, Votes votes) {
        Set<Member> peers = new LinkedHashSet<>();
        for (Member member : among) {
            if (!member.name().equals(s.me().name())
                    && member.apiUrl().isPresent()
                    && (!member.tags().nofailover() || votes.isVoter(member))) {
                peers.add(member);
            }
        }
        // A running primary vetoes whatever its tags are.
        lastLeader().filter(m -> !s.followsOtherSite()).ifPresent(peers::add);
        return peers;
    }

    /** Another member, that can be asked. */
    private Optional<Member> lastLeader() {
        return s.oldView()
                .flatMap(ClusterView::leaderMember)
                .filter(m -> !m.name().equals(s.me().name()) && m.apiUrl().isPresent());
    }

    /** Why this peer should lead rather than me, by its fresh answer. */
    private Optional<Reason> betterThanMe(Member peer, Standing mine) {
        Optional<PeerStatus> answer = answers.fresh(peer).flatMap(PeerAnswer::status);
        if (answer.isEmpty()) {
            return answers.fresh(peer)
                    .filter(asked -> !asked.pending())
                    .flatMap(asked -> publishesMore(peer.name(), mine.common()));
        }
        Reasons why = Reasons.mine(s);
        PeerStatus status = answer.get();
        if (status.runningAsPrimary()) {
            return Optional.of(alive(peer));
        }
        // Whom the failsafe key lacks would be waited for in vain: only a leader writes that key.
        if (new Candidates(s).limitation(peer).isPresent() || Failsafe.isUnnamed(s, peer.name())) {
            return Optional.empty();
        }
        Standing standing = Standing.of(s, status);
        if (standing.isAheadOf(mine) && isAwaited(status, mine) && mayHaveCommits(peer.name())) {
            return Optional.of(
                    why.behind(
                            "Wal position of " + peer.name() + " is ahead of my wal position",
                            peer.name(),
                            standing.position(),
                            mine.position()));
        }
        boolean equal = !status.lsn().isZero() && status.lsn().equals(mine.position());
        int theirs = status.tags().failoverPriority();
        int own = s.me().tags().failoverPriority();
        boolean formerLeader = s.oldView().filter(v -> v.isLeader(peer.name())).isPresent();
        if (equal && own < theirs && !formerLeader && !chosen && new Votes(s).mayWin(peer.name())) {
            return Optional.of(
                    why.priority(
                            peer.name()
                                    + " has equally tolerable WAL position and priority "
                                    + theirs
                                    + ", while this node has priority "
                                    + own,
                            status,
                            peer.name()));
        }
        return Optional.empty();
    }

    /**
     * One that is ahead may stand back for this member in turn, and then has only its time. Patroni
     * compares bare positions; it has had its time when this member finds that its own request for
     * the lease was granted. A voter gets no vote from a later timeline, which the history of a
     * backup may lack.
     */
    private boolean isAwaited(PeerStatus ahead, Standing mine) {
        if (mine.position().after(ahead.lsn())) {
            return othersHaveTime() && !(ahead.patroni() && s.leading());
        }
        boolean earlier = ahead.timeline() > 0 && ahead.timeline() < mine.timeline();
        boolean needsVotes = SynchronousRules.isGuarded(s) && s.cluster().sync().quorum() > 0;
        return !earlier || !needsVotes || !s.memory().vacancy().hasLastedTwoLeases(s);
    }

    /**
     * Where commits waited for standbys, only those have some that this member lacks: what the
     * former leader or anybody else has more was never acknowledged.
     */
    private boolean mayHaveCommits(String name) {
        return !SynchronousRules.isGuarded(s) || s.cluster().sync().isVoter(name);
    }

    /**
     * Silence is not death. While the record of a standby lives in the store and says that it has
     * more, it gets the time of a lease to lead itself. What one has on an earlier timeline is not
     * more: the cluster went on without it.
     */
    private Optional<Reason> publishesMore(String name, Lsn mine) {
        if (!mayHaveCommits(name) || Failsafe.isUnnamed(s, name)) {
            return Optional.empty();
        }
        return Optional.ofNullable(s.cluster().members().get(name))
                .filter(m -> m.isRunning() && m.role().filter(r -> r == Role.REPLICA).isPresent())
                .filter(m -> m.position().filter(lsn -> lsn.after(mine)).isPresent())
                .filter(m -> m.timeline() == 0 || m.timeline() >= s.myTimeline())
                .filter(m -> othersHaveTime())
                .map(
                        m ->
                                Reasons.mine(s)
                                        .behindRecord(
                                                name
                                                        + " does not respond, but its member key shows more WAL than this"
                                                        + " member has",
                                                name));
    }

    /** Two leases after somebody has led nobody else is waited for who could lead, and does not. */
    private boolean othersHaveTime() {
        return s.now() - ledAt() < s.settings().ttl().multipliedBy(2).toNanos();
    }
}
