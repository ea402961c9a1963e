package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.election.Ballot;
import io.matriarch.engine.decide.election.Election;
import io.matriarch.engine.decide.election.Obstacle;
import io.matriarch.engine.decide.election.Standing;
import io.matriarch.engine.decide.state.Answers;
import io.matriarch.engine.decide.state.PeerAnswer;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ElectionReport;
import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.model.HistoryLine;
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
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Who could take over from this member, and why others could not. {@link Election} decides that;
 * this class collects the responses, and adds what a planned handover needs besides.
 */
public final class Candidates {
    /** The last WAL of a server that shut down cleanly arrives within this time. */
    private static final Duration ON_ITS_WAY = Duration.ofSeconds(2);

    private final Situation s;
    private final boolean getsAllWal;
    private final boolean withFinalPosition;

    /** For a leader that fails, and for a standby. */
    public Candidates(Situation situation) {
        this(situation, false, false);
    }

    private Candidates(Situation situation, boolean getsAllWal, boolean withFinalPosition) {
        this.s = situation;
        this.getsAllWal = getsAllWal;
        this.withFinalPosition = withFinalPosition;
    }

    /** For a leader that shuts down cleanly, and waits until its successor has all WAL. */
    public static Candidates forHandover(Situation s) {
        return new Candidates(s, true, Handovers.publishesFinalPosition(s));
    }

    /**
     * For a crashed leader that gives its WAL to the successor. Without a synchronous set, that WAL
     * is all that stage 5 asks for.
     */
    public static Candidates forCrashHandover(Situation s) {
        return new Candidates(
                s, true, !SynchronousRules.isOn(s) || Handovers.publishesFinalPosition(s));
    }

    /** Why this member would not win the election; empty if it would. It must have responded. */
    Optional<Reason> obstacle(Member member) {
        return exclusion(member).or(() -> obstacle(member, Optional.empty()));
    }

    /** Whether this member has that WAL, and would win the election. */
    public Check isReady(Member member, Lsn needed) {
        return among(Set.of(member), it -> obstacle(it, Optional.of(needed)), Answers.JUST_ASKED);
    }

    /**
     * Could the operator's candidate take over from me, or anybody if there is none?
     *
     * @param needed the position that a candidate must have; empty = the usual lag limit
     */
    public Check asRequested(Optional<Lsn> needed) {
        return asRequested(needed, askAgain(needed));
    }

    /**
     * Could anybody? A request whose candidate is gone must not keep the lease where it is. But one
     * of Patroni takes a free lease before its time, and whatever it lacks.
     */
    public Check anybody(Optional<Lsn> needed) {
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
        return takesIt
                ? asRequested(needed)
                : among(notExcluded(), member -> obstacle(member, needed), askAgain(needed));
    }

    /**
     * Whether some members could take over, but each of them lacks WAL of this member and cannot
     * fetch it, because it has diverged.
     */
    public boolean everySuccessorWouldLoseMyWal() {
        List<Standing> able =
                eligible().stream()
                        .filter(member -> unreadiness(member, Optional.empty()).isEmpty())
                        .flatMap(member -> status(member).stream())
                        .map(status -> Ballots.standing(s, status))
                        .toList();
        return !able.isEmpty() && able.stream().allMatch(this::cannotFetchMyWal);
    }

    private boolean cannotFetchMyWal(Standing other) {
        return other.end().after(other.share())
                && Ballots.ownStanding(s).share().after(other.share());
    }

    /** The least WAL that a possible candidate of this request has received and not replayed. */
    public long leastBacklog(FailoverRequest request) {
        return eligible().stream()
                .filter(member -> request.accepts(member) && whyNot(member).isEmpty())
                .flatMap(member -> status(member).stream())
                .mapToLong(status -> status.lsn().minus(status.replayed()))
                .min()
                .orElse(0);
    }

    private Optional<String> requested() {
        return s.cluster().failover().flatMap(FailoverRequest::candidate);
    }

    private Duration askAgain(Optional<Lsn> needed) {
        return needed.isPresent() && !isLate() ? Answers.JUST_ASKED : Answers.FRESH;
    }

    Check asRequested(Optional<Lsn> needed, Duration askAgain) {
        Set<Member> candidates = eligible();
        s.cluster()
                .failover()
                .ifPresent(request -> candidates.removeIf(member -> !request.accepts(member)));
        return among(candidates, member -> refusal(member, needed), askAgain);
    }

    /**
     * Slots and defects are checked before the primary is stopped, when no position is needed yet.
     */
    private Optional<Reason> refusal(Member candidate, Optional<Lsn> needed) {
        return unreadiness(candidate, needed)
                .or(() -> SlotRules.refusal(s, candidate.name()).filter(any -> needed.isEmpty()))
                .or(() -> DefectRules.refusal(s, candidate).filter(any -> needed.isEmpty()));
    }

    private Check among(
            Set<Member> candidates, Function<Member, Optional<Reason>> check, Duration askAgain) {
        Answers answers = new Answers(s, askAgain);
        if (candidates.isEmpty()) {
            return Check.No.because("candidates list is empty");
        }
        List<Reason> why = new ArrayList<>();
        for (Member candidate : candidates) {
            if (answers.fresh(candidate).filter(a -> !a.pending()).isEmpty()) {
                continue;
            }
            Optional<Reason> obstacle = check.apply(candidate);
            if (obstacle.isEmpty()) {
                return new Check.Yes();
            }
            why.add(obstacle.get());
        }
        Set<Member> asked = new LinkedHashSet<>(candidates);
        if (why.stream().anyMatch(reason -> reason.kind() == Reason.Kind.SYNCHRONOUS)) {
            // Members that cannot lead still count towards a quorum.
            asked.addAll(Ballots.electorate(s));
        }
        Set<String> missing = answers.missing(asked);
        if (!missing.isEmpty() || answers.pending(asked)) {
            return new Check.Ask(missing);
        }
        return new Check.No(why);
    }

    /** The members that the leader would hand over to on request. */
    private Set<Member> eligible() {
        Set<Member> members = notExcluded();
        members.removeIf(member -> unlisted(member).isPresent());
        return members;
    }

    private Set<Member> notExcluded() {
        Set<Member> members = new LinkedHashSet<>(s.cluster().members().values());
        members.removeIf(
                member -> member.name().equals(s.me().name()) || exclusion(member).isPresent());
        return members;
    }

    /**
     * Is there anybody on a later timeline than mine, with no less of the cluster's WAL; or with
     * more on one of the same number, which need not be the same?
     */
    public Check further() {
        return anyAble(this::isFurther);
    }

    /** Is there anybody on a later timeline than mine, whatever it has? */
    public Check onLaterTimeline() {
        return anyAble(other -> other.timeline() > s.myTimeline());
    }

    /** Whether a member on the local timeline has WAL past that timeline's end in this history. */
    public Check divergedFrom(List<HistoryLine> history) {
        Optional<Lsn> switchpoint =
                history.stream()
                        .filter(line -> line.timeline() == s.myTimeline())
                        .map(HistoryLine::switchedAt)
                        .findFirst();
        return anyAble(
                other ->
                        other.timeline() == s.myTimeline()
                                && switchpoint.filter(endOnItsTimeline(other)::after).isPresent());
    }

    /** Patroni reports the timeline that it has replayed, and may have received a later one. */
    private static Lsn endOnItsTimeline(PeerStatus status) {
        return status.election().isPresent() ? status.lsn() : status.replayed();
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
    public Check ahead() {
        Set<Member> others = eligible();
        if (s.streaming()) {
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
        return member.apiUrl().isEmpty()
                ? Optional.of(why.unreachable(member.state()))
                : Optional.empty();
    }

    private Optional<Reason> unlisted(Member member) {
        if (s.isForced(member.name()) || SyncKey.allowsSuccessor(s, member.name())) {
            return Optional.empty();
        }
        return Optional.of(ElectionReasons.asynchronous(s, member.name(), s.cluster().sync()));
    }

    /** Why the leader would not hand over to that member on request; empty if it would. */
    public Optional<Reason> whyNot(Member member) {
        return exclusion(member)
                .or(() -> unlisted(member))
                .or(() -> refusal(member, Optional.empty()));
    }

    /** As in Patroni, a working primary is not stopped for a candidate that lags. */
    private Optional<Reason> unreadiness(Member candidate, Optional<Lsn> needed) {
        Lsn optime = s.cluster().status().optime();
        return obstacle(candidate, needed)
                .or(
                        () ->
                                status(candidate)
                                        .map(PeerStatus::lsn)
                                        .filter(
                                                lsn ->
                                                        needed.isEmpty()
                                                                && optime.minus(lsn)
                                                                        > s.settings()
                                                                                .maximumLagOnFailover())
                                        .map(
                                                lsn ->
                                                        ElectionReasons.of(
                                                                s,
                                                                candidate.name(),
                                                                new Obstacle.Lag(optime, lsn))));
    }

    /**
     * Why the candidate would not win the election once this member has stopped leading.
     *
     * @param needed WAL that it must already have
     */
    private Optional<Reason> obstacle(Member candidate, Optional<Lsn> needed) {
        Optional<Reason> limitation = limitation(candidate);
        if (limitation.isPresent()) {
            return limitation;
        }
        String name = candidate.name();
        Reasons why = new Reasons(s, name);
        if (!s.isForced(name) && Failsafe.isUnnamed(s, name)) {
            return Optional.of(why.unnamed());
        }
        PeerStatus status = status(candidate).orElseThrow();
        Ballot ballot = Ballots.ofCandidate(s, name, status, getsAllWal);

        Optional<Obstacle> obstacle =
                withFinalPosition
                                && status.election()
                                        .filter(ElectionReport::knowsFinalPosition)
                                        .isPresent()
                        ? Election.obstacleWithFinalPosition(ballot)
                        : Election.obstacle(ballot);
        Lsn share = Ballots.standing(s, status).share();
        // Patroni and releases without terms lead only if they are listed.
        return unlisted(candidate)
                .filter(any -> status.election().isEmpty())
                .or(() -> obstacle.map(it -> ElectionReasons.of(s, name, it)))
                .or(
                        () ->
                                needed.filter(all -> all.after(share))
                                        .map(all -> why.incomplete(all, share)));
    }

    /** Why this member cannot become leader, by its fresh answer. */
    public Optional<Reason> limitation(Member member) {
        Reasons why = new Reasons(s, member.name());
        Optional<PeerStatus> status = status(member);
        return status.isEmpty()
                ? Optional.of(why.unreachable(member.state()))
                : status.get()
                        .impediment()
                        .map(
                                impediment ->
                                        switch (impediment) {
                                            case STOPPED -> why.stopped();
                                            case NOFAILOVER -> why.nofailover();
                                            case UNPROTECTED -> why.watchdog();
                                            case ABSTAINS -> why.abstains();
                                        });
    }

    private Optional<PeerStatus> status(Member member) {
        return new Answers(s, Answers.FRESH).fresh(member).flatMap(PeerAnswer::status);
    }
}
