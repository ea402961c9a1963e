package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.election.Standing;
import io.matriarch.engine.decide.state.Answers;
import io.matriarch.engine.decide.state.PeerAnswer;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ElectionReport;
import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.model.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Who could take over from this member, and why others could not. */
public final class Candidates {
    /** The last WAL of a server that shut down cleanly arrives within this time. */
    private static final Duration ON_ITS_WAY = Duration.ofSeconds(2);

    private final Situation s;

    public Candidates(Situation situation) {
        this.s = situation;
    }

    /**
     * Could the operator's candidate take over from me, or anybody if there is none?
     *
     * @param needed the position that a candidate must have; empty = the usual lag limit
     */
    Check asRequested(Optional<Lsn> needed) {
        return asRequested(needed, askAgain(needed));
    }

    /**
     * Could anybody? A request whose candidate is gone must not keep the lease where it is. But one
     * of Patroni takes a free lease before its time, and whatever it lacks.
     */
    Check anybody(Optional<Lsn> needed) {
        Optional<Member> named =
                requested()
                        .filter(name -> !name.equals(s.me().name()))
                        .map(s.cluster().members()::get);
        Set<Member> asked = named.map(Set::of).orElse(Set.of());
        Answers answers = new Answers(s, Answers.FRESH);
        if (!answers.missing(asked).isEmpty() || answers.pending(asked)) {
            return new Check.Ask(answers.missing(asked));
        }
        boolean takesIt =
                named.filter(member -> limitation(member).isEmpty())
                        .flatMap(this::status)
                        .filter(PeerStatus::patroni)
                        .isPresent();
        return takesIt ? asRequested(needed) : among(eligible(), needed, askAgain(needed));
    }

    /**
     * Whether some members could take over, but each of them lacks WAL of this member and cannot
     * fetch it, because it has diverged.
     */
    boolean everySuccessorWouldLoseMyWal() {
        List<Standing> able =
                eligible().stream()
                        .filter(member -> obstacle(member, Optional.empty()).isEmpty())
                        .flatMap(member -> status(member).stream())
                        .map(status -> Ballots.standing(s, status))
                        .toList();
        return !able.isEmpty() && able.stream().allMatch(this::cannotFetchMyWal);
    }

    private boolean cannotFetchMyWal(Standing other) {
        return other.end().after(other.share())
                && Ballots.ownStanding(s).share().after(other.share());
    }

    private Optional<String> requested() {
        return s.cluster().failover().flatMap(FailoverRequest::candidate);
    }

    private Duration askAgain(Optional<Lsn> needed) {
        return needed.isPresent() && !isLate() ? Answers.JUST_ASKED : Answers.FRESH;
    }

    Check asRequested(Optional<Lsn> needed, Duration askAgain) {
        Set<Member> candidates = eligible();
        requested().ifPresent(name -> candidates.removeIf(member -> !member.name().equals(name)));
        return among(candidates, needed, askAgain);
    }

    private Check among(Set<Member> candidates, Optional<Lsn> needed, Duration askAgain) {
        Answers answers = new Answers(s, askAgain);
        if (candidates.isEmpty()) {
            return Check.No.because("candidates list is empty");
        }
        List<Reason> why = new ArrayList<>();
        for (Member candidate : candidates) {
            if (answers.fresh(candidate).filter(a -> !a.pending()).isEmpty()) {
                continue;
            }
            Optional<Reason> obstacle = obstacle(candidate, needed);
            if (obstacle.isEmpty()) {
                return new Check.Yes();
            }
            why.add(obstacle.get());
        }
        Set<String> missing = answers.missing(candidates);
        if (!missing.isEmpty() || answers.pending(candidates)) {
            return new Check.Ask(missing);
        }
        return new Check.No(why);
    }

    private Set<Member> eligible() {
        Set<Member> members = new LinkedHashSet<>(s.cluster().members().values());
        members.removeIf(
                member -> member.name().equals(s.me().name()) || exclusion(member).isPresent());
        return members;
    }

    /**
     * Is there anybody on a later timeline than mine, with no less of the cluster's WAL; or with
     * more on one of the same number, which need not be the same?
     */
    Check further() {
        return anyAble(this::isFurther);
    }

    /** Is there anybody on a later timeline than mine, whatever it has? */
    Check onLaterTimeline() {
        return anyAble(other -> other.timeline() > s.myTimeline());
    }

    private Check anyAble(Predicate<PeerStatus> further) {
        Set<Member> others = eligible();
        Answers answers = new Answers(s, Answers.FRESH);
        Set<String> missing = answers.missing(others);
        if (!missing.isEmpty() || answers.pending(others)) {
            return new Check.Ask(missing);
        }
        boolean any =
                others.stream()
                        .filter(member -> limitation(member).isEmpty())
                        .flatMap(member -> status(member).stream())
                        .anyMatch(further);
        return any ? new Check.Yes() : Check.No.because("no member is further ahead");
    }

    private boolean isFurther(PeerStatus other) {
        return other.timeline() == s.myTimeline()
                ? Ballots.standing(s, other).isAheadOf(Ballots.ownStanding(s))
                : other.timeline() > s.myTimeline()
                        && !Ballots.ownStanding(s).isAheadOf(Ballots.standing(s, other));
    }

    /** Is there anybody who has more than this standby, and would win the race? */
    Check ahead() {
        Set<Member> others = eligible();
        if (!LockedRules.receivesNothing(s)) {
            // While rows arrive, whoever gets them from here and answers later seems to have more.
            others.removeIf(m -> m.replicationState().filter("streaming"::equals).isPresent());
        }
        Answers answers = new Answers(s, Answers.FRESH);
        Set<String> missing = answers.missing(others);
        if (!missing.isEmpty() || answers.pending(others)) {
            return new Check.Ask(missing);
        }
        boolean any =
                others.stream()
                        .filter(member -> whyNot(member).isEmpty())
                        .flatMap(member -> status(member).stream())
                        .filter(status -> status.timeline() >= s.myTimeline())
                        .anyMatch(
                                status ->
                                        Ballots.standing(s, status)
                                                .isAheadOf(Ballots.ownStanding(s)));
        return any ? new Check.Yes() : Check.No.because("no member has more WAL");
    }

    /** What has not arrived this long after the end of the server does not arrive any more. */
    private boolean isLate() {
        return !s.local().postmasterAlive()
                && s.now() - s.local().stateSince() > ON_ITS_WAY.toNanos();
    }

    /** Why that member is not even asked whether it can take over from me. */
    private Optional<Reason> exclusion(Member member) {
        Reasons why = new Reasons(s, member.name());
        if (member.tags().nofailover()) {
            return Optional.of(why.nofailover());
        }
        if (!s.isForced(member.name()) && !SyncKey.allowsSuccessor(s, member.name())) {
            List<String> voters = s.cluster().sync().voters();
            return Optional.of(
                    why.asynchronous(
                            "Member " + member.name() + " is not a synchronous standby",
                            "the /sync key lists " + Reasons.list(voters),
                            voters.size()));
        }
        return member.apiUrl().isEmpty()
                ? Optional.of(why.unreachable(member.state()))
                : Optional.empty();
    }

    /** Why that member cannot take over from me now, by its fresh answer; empty if it can. */
    public Optional<Reason> whyNot(Member member) {
        return exclusion(member).or(() -> obstacle(member, Optional.empty()));
    }

    private Optional<Reason> obstacle(Member candidate, Optional<Lsn> needed) {
        Optional<Reason> limitation = limitation(candidate);
        if (limitation.isPresent()) {
            return limitation;
        }
        Reasons why = new Reasons(s, candidate.name());
        if (!s.isForced(candidate.name()) && Failsafe.isUnnamed(s, candidate.name())) {
            return Optional.of(why.unnamed());
        }
        PeerStatus status = status(candidate).orElseThrow();
        String lags = "Member " + candidate.name() + " exceeds maximum replication lag";
        Standing standing = Ballots.standing(s, status);
        if (!standing.onBranch() && !s.isForced(candidate.name()) && !s.followsOtherSite()) {
            return Optional.of(
                    status.wal().isEmpty()
                            ? why.unknownPosition()
                            : why.abandoned(standing.timeline(), s.cluster().timeline()));
        }
        Lsn common = standing.share();
        if (needed.filter(all -> all.after(common)).isPresent()) {
            return Optional.of(why.incomplete(lags, needed.get(), common));
        }
        Lsn optime = s.cluster().status().optime();
        if (needed.isEmpty() && optime.minus(status.lsn()) > s.settings().maximumLagOnFailover()) {
            return Optional.of(why.lag(lags, optime, status.lsn()));
        }
        int timeline = s.cluster().timeline();
        return s.checksTimelines() && status.timeline() < timeline
                ? Optional.of(
                        why.timeline(
                                "Timeline "
                                        + status.timeline()
                                        + " of member "
                                        + candidate.name()
                                        + " is behind the cluster timeline "
                                        + timeline,
                                status.timeline(),
                                timeline))
                : Optional.empty();
    }

    /** Why this member cannot become leader, by its fresh answer. */
    public Optional<Reason> limitation(Member member) {
        Reasons why = new Reasons(s, member.name());
        Optional<PeerStatus> status = status(member);
        if (status.isEmpty()) {
            return Optional.of(why.unreachable(member.state()));
        }
        if (!status.get().running()) {
            return Optional.of(why.stopped());
        }
        if (status.get().tags().nofailover()) {
            return Optional.of(why.nofailover());
        }
        if (status.get().election().filter(ElectionReport::abstains).isPresent()) {
            return Optional.of(why.abstains());
        }
        return status.get().watchdogFailed() ? Optional.of(why.watchdog()) : Optional.empty();
    }

    private Optional<PeerStatus> status(Member member) {
        return new Answers(s, Answers.FRESH).fresh(member).flatMap(PeerAnswer::status);
    }
}
