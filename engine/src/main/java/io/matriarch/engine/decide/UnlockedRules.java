package io.matriarch.engine.decide;

import static io.matriarch.engine.decide.Rule.maybe;
import static io.matriarch.engine.decide.Rule.rule;

import io.matriarch.engine.decide.Memory.FailedPromotion;
import io.matriarch.engine.decide.Rule.Move;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.port.Agreement;
import io.matriarch.engine.port.StopMode;
import io.matriarch.engine.port.Upstream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/** 7xx: PostgreSQL runs and nobody holds the lease. */
final class UnlockedRules {
    private UnlockedRules() {}

    /** While nobody leads, a member that stood back looks again soon. */
    private static final Duration LEADERLESS = Duration.ofMillis(500);

    // spotless:off
    static final List<Rule> TABLE = List.of(
        rule(700, "Another member has been the leader since this primary last renewed its lease: stop PostgreSQL immediately",
            s -> s.leading() && s.primary() && !s.paused() && wasReplaced(s),
            UnlockedRules::fenceStalePrimary),
        rule(701, "The leader key has disappeared while the lease is valid: renew the lease to restore the key",
            s -> s.unlocked() && s.leading(), UnlockedRules::restoreRecord),
        rule(703, "A primary without the lease has been superseded by a later leader: stop it immediately",
            s -> s.unlocked() && s.primary() && !s.paused() && stale(s),
            UnlockedRules::fenceStalePrimary),
        rule(704, "WAL still arrives from the former leader and primary_race_backoff is set: delay the election",
            UnlockedRules::isLastLeaderAwaited, UnlockedRules::awaitLastLeader),
        rule(705, "A primary is running and no member holds the lease: try to acquire it",
            s -> s.unlocked() && s.primary() && !stale(s), UnlockedRules::acquireAsPrimary),
        rule(706, "In failsafe mode, the /failsafe key does not list this member: stay out of the election",
            s -> s.unlocked() && wouldNotBeAsked(s),
            s -> declining(s, standBackUnnamed(s))),
        rule(707, "This member's promotion failed less than ttl ago: stay out of the election",
            s -> s.unlocked() && failedPromotion(s).isPresent(),
            UnlockedRules::standBackAfterFailure),
        rule(708, "This member cannot enforce a setting that protects data: stay out of the election",
            UnlockedRules::cannotKeepSettings, s -> declining(s, standBackForSettings(s))),
        rule(709, "Maintenance mode is on and this member is not the requested candidate: stay out of the election",
            s -> s.unlocked() && s.paused() && !LockedRules.namedCandidate(s),
            UnlockedRules::standBackInPause),
        maybe(710, "A member that was the leader in maintenance mode may still accept writes: stay out of the election",
            s -> s.unlocked() && pausedLeaderMayWrite(s), UnlockedRules::awaitPausedLeaders),
        rule(711, "This member has the nofailover tag: stay out of the election",
            s -> s.unlocked() && s.me().tags().nofailover(), UnlockedRules::standBackByTag),
        rule(712, "This member has acknowledged a leader in failsafe mode: stay out of the election",
            s -> s.unlocked() && Failsafe.agreement(s).isPresent(), UnlockedRules::keepWord),
        rule(713, "No member holds the lease: compare WAL positions, and try to acquire the lease if this member is the best candidate",
            Situation::unlocked, UnlockedRules::race));
    // spotless:on

    private static Move restoreRecord(Situation s) {
        return Move.say(s, "renewing the leader lease because the leader key has disappeared")
                .then(new Effect.Renew());
    }

    private static Move fenceStalePrimary(Situation s) {
        return Move.say(s, "demoting self because i am not the healthiest node")
                .then(new Effect.Fence(StopMode.IMMEDIATE, SafetyRules.IMMEDIATE_BUDGET));
    }

    private static Move awaitLastLeader(Situation s) {
        return Move.say(
                        s,
                        "My wal position moved since last heart beat loop, "
                                + s.memory().arrivals().patience(s).toSeconds()
                                + " seconds until leader race")
                .because(Reasons.mine(s).stillWritten())
                .lookAgainAfter(LEADERLESS);
    }

    private static Move acquireAsPrimary(Situation s) {
        return Move.say(s, "trying to acquire the leader lease for the running primary")
                .onSuccess("acquired session lock as a leader")
                .then(new Effect.Acquire());
    }

    private static Move standBackUnnamed(Situation s) {
        return Move.say(
                        s,
                        "not taking over because the /failsafe key does not list this member yet")
                .because(Reasons.mine(s).unnamed())
                .lookAgainAfter(LEADERLESS);
    }

    private static Move standBackAfterFailure(Situation s) {
        return Move.say(s, backoff(failedPromotion(s).orElseThrow()))
                .because(Reasons.mine(s).backoff(failedPromotion(s).orElseThrow()));
    }

    private static boolean cannotKeepSettings(Situation s) {
        return s.unlocked()
                && !s.followsOtherSite()
                && !s.me().unkept().isEmpty()
                && !s.memory().wasPrimary()
                && !forced(s);
    }

    private static Move standBackForSettings(Situation s) {
        return Move.say(
                        s,
                        "not taking over because this member cannot enforce "
                                + String.join(", ", s.me().unkept())
                                + "; make the setting work or turn it off")
                .because(Reasons.mine(s).unkept(s.me().unkept()));
    }

    private static Move standBackInPause(Situation s) {
        return Move.say(s, "no action. I am (" + s.me().name() + ")")
                .because(Reasons.mine(s).paused());
    }

    static boolean wouldNotBeAsked(Situation s) {
        return Failsafe.isUnnamed(s, s.me().name()) && !forced(s);
    }

    static boolean pausedLeaderMayWrite(Situation s) {
        return lastLeaderWrote(s) && !absent(s).isEmpty() && !forced(s);
    }

    private static Move standBackByTag(Situation s) {
        return Move.say(s, "following a different leader because I am not allowed to promote")
                .because(Reasons.mine(s).nofailover());
    }

    /** As with Patroni, nobody waits once an operator has named a candidate. */
    private static boolean isLastLeaderAwaited(Situation s) {
        return s.unlocked()
                && !s.paused()
                && !s.followsOtherSite()
                && s.cluster().failover().flatMap(FailoverRequest::candidate).isEmpty()
                && !s.memory().arrivals().patience(s).isZero();
    }

    private static boolean stale(Situation s) {
        return s.myTimeline() > 0 && s.myTimeline() < s.cluster().timeline() || isSuperseded(s);
    }

    /** The store has ended its lease early, and it has not been refused a renewal since. */
    private static boolean wasReplaced(Situation s) {
        return s.unlocked() ? stale(s) : s.lease().found() && isSuperseded(s);
    }

    /**
     * Another member has written itself into the sync key, and may have acknowledged commits. A key
     * from before this member led comes with a history that lacks its timeline.
     */
    private static boolean isSuperseded(Situation s) {
        return !s.paused()
                && SynchronousRules.isGuarded(s)
                && s.cluster()
                        .sync()
                        .leader()
                        .filter(name -> !name.equals(s.me().name()))
                        .isPresent()
                && s.myTimeline() > 0
                && s.myTimeline() <= s.cluster().timeline();
    }

    private static String backoff(FailedPromotion failed) {
        return failed.refusedByScript()
                ? "backoff: skip leader race after pre_promote script failure and releasing the lock"
                        + " voluntarily"
                : "backoff: skip leader race after a failed promotion";
    }

    /** Others have the time of a lease to do better. */
    static Optional<FailedPromotion> failedPromotion(Situation s) {
        return s.memory()
                .failedPromotion()
                .filter(failed -> s.now() - failed.at() < s.settings().ttl().toNanos());
    }

    /** Who led in maintenance mode; a daemon that began after it knows whom its server followed. */
    private static Set<String> absent(Situation s) {
        Set<String> names = new TreeSet<>(s.memory().pausedLeaders());
        if (names.remove("")) {
            // Whose server followed another site led itself.
            s.local()
                    .upstream()
                    .filter(upstream -> !upstream.isOtherSite())
                    .map(Upstream::member)
                    .ifPresent(names::add);
        }
        names.remove(s.me().name());
        return names;
    }

    /**
     * Also in a cluster that was told to follow another site, which a primary may not have heard.
     */
    private static boolean lastLeaderWrote(Situation s) {
        return !s.followsOtherSite()
                || s.oldView()
                        .flatMap(ClusterView::leaderMember)
                        .filter(Notices::isPrimary)
                        .isPresent();
    }

    /**
     * A word for another member says nothing here: that one may have led since, and be the one who
     * still writes.
     */
    private static boolean forced(Situation s) {
        return s.isForced(s.me().name());
    }

    private static Optional<Move> awaitPausedLeaders(Situation s) {
        return awaitPausedLeaders(s, standingBack -> standingBack);
    }

    /**
     * Empty if none of them takes writes.
     *
     * @param threatened what this member does if one may, from what it says of that
     */
    static Optional<Move> awaitPausedLeaders(Situation s, UnaryOperator<Move> threatened) {
        Set<String> unasked = new TreeSet<>();
        for (String leader : absent(s)) {
            Optional<String> threat = new Others(s).threat(leader);
            if (threat.isEmpty()) {
                unasked.add(leader);
            } else if (!threat.get().isEmpty()) {
                return Optional.of(threatened.apply(mayStillWrite(s, leader, threat.get())));
            }
        }
        return unasked.isEmpty()
                ? Optional.empty()
                : Optional.of(ask(s, new Race.Verdict.Ask(unasked)));
    }

    private static Move mayStillWrite(Situation s, String leader, String threat) {
        return Move.say(
                        s,
                        leader
                                + " was the leader in maintenance mode and "
                                + threat
                                + ", so it may still accept writes. Make sure that its PostgreSQL"
                                + " is stopped, then run: matriarchctl failover "
                                + s.me().scope()
                                + " --candidate "
                                + s.me().name())
                .because(Reasons.mine(s).mayWrite(leader, threat))
                .lookAgainAfter(LEADERLESS);
    }

    /** Takes no lease while a leader relies on that. */
    static Move keepWord(Situation s) {
        String leader = Failsafe.agreement(s).map(Agreement::leader).orElseThrow();
        return Move.say(s, "following " + leader + ", which is the leader in failsafe mode")
                .because(Reasons.mine(s).agreed(leader))
                .lookAgainAfter(LEADERLESS);
    }

    static Move ask(Situation s, Race.Verdict.Ask ask) {
        Move asking =
                Move.say(s, "requesting the WAL positions of the other members")
                        .lookAgainAfter(LEADERLESS);
        return ask.members().isEmpty() ? asking : asking.then(new Effect.Probe(ask.members()));
    }

    static Move awaitAbsent(Situation s) {
        return Move.say(s, "waiting for other members to register in the DCS")
                .lookAgainAfter(LEADERLESS);
    }

    private static Move race(Situation s) {
        if (s.memory().vacancy().awaitsAbsent(s)) {
            return awaitAbsent(s);
        }
        Race.Verdict verdict = new Race(s).healthiest();
        if (verdict instanceof Race.Verdict.Yes) {
            return Move.say(s, "trying to acquire the leader lease")
                    .then(new Effect.Acquire())
                    .remembering(
                            s.memory()
                                    .withSynchrony(
                                            s.memory().synchrony().judgedBy(s.cluster().sync())));
        }
        if (verdict instanceof Race.Verdict.Ask ask) {
            return ask(s, ask);
        }
        Race.Verdict.No no = (Race.Verdict.No) verdict;
        Move standingBack =
                Move.say(
                                s,
                                "following a different leader because i am not the healthiest node ("
                                        + no.words()
                                        + ")")
                        .because(no.reasons())
                        .lookAgainAfter(LEADERLESS);
        return declining(s, standingBack);
    }

    /** Patroni waits for the candidate whatever that lacks, and would be waited for in turn. */
    private static Move declining(Situation s, Move standingBack) {
        Race.Verdict meant = new Race(s).overdueCandidate();
        if (meant instanceof Race.Verdict.Ask ask && !ask.members().isEmpty()) {
            return standingBack.then(new Effect.Probe(ask.members()));
        }
        return s.cluster()
                .failoverVersion()
                .filter(version -> meant instanceof Race.Verdict.Yes)
                .map(version -> standingBack.then(new Effect.ClearFailover(version)))
                .orElse(standingBack);
    }
}
