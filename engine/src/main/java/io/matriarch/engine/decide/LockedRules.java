package io.matriarch.engine.decide;

import static io.matriarch.engine.decide.Rule.maybe;
import static io.matriarch.engine.decide.Rule.rule;

import io.matriarch.engine.decide.Memory.Divergence;
import io.matriarch.engine.decide.Rule.Move;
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

    // spotless:off
    static final List<Rule> TABLE = List.of(
        maybe(800, "a lease that was found, not won, does not say that whoever writes without one has stopped",
            s -> s.leading() && standby(s) && s.lease().found(), LockedRules::letGoBesideWriter),
        rule(801, "an own promotion came to nothing: let another member lead",
            LockedRules::holdsAfterFailedPromotion, LockedRules::giveUp),
        rule(802, "in maintenance mode only the candidate of a failover is promoted",
            s -> s.leading() && standby(s) && s.paused() && !namedCandidate(s),
            LockedRules::letGoInPause),
        rule(803, "this standby holds the lease",
            s -> s.leading() && standby(s), LockedRules::promote),
        SynchronousRules.MANAGE,
        maybe(805, "the operator asked for a switchover or failover",
            s -> s.leading() && s.primary() && s.cluster().failover().isPresent(),
            s -> new SwitchoverRule(s).move()),
        rule(817, "the standbys have fallen silent: does the store still answer?",
            s -> s.leading() && s.primary() && !s.paused() && CutOff.isPossible(s),
            LockedRules::askWhetherLeading),
        rule(819, "the leader leads",
            s -> s.leading() && s.primary(), LockedRules::leads),
        rule(821, "the lease carries my name but is not proven",
            Situation::named, LockedRules::proveLease),
        rule(831, "maintenance mode leaves a primary alone",
            s -> s.primary() && s.paused(),
            s -> Move.say(s, "continue to run as primary without lock")),
        rule(833, "a standby that does not stream may have left the leader's timeline",
            s -> !s.paused() && suspicious(s) && s.due() && uncertain(s),
            LockedRules::checkDivergence),
        rule(834, "the standby has left the leader's timeline, and nothing that would mend it is allowed",
            LockedRules::cannotBeMended,
            s -> settled(s, "this standby receives nothing: " + wayOut(s))),
        rule(835, "a diverged standby is stopped, to be rewound",
            LockedRules::isDueForRewind, LockedRules::stopToRewind),
        rule(836, "a diverged standby is copied again, as the operator allows",
            LockedRules::isDueForNewCopy, LockedRules::copyAnew),
        rule(837, "the standby streams from somebody else than it should",
            s -> strays(s) && !Retries.waits(s, follow(s)),
            s -> secondary(s).then(new Effect.Start(follow(s)))),
        rule(838, "the standby streams from somebody else than it should, which could not be changed",
            LockedRules::strays, s -> settled(s, Retries.story(s)).lookAgainAfter(SOON)),
        rule(839, "the standby follows",
            s -> true, LockedRules::secondary));
    // spotless:on

    private static boolean holdsAfterFailedPromotion(Situation s) {
        return s.leading() && standby(s) && UnlockedRules.failedPromotion(s).isPresent();
    }

    /** A request that reached the store late may have taken it, past all that a race asks. */
    private static Optional<Move> letGoBesideWriter(Situation s) {
        if (UnlockedRules.wouldNotBeAsked(s)) {
            return Optional.of(
                    letGo(s, "released leader key because the failsafe key does not name me"));
        }
        return UnlockedRules.pausedLeaderMayWrite(s)
                ? UnlockedRules.awaitPausedLeaders(
                        s, why -> letGo(s, "released leader key because " + why.message()))
                : Optional.empty();
    }

    private static Move letGoInPause(Situation s) {
        return letGo(s, "removed leader lock because postgres is not running as primary");
    }

    private static Move askWhetherLeading(Situation s) {
        return Move.say(s, "no standby confirms what is written: asking DCS whether I still lead")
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
        return Move.say(s, "stopping to rewind")
                .then(
                        new Effect.Start(
                                new PostgresAction.Stop(
                                        StopMode.FAST,
                                        false,
                                        Optional.empty(),
                                        "stopping before pg_rewind")));
    }

    private static Move giveUp(Situation s) {
        boolean refused = UnlockedRules.failedPromotion(s).orElseThrow().refusedByScript();
        return letGo(
                s,
                refused
                        ? "Promotion cancelled because the pre-promote script failed"
                        : "released leader key because the promotion failed");
    }

    /** By a standby, which may have written into the sync key that nobody else may lead. */
    private static Move letGo(Situation s, String message) {
        return SynchronousRules.beforeRelease(s)
                .orElseGet(() -> Move.say(s, message).then(new Effect.Release(Optional.empty())));
    }

    private static Move leads(Situation s) {
        return Move.say(s, "no action. I am (" + s.me().name() + "), the leader with the lock")
                .remembering(s.memory().withHandover(Optional.empty()));
    }

    private static boolean strays(Situation s) {
        return s.me().tags().nostream()
                ? s.local().upstream().isPresent()
                : upstream(s).isPresent() && !sameServer(s.local().upstream(), upstream(s));
    }

    private static PostgresAction follow(Situation s) {
        return new PostgresAction.Follow(upstream(s));
    }

    /** For a member whose data has rows that the leader never had. */
    static String wayOut(Situation s) {
        return "the local data has left the leader's timeline and cannot follow it; to copy this"
                + " member anew run: "
                + reinit(s)
                + (s.me().usePgRewind()
                        ? " (pg_rewind needs data checksums or wal_log_hints, and has neither)"
                        : " (with use_pg_rewind: true it would be rewound by itself)");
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
        return Move.say(s, message).remembering(s.memory().withHandover(Optional.empty()));
    }

    /**
     * A lease that was found, not won, says nothing of who has the rows of whoever led meanwhile.
     */
    private static Move promote(Situation s) {
        Race.Verdict verdict =
                s.lease().found() || s.memory().synchrony().key().isContested(s.cluster().sync())
                        ? new Race(s).nobodyHasMore()
                        : new Race.Verdict.Yes();
        if (verdict instanceof Race.Verdict.Ask ask) {
            return UnlockedRules.ask(s, ask);
        }
        if (verdict instanceof Race.Verdict.No no) {
            return letGo(
                    s,
                    "released leader key because i am not the healthiest node ("
                            + no.words()
                            + ")");
        }
        return SynchronousRules.beforePromotion(s).orElseGet(() -> beginPromotion(s));
    }

    /** An operator's word was still needed to keep a lease that was found, and is used up here. */
    private static Move beginPromotion(Situation s) {
        Move promoting =
                Move.say(s, "promoted self to leader by acquiring session lock")
                        .then(new Effect.Start(new PostgresAction.Promote()));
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
                && receivesNothing(s)
                && leaders > 0
                && (leaders != s.myTimeline() || s.followsOtherSite())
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
        return !s.memory().divergenceFrom().equals(divergenceKey(s))
                || (s.memory().divergence() == Divergence.NO
                        && s.now() - s.memory().divergenceAt() >= CHECK_AGAIN.toNanos());
    }

    static boolean diverged(Situation s) {
        return s.memory().divergence() == Divergence.YES
                && s.memory().divergenceFrom().equals(divergenceKey(s));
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
        Optional<Member> preferred =
                s.me().tags()
                        .replicatefrom()
                        .filter(name -> !name.equals(s.me().name()))
                        .flatMap(name -> s.view().map(v -> v.members().get(name)));
        return preferred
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
