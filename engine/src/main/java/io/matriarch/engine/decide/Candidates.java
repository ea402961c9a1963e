package io.matriarch.engine.decide;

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
final class Candidates {
    private final Situation s;

    Candidates(Situation situation) {
        this.s = situation;
    }

    /**
     * Could the operator's candidate take over from me, or anybody if there is none?
     *
     * @param needed the position that a candidate must have; empty = the usual lag limit
     */
    Race.Verdict asRequested(Optional<Lsn> needed) {
        return asRequested(needed, askAgain(needed));
    }

    /**
     * Could anybody? A request whose candidate is gone must not keep the lease where it is. But one
     * of Patroni takes a free lease before its time, and whatever it lacks.
     */
    Race.Verdict anybody(Optional<Lsn> needed) {
        Optional<Member> named =
                requested()
                        .filter(name -> !name.equals(s.me().name()))
                        .map(s.cluster().members()::get);
        Set<Member> asked = named.map(Set::of).orElse(Set.of());
        Answers answers = new Answers(s, Answers.FRESH);
        if (!answers.missing(asked).isEmpty() || answers.pending(asked)) {
            return new Race.Verdict.Ask(answers.missing(asked));
        }
        boolean takesIt =
                named.filter(member -> limitation(member).isEmpty())
                        .flatMap(this::status)
                        .filter(PeerStatus::patroni)
                        .isPresent();
        return takesIt ? asRequested(needed) : among(eligible(), needed, askAgain(needed));
    }

    private Optional<String> requested() {
        return s.cluster().failover().flatMap(FailoverRequest::candidate);
    }

    private Duration askAgain(Optional<Lsn> needed) {
        return needed.isPresent() && !isLate() ? Answers.JUST_ASKED : Answers.FRESH;
    }

    Race.Verdict asRequested(Optional<Lsn> needed, Duration askAgain) {
        Set<Member> candidates = eligible();
        requested().ifPresent(name -> candidates.removeIf(member -> !member.name().equals(name)));
        return among(candidates, needed, askAgain);
    }

    private Race.Verdict among(Set<Member> candidates, Optional<Lsn> needed, Duration askAgain) {
        Answers answers = new Answers(s, askAgain);
        if (candidates.isEmpty()) {
            return Race.Verdict.No.because("candidates list is empty");
        }
        List<Reason> why = new ArrayList<>();
        for (Member candidate : candidates) {
            if (answers.fresh(candidate).filter(a -> !a.pending()).isEmpty()) {
                continue;
            }
            Optional<Reason> obstacle = obstacle(candidate, needed);
            if (obstacle.isEmpty()) {
                return new Race.Verdict.Yes();
            }
            why.add(obstacle.get());
        }
        Set<String> missing = answers.missing(candidates);
        if (!missing.isEmpty() || answers.pending(candidates)) {
            return new Race.Verdict.Ask(missing);
        }
        return new Race.Verdict.No(why);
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
    Race.Verdict further() {
        return anyAble(this::isFurther);
    }

    /** Is there anybody on a later timeline than mine, whatever it has? */
    Race.Verdict onLaterTimeline() {
        return anyAble(other -> other.timeline() > s.myTimeline());
    }

    private Race.Verdict anyAble(Predicate<PeerStatus> further) {
        Set<Member> others = eligible();
        Answers answers = new Answers(s, Answers.FRESH);
        Set<String> missing = answers.missing(others);
        if (!missing.isEmpty() || answers.pending(others)) {
            return new Race.Verdict.Ask(missing);
        }
        boolean any =
                others.stream()
                        .filter(member -> limitation(member).isEmpty())
                        .flatMap(member -> status(member).stream())
                        .anyMatch(further);
        return any ? new Race.Verdict.Yes() : Race.Verdict.No.because("no member is further ahead");
    }

    private boolean isFurther(PeerStatus other) {
        return other.timeline() == s.myTimeline()
                ? Standing.of(s, other).isAheadOf(Standing.mine(s))
                : other.timeline() > s.myTimeline()
                        && !Standing.mine(s).isAheadOf(Standing.of(s, other));
    }

    /** Is there anybody who has more than this standby, and would win the race? */
    Race.Verdict ahead() {
        Set<Member> others = eligible();
        if (!LockedRules.receivesNothing(s)) {
            // While rows arrive, whoever gets them from here and answers later seems to have more.
            others.removeIf(m -> m.replicationState().filter("streaming"::equals).isPresent());
        }
        Answers answers = new Answers(s, Answers.FRESH);
        Set<String> missing = answers.missing(others);
        if (!missing.isEmpty() || answers.pending(others)) {
            return new Race.Verdict.Ask(missing);
        }
        boolean any =
                others.stream()
                        .filter(member -> whyNot(member).isEmpty())
                        .flatMap(member -> status(member).stream())
                        .filter(status -> status.timeline() >= s.myTimeline())
                        .anyMatch(status -> Standing.of(s, status).isAheadOf(Standing.mine(s)));
        return any ? new Race.Verdict.Yes() : Race.Verdict.No.because("no member has more WAL");
    }

    /** What has not arrived this long after the end of the server does not arrive any more. */
    private boolean isLate() {
        return !s.local().postmasterAlive()
                && s.now() - s.local().stateSince() > Race.ON_ITS_WAY.toNanos();
    }

    /** Why that member is not even asked whether it can take over from me. */
    private Optional<Reason> exclusion(Member member) {
        Reasons why = new Reasons(s, member.name());
        if (member.tags().nofailover()) {
            return Optional.of(why.nofailover());
        }
        if (!s.isForced(member.name()) && !Votes.mayFollow(s, member.name())) {
            List<String> voters = s.cluster().sync().voters();
            return Optional.of(
                    why.asynchronous(
                            "Member " + member.name() + " is not a synchronous standby", voters));
        }
        return member.apiUrl().isEmpty()
                ? Optional.of(why.unreachable(member.state()))
                : Optional.empty();
    }

    /** Why that member cannot take over from me now, by its fresh answer; empty if it can. */
    Optional<Reason> whyNot(Member member) {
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
        Lsn common = Standing.of(s, status).common();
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
    Optional<Reason> limitation(Member member) {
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
        return status.get().watchdogFailed() ? Optional.of(why.watchdog()) : Optional.empty();
    }

    private Optional<PeerStatus> status(Member member) {
        return new Answers(s, Answers.FRESH).fresh(member).flatMap(PeerAnswer::status);
    }
}
