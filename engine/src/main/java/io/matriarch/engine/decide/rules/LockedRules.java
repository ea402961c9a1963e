package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.Rule.maybe;
import static io.matriarch.engine.decide.rules.Rule.rule;

import io.matriarch.engine.decide.rules.Rule.Move;
import io.matriarch.engine.decide.state.RewindMemory.Divergence;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.StopMode;
import io.matriarch.engine.port.Upstream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** 8xx: PostgreSQL runs and somebody holds the lease. */
final class LockedRules {
    private LockedRules() {}

    /** A standby that does not come to stream is compared with the leader again after this. */
    private static final Duration CHECK_AGAIN = Duration.ofSeconds(10);

    private static final Duration SOON = Duration.ofSeconds(1);
    private static final Duration TERM_POLL = Duration.ofMillis(250);

    // spotless:off
    static final List<Rule> TABLE = List.of(
        maybe(800, "This standby holds the lease without a recent election, and another member may still accept writes: release the lease",
            s -> s.leading() && standby(s) && s.lease().found() && !s.hasOwnTerm(),
            LockedRules::letGoBesideWriter),
        rule(801, "This member's promotion failed: release the lease",
            LockedRules::holdsAfterFailedPromotion, LockedRules::giveUp),
        rule(802, "In maintenance mode, a standby that is not the requested candidate holds the lease: release it",
            s -> s.leading() && standby(s) && s.paused() && !namedCandidate(s),
            LockedRules::letGoInPause),
        rule(803, "This standby holds the lease: promote it",
            s -> s.leading() && standby(s), LockedRules::promote),
        SynchronousRules.MANAGE,
        maybe(805, "A switchover or failover was requested: check it and carry it out",
            s -> s.leading() && s.primary() && s.cluster().failover().isPresent(),
            s -> new SwitchoverRule(s).move()),
        rule(817, "The standbys have stopped confirming WAL: renew the lease to check that the DCS is reachable",
            s -> s.leading() && s.primary() && !s.paused() && CutOff.isPossible(s),
            LockedRules::askWhetherLeading),
        rule(819, "This member is the leader and runs the primary: no action",
            s -> s.leading() && s.primary(), LockedRules::leads),
        rule(821, "The leader key names this member, but the last renewal was rejected: renew again",
            Situation::named, LockedRules::proveLease),
        rule(831, "In maintenance mode, a primary runs without the lease: leave it running",
            s -> s.primary() && s.paused(),
            s -> Move.say(s, "continue to run as primary without lock")),
        rule(833, "The standby is not streaming and may have diverged from the leader: compare their timelines",
            s -> !s.paused() && suspicious(s) && s.due() && uncertain(s),
            LockedRules::checkDivergence),
        rule(834, "The standby has diverged, and neither a rewind nor an automatic reinitialization is enabled: report it",
            LockedRules::cannotBeMended,
            s -> settled(s, "this standby is not streaming: " + wayOut(s))),
        rule(835, "The standby has diverged and use_pg_rewind is on: stop it for pg_rewind",
            LockedRules::isDueForRewind, LockedRules::stopToRewind),
        rule(836, "The standby has diverged and remove_data_directory_on_diverged_timelines is on: reinitialize it",
            LockedRules::isDueForNewCopy, LockedRules::copyAnew),
        rule(837, "The standby follows the wrong upstream: change it",
            s -> strays(s) && !Retries.waits(s, follow(s)),
            LockedRules::changeUpstream),
        rule(838, "The standby's upstream could not be changed: wait before the next attempt",
            LockedRules::strays, s -> settled(s, Retries.story(s)).lookAgainAfter(SOON)),
        rule(839, "The standby follows the leader: no action",
            s -> true, s -> secondary(s).lookAgainAfter(SynchronousRules.awaitsTerm(s) ? TERM_POLL : CascadeFallback.nextCycle(s))));
    // spotless:on

    private static boolean holdsAfterFailedPromotion(Situation s) {
        return s.leading() && standby(s) && ElectionRules.failedPromotion(s).isPresent();
    }

    /** A request that reached the store late may have taken it, past all that a race asks. */
    private static Optional<Move> letGoBesideWriter(Situation s) {
        if (ElectionRules.isNotInFailsafeSet(s)) {
            return Optional.of(
                    letGo(
                            s,
                            "releasing the leader key because the /failsafe key does not"
                                    + " list this member"));
        }
        return ElectionRules.awaitPausedLeaders(
                s, why -> letGo(s, "releasing the leader key because " + why.message()));
    }

    private static Move letGoInPause(Situation s) {
        return letGo(
                s,
                Move.say(
                                s,
                                "releasing the leader key because PostgreSQL is not running as a primary")
                        .onSuccess(
                                "removed leader lock because postgres is not running as primary"));
    }

    private static Move askWhetherLeading(Situation s) {
        return Move.say(
                        s,
                        "no standby is confirming WAL; renewing the leader lease to"
                                + " check that the DCS is reachable")
                .then(new Effect.Renew());
    }

    private static Move proveLease(Situation s) {
        return Move.say(s, "not promoting because failed to update leader lock in DCS")
                .then(new Effect.Renew());
    }

    private static Move checkDivergence(Situation s) {
        return Move.say(s, "checking whether a rewind is needed")
                .then(
                        new Effect.Start(
                                new PostgresAction.CheckDivergence(
                                        SiteRules.truth(s).orElseThrow())));
    }

    private static boolean cannotBeMended(Situation s) {
        return !s.paused()
                && suspicious(s)
                && diverged(s)
                && !s.me().usePgRewind()
                && !s.me().removeOnDivergedTimelines();
    }

    private static boolean isDueForRewind(Situation s) {
        return !s.paused() && suspicious(s) && diverged(s) && s.due() && s.me().usePgRewind();
    }

    private static boolean isDueForNewCopy(Situation s) {
        return !s.paused()
                && suspicious(s)
                && diverged(s)
                && s.due()
                && s.me().removeOnDivergedTimelines();
    }

    private static Move copyAnew(Situation s) {
        return Move.say(s, "reinitializing due to diverged timelines")
                .then(new Effect.Start(wipe(s)));
    }

    static Move stopToRewind(Situation s) {
        return Move.say(s, "stopping PostgreSQL to run pg_rewind")
                .then(
                        new Effect.Start(
                                new PostgresAction.Stop(
                                        StopMode.FAST,
                                        false,
                                        Optional.empty(),
                                        "stopping before pg_rewind")));
    }

    private static Move giveUp(Situation s) {
        boolean refused = ElectionRules.failedPromotion(s).orElseThrow().refusedByScript();
        if (!refused) {
            return letGo(s, "releasing the leader key because the promotion failed");
        }
        return letGo(
                s,
                Move.say(
                                s,
                                "Releasing the leader key voluntarily because the pre-promote"
                                        + " script failed")
                        .onSuccess("Promotion cancelled because the pre-promote script failed"));
    }

    /** By a standby, which may have written into the sync key that nobody else may lead. */
    private static Move letGo(Situation s, String message) {
        return letGo(s, Move.say(s, message));
    }

    private static Move letGo(Situation s, Move releasing) {
        return SynchronousRules.beforeRelease(s)
                .orElseGet(() -> releasing.then(new Effect.Release(Optional.empty())));
    }

    private static Move leads(Situation s) {
        return Move.say(s, "no action. I am (" + s.me().name() + "), the leader with the lock")
                .remembering(s.memory().withLeader(it -> it.withHandover(Optional.empty())));
    }

    private static boolean strays(Situation s) {
        return s.me().tags().nostream()
                ? s.local().upstream().isPresent()
                : upstream(s).isPresent() && !sameServer(s.local().upstream(), upstream(s));
    }

    private static Move changeUpstream(Situation s) {
        return upstream(s)
                .flatMap(next -> CascadeFallback.explain(s, next))
                .map(why -> settled(s, why))
                .orElseGet(() -> secondary(s))
                .then(new Effect.Start(follow(s)));
    }

    private static PostgresAction follow(Situation s) {
        return new PostgresAction.Follow(upstream(s));
    }

    /** For a member whose data has rows that the leader never had. */
    static String wayOut(Situation s) {
        return "the local data has diverged from the leader's timeline; to"
                + " reinitialize this member, run: "
                + reinit(s)
                + (s.me().usePgRewind()
                        ? " (pg_rewind needs data checksums or wal_log_hints, and both are off)"
                        : " (with use_pg_rewind: true it would be rewound automatically)");
    }

    static String reinit(Situation s) {
        return "matriarchctl reinit " + s.me().scope() + " " + s.me().name();
    }

    private static Move secondary(Situation s) {
        return settled(
                s,
                "no action. I am ("
                        + s.me().name()
                        + "), a secondary, and following a "
                        + (s.followsOtherSite() ? "standby leader (" : "leader (")
                        + s.leaderMember().map(Member::name).orElse("")
                        + ")");
    }

    /** A standby that runs hands nothing over any more. */
    private static Move settled(Situation s, String message) {
        return Move.say(s, message)
                .remembering(s.memory().withLeader(it -> it.withHandover(Optional.empty())));
    }

    /** A lease that was found, or a state that has changed since the election, needs a new one. */
    private static Move promote(Situation s) {
        boolean elected =
                s.hasOwnTerm()
                        || !s.lease().found() && s.term().equals(s.memory().terms().electedAfter());
        if (!elected || s.memory().synchrony().key().isContested(s.cluster().sync())) {
            Optional<Move> objection =
                    Candidacy.forHeldLease(
                            s,
                            reason ->
                                    letGo(
                                            s,
                                            "releasing the leader key because this member is not the best candidate ("
                                                    + reason.words()
                                                    + ")"));
            if (objection.isPresent()) {
                return objection.get();
            }
        }
        if (!s.hasOwnTerm()) {
            return ElectionRules.announceTerm(s);
        }
        return SynchronousRules.beforePromotion(s)
                .orElseGet(
                        () ->
                                s.memory().terms().isAnnounced()
                                        ? beginPromotion(s)
                                        : Move.say(
                                                s,
                                                "waiting until the new term is saved and published"));
    }

    /** A promotion to a timeline number that no other member is known to have used. */
    static PostgresAction promotion(Situation s) {
        return new PostgresAction.Promote(s.recorded().highestTimeline());
    }

    /** An operator's word was still needed to keep a lease that was found, and is used up here. */
    private static Move beginPromotion(Situation s) {
        Move promoting =
                Move.say(s, "promoting PostgreSQL because this member holds the leader lease")
                        .onSuccess(
                                s.leadingStill()
                                        ? "promoted self to leader because I had the session lock"
                                        : "promoted self to leader by acquiring session lock")
                        .then(new Effect.Start(promotion(s)));
        return s.cluster()
                .failoverVersion()
                .filter(version -> s.lease().found() && s.isForced(s.me().name()) && !s.paused())
                .map(version -> promoting.then(new Effect.ClearFailover(version)))
                .orElse(promoting);
    }

    private static boolean standby(Situation s) {
        return s.running() && !s.primary();
    }

    static boolean namedCandidate(Situation s) {
        return s.cluster()
                .failover()
                .flatMap(FailoverRequest::candidate)
                .filter(s.me().name()::equals)
                .isPresent();
    }

    /**
     * Not streaming while the leader is on another timeline. Of two sites each may have a timeline
     * of the same number.
     */
    private static boolean suspicious(Situation s) {
        int leaders = s.leaderMember().map(Member::timeline).orElse(0);
        return standby(s)
                && leaders > 0
                && (receivesNothing(s) && (leaders != s.myTimeline() || s.followsOtherSite())
                        || ElectionReports.isOnAbandonedBranch(s))
                && origin(s).isPresent()
                && (!s.followsOtherSite() || SiteRules.canBeCompared(s));
    }

    static boolean receivesNothing(Situation s) {
        return s.local().status().filter(status -> status.streaming()).isEmpty();
    }

    /**
     * That the local WAL had not left the leader's timeline does not stay true: a standby that does
     * not stream replays on, from an archive or what it had received.
     */
    static boolean uncertain(Situation s) {
        return !s.memory().rewind().against().equals(divergenceKey(s))
                || (s.memory().rewind().divergence() == Divergence.NO
                        && s.now() - s.memory().rewind().checkedAt() >= CHECK_AGAIN.toNanos());
    }

    static boolean diverged(Situation s) {
        return s.memory().rewind().divergence() == Divergence.YES
                && s.memory().rewind().against().equals(divergenceKey(s));
    }

    /**
     * What a verdict on divergence was found against: it does not hold for another leader or
     * timeline.
     */
    static String divergenceKey(Situation s) {
        return s.followsOtherSite()
                ? SiteRules.truth(s).flatMap(Member::connUrl).orElse("")
                : s.leaderMember().map(m -> m.name() + "@" + m.timeline()).orElse("");
    }

    static PostgresAction wipe(Situation s) {
        Member leader = s.leaderMember().orElseThrow();
        return new PostgresAction.Reinitialize(
                leader,
                true,
                new Upstream(leader.name(), leader.connUrl().orElseThrow()),
                "reinitializing due to diverged timelines");
    }

    /** Whom this member should stream from; nobody while nobody else leads. */
    static Optional<Upstream> upstream(Situation s) {
        return s.me().tags().nostream() ? Optional.empty() : origin(s);
    }

    /** Whose WAL this member has, also if it gets that from an archive. */
    static Optional<Upstream> origin(Situation s) {
        return CascadeFallback.upstream(s)
                .or(s::leaderMember)
                .or(() -> Failsafe.leader(s))
                .filter(m -> !m.name().equals(s.me().name()))
                .flatMap(m -> m.connUrl().map(url -> new Upstream(m.name(), url)));
    }

    /** Two upstreams are one if host and port agree; the database in the URL does not matter. */
    static boolean sameServer(Optional<Upstream> a, Optional<Upstream> b) {
        return a.map(u -> address(u.connUrl())).equals(b.map(u -> address(u.connUrl())));
    }

    private static String address(String connUrl) {
        int start = connUrl.indexOf("://") + 3;
        int slash = connUrl.indexOf('/', start);
        return slash < 0 ? connUrl.substring(start) : connUrl.substring(start, slash);
    }
}
