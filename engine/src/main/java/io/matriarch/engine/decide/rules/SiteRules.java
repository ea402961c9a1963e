package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.Rule.maybe;
import static io.matriarch.engine.decide.rules.Rule.rule;

import io.matriarch.engine.decide.rules.Rule.Move;
import io.matriarch.engine.decide.state.ActionMemory.FailedPromotion;
import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.decide.state.RewindMemory.Divergence;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.engine.port.Upstream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * 68x and 69x: a standby cluster, which follows another site. Whoever holds its lease takes no
 * writes: it streams from there, and the other members stream from it.
 */
final class SiteRules {
    private SiteRules() {}

    private static final Duration SOON = Duration.ofSeconds(1);

    /** So often the rest of the other site is asked for before somebody else is thought of. */
    private static final int VAIN_TRIES = 5;

    // spotless:off
    /** Of a server that is stopped; what went wrong with its last start is left to other rules. */
    static final Rule START =
        maybe(604, "PostgreSQL is stopped in a standby cluster: start it as a standby, after a rewind if it needs one",
            SiteRules::mayComeUp, s -> Optional.of(comeUp(s)));

    static final List<Rule> TABLE = List.of(
        rule(681, "A primary is running in a standby cluster: stop it",
            SiteRules::mustStop, SiteRules::stop),
        rule(682, "The standby leader has a new lease: begin a term",
            s -> leads(s) && !s.hasOwnTerm(), ElectionRules::announceTerm),
        maybe(683, "The standby leader finds a /sync key: remove it",
            SiteRules::leads, SynchronousRules::disable),
        rule(685, "The lease holder of a standby cluster does not follow the primary cluster: change its upstream",
            s -> leads(s) && strays(s) && !Retries.waits(s, follow(s)), SiteRules::turnToOtherSite),
        rule(687, "The standby leader is not streaming and may have diverged from the primary cluster: compare their timelines",
            SiteRules::isDueForComparison, SiteRules::checkDivergence),
        rule(688, "The standby leader has diverged from the primary cluster: stop it for pg_rewind",
            SiteRules::isDueForRewind, LockedRules::stopToRewind),
        maybe(689, "A switchover or failover was requested in a standby cluster: check it and carry it out",
            s -> leads(s) && s.cluster().failover().isPresent(), s -> new SwitchoverRule(s).move()),
        rule(690, "The standby leader's upstream could not be changed: wait before the next attempt",
            s -> leads(s) && strays(s), s -> Move.say(s, Retries.story(s)).lookAgainAfter(SOON)),
        rule(691, "The standby leader follows the primary cluster: no action",
            SiteRules::leads, SiteRules::leading),
        rule(695, "The standby cluster is being promoted: first fetch the remaining WAL from the primary cluster",
            s -> s.leavesOtherSite() && holds(s) && !s.paused(), SiteRules::catchUp),
        maybe(697, "The standby cluster is being promoted and another member has more WAL: release the lease",
            SiteRules::hasFetchedAll, SiteRules::letBetterOneLead));
    // spotless:on

    private static boolean mayComeUp(Situation s) {
        return s.followsOtherSite()
                && !s.paused()
                && !s.local().postmasterAlive()
                && (!s.memory().actions().startFailed() || !s.leading() && s.due());
    }

    private static Move turnToOtherSite(Situation s) {
        Move move =
                Move.say(s, "changing the upstream to the primary cluster")
                        .then(new Effect.Start(follow(s)));
        if (s.local().role() == Role.STANDBY_LEADER) {
            return move;
        }
        return move.onSuccess(
                s.leadingStill()
                        ? "promoted self to a standby leader because i had the session lock"
                        : "promoted self to a standby leader by acquiring session lock");
    }

    private static boolean isDueForComparison(Situation s) {
        return leads(s)
                && !s.paused()
                && LockedRules.receivesNothing(s)
                && canBeCompared(s)
                && s.due()
                && LockedRules.uncertain(s);
    }

    private static Move checkDivergence(Situation s) {
        return Move.say(s, "checking whether a rewind is needed").then(new Effect.Start(check(s)));
    }

    private static boolean isDueForRewind(Situation s) {
        return leads(s)
                && !s.paused()
                && LockedRules.receivesNothing(s)
                && LockedRules.diverged(s)
                && s.due()
                && s.me().usePgRewind();
    }

    /** Needs no view of the cluster. */
    static boolean mustStop(Situation s) {
        return s.followsOtherSite() && s.primary() && !s.paused();
    }

    /** No lease bounds the stop of a primary that has come out of maintenance mode without one. */
    static Move stop(Situation s) {
        return Move.say(s, "cannot be a real primary in a standby cluster")
                .then(
                        s.lease().lease().isEmpty()
                                ? new Effect.Fence(StopMode.FAST, s.lease().stopBudget())
                                : new Effect.Start(
                                        new PostgresAction.Stop(
                                                StopMode.FAST,
                                                true,
                                                Optional.empty(),
                                                "demoting to a standby cluster")));
    }

    /** Holds the lease, which the store shows, and takes no writes. */
    private static boolean holds(Situation s) {
        return s.leading() && !s.unlocked() && s.running() && !s.primary();
    }

    private static boolean leads(Situation s) {
        return s.followsOtherSite() && holds(s);
    }

    private static Upstream site(Situation s) {
        return Upstream.of(s.settings().otherSite().orElseThrow());
    }

    /** Whose timeline counts: in a standby cluster that of the other site, else the leader's. */
    static Optional<Member> truth(Situation s) {
        return s.followsOtherSite() ? Optional.of(site(s).asPrimary()) : s.leaderMember();
    }

    /** Where only an archive is read there is nobody to ask. */
    static boolean canBeCompared(Situation s) {
        return truth(s).flatMap(Member::connUrl).isPresent();
    }

    private static PostgresAction check(Situation s) {
        return new PostgresAction.CheckDivergence(truth(s).orElseThrow());
    }

    private static PostgresAction follow(Situation s) {
        return new PostgresAction.Follow(Optional.of(site(s)));
    }

    private static boolean strays(Situation s) {
        Optional<Upstream> wanted = Optional.of(site(s)).filter(u -> !u.connUrl().isEmpty());
        return s.local().role() != Role.STANDBY_LEADER
                || !LockedRules.sameServer(s.local().upstream(), wanted);
    }

    private static Move leading(Situation s) {
        String lost =
                LockedRules.receivesNothing(s) && LockedRules.diverged(s) && !s.me().usePgRewind()
                        ? "; it is not streaming: " + LockedRules.wayOut(s)
                        : "";
        return Move.say(
                        s,
                        "no action. I am ("
                                + s.me().name()
                                + "), the standby leader with the lock"
                                + lost)
                .remembering(s.memory().withLeader(it -> it.withHandover(Optional.empty())));
    }

    private static Move catchUp(Situation s) {
        PostgresAction fetch =
                new PostgresAction.CatchUp(s.memory().followed().orElseThrow().site());
        if (!Retries.waits(s, fetch)) {
            return Move.say(s, "checking whether the primary cluster has more WAL")
                    .then(new Effect.Start(fetch));
        }
        Move waiting = Move.say(s, "not promoting yet: " + Retries.story(s)).lookAgainAfter(SOON);
        boolean vain =
                s.memory().actions().failing().filter(f -> f.times() >= VAIN_TRIES).isPresent();
        if (!vain || !LockedRules.receivesNothing(s)) {
            return waiting;
        }
        return unpublishedHistory(s)
                // Else check_timeline would keep all members from leading.
                .filter(lines -> new Candidates(s).onLaterTimeline() instanceof Check.Yes)
                .map(lines -> waiting.then(new Effect.WriteHistory(lines)))
                .or(() -> letFurtherOneLead(s))
                .orElse(waiting);
    }

    /**
     * Only the history tells members that rows beyond the other site's switch of timelines are not
     * more. Whoever has some would win each race, and fetch nothing.
     */
    private static Optional<List<HistoryLine>> unpublishedHistory(Situation s) {
        List<HistoryLine> theirs =
                withSkipped(s.memory().followed().orElseThrow().history(), s.myTimeline());
        List<HistoryLine> ours = s.cluster().history().orElse(List.of());
        return Optional.of(theirs)
                .filter(lines -> !lines.isEmpty())
                .filter(
                        lines ->
                                ours.stream().noneMatch(lines.get(lines.size() - 1)::isSameSwitch));
    }

    /** The other site is on a later timeline than this one, and may have skipped it. */
    private static List<HistoryLine> withSkipped(List<HistoryLine> theirs, int timeline) {
        if (theirs.isEmpty() || theirs.get(theirs.size() - 1).timeline() >= timeline) {
            return theirs;
        }
        Lsn at = theirs.get(theirs.size() - 1).switchedAt();
        List<HistoryLine> lines = new ArrayList<>(theirs);
        lines.add(
                new HistoryLine(
                        timeline,
                        at,
                        "skipped by the primary cluster",
                        Optional.empty(),
                        Optional.empty()));
        return lines;
    }

    /**
     * A member that was away while the other site led may have left its timeline: it receives
     * nothing from there, and another one of this cluster has it all.
     */
    private static Optional<Move> letFurtherOneLead(Situation s) {
        Check further = new Candidates(s).further();
        if (further instanceof Check.Ask ask) {
            return Optional.of(Candidacy.asking(s, ask));
        }
        Memory standingBack =
                s.memory()
                        .withActions(
                                it ->
                                        it.withFailedPromotion(
                                                Optional.of(new FailedPromotion(s.now(), false))));
        return further instanceof Check.Yes
                ? Optional.of(
                        Move.say(
                                        s,
                                        "releasing the leader key because another member has followed"
                                                + " the primary cluster further")
                                // The lag of the next one is measured against that.
                                .then(
                                        new Effect.Release(
                                                Optional.of(Ballots.ownStanding(s).share())))
                                .remembering(standingBack))
                : Optional.empty();
    }

    private static boolean hasFetchedAll(Situation s) {
        return s.memory().followed().filter(Memory.Followed::fetched).isPresent()
                && holds(s)
                && !s.paused();
    }

    /**
     * The lease of a standby cluster may be with a member that lags: all could be had from the
     * other site again. When that is lost, what another member has more is nowhere else.
     */
    private static Optional<Move> letBetterOneLead(Situation s) {
        // Once the sync key names this member alone, nobody else could take the lease.
        if (SwitchoverRule.acceptsLoss(s) || SynchronousRules.isGuarded(s)) {
            return Optional.empty();
        }
        Check ahead = new Candidates(s).ahead();
        if (ahead instanceof Check.Ask ask) {
            return Optional.of(Candidacy.asking(s, ask));
        }
        return ahead instanceof Check.Yes
                ? Optional.of(
                        Move.say(
                                        s,
                                        "releasing the leader key because another member has more WAL"
                                                + " from the primary cluster")
                                .then(new Effect.Release(Optional.empty())))
                : Optional.empty();
    }

    // ---- a stopped server

    private static Move comeUp(Situation s) {
        if (StoppedRules.hasDiverged(s) || hasLeftThisCluster(s)) {
            return mend(s);
        }
        return mayHaveDiverged(s)
                ? Move.say(s, "checking whether a rewind is needed")
                        .then(new Effect.Start(check(s)))
                : start(s);
    }

    /**
     * What the last leader here had left behind is at no site. Such a server would be taken for the
     * one with the most rows.
     */
    private static boolean hasLeftThisCluster(Situation s) {
        return s.memory().rewind().divergence() == Divergence.YES;
    }

    /**
     * A stopped server is checked for divergence once. If the primary cluster has no reachable
     * primary, the server starts anyway, because it may have WAL that the primary cluster lacks.
     */
    private static boolean mayHaveDiverged(Situation s) {
        return canBeCompared(s)
                && StoppedRules.unknownDivergence(s)
                && !Retries.hasFailed(s, check(s));
    }

    private static Move mend(Situation s) {
        if (StoppedRules.needsCrashRecovery(s)) {
            return Move.say(s, "doing crash recovery in a single user mode")
                    .then(new Effect.Start(new PostgresAction.CrashRecovery()));
        }
        if (StoppedRules.rewindable(s)) {
            Member site = truth(s).orElseThrow();
            return s.due()
                    ? Move.say(s, "running pg_rewind from " + site.name())
                            .then(new Effect.Start(new PostgresAction.Rewind(site)))
                    : Move.say(s, StoppedRules.waiting(s)).lookAgainAfter(SOON);
        }
        if (s.leading()) {
            return Move.say(
                            s,
                            "releasing the leader key because the local data has diverged"
                                    + " from the primary cluster's timeline")
                    .then(new Effect.Release(Optional.empty()));
        }
        boolean copies =
                s.me().removeOnDivergedTimelines()
                        && !s.named()
                        && s.leaderMember().flatMap(Member::connUrl).isPresent();
        return copies && s.due()
                ? Move.say(s, "reinitializing due to diverged timelines")
                        .then(new Effect.Start(LockedRules.wipe(s)))
                : Move.say(s, "PostgreSQL stays stopped: " + LockedRules.wayOut(s))
                        .lookAgainAfter(SOON);
    }

    private static Move start(Situation s) {
        if (s.leading()) {
            return StoppedRules.start(
                    s,
                    Optional.of(site(s)),
                    "starting as a standby leader because i had the session lock");
        }
        return StoppedRules.start(s, LockedRules.upstream(s), "starting as a secondary");
    }
}
