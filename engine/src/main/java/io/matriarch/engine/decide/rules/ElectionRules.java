package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.decide.rules.Candidacy.LEADERLESS;
import static io.matriarch.engine.decide.rules.Rule.maybe;
import static io.matriarch.engine.decide.rules.Rule.rule;

import io.matriarch.engine.decide.election.FormerLeader;
import io.matriarch.engine.decide.election.RecordedState;
import io.matriarch.engine.decide.rules.Rule.Move;
import io.matriarch.engine.decide.state.ActionMemory.FailedPromotion;
import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.decide.state.PeerAnswer;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.decide.state.Vacancy;
import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.ServerState;
import io.matriarch.engine.model.Settings.SynchronousMode;
import io.matriarch.engine.model.SyncState;
import io.matriarch.engine.model.WalPosition;
import io.matriarch.engine.port.Agreement;
import io.matriarch.engine.port.StopMode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** 7xx: PostgreSQL is running, and the lease is free or has just been acquired for a primary. */
final class ElectionRules {
    /** The shortest back-off after a failed promotion. */
    private static final Duration MIN_BACKOFF = Duration.ofSeconds(1);

    // spotless:off
    static final List<Rule> TABLE = List.of(
        maybe(699, "In synchronous mode, the primary has less WAL than the floor, so its data was set back: stop PostgreSQL immediately",
            Situation::primary, s -> Floors.missedByPrimary(s).map(floor -> fenceOutdatedPrimary(s, floor))),
        rule(700, "Another member has been the leader since this primary last renewed its lease: stop PostgreSQL immediately",
            s -> s.leading() && s.primary() && !s.paused() && (s.unlocked() || !s.hasOwnTerm()) && isSuperseded(s),
            ElectionRules::fenceStalePrimary),
        rule(701, "The leader key has disappeared while the lease is valid: renew the lease to restore the key",
            s -> s.unlocked() && s.leading(), ElectionRules::restoreKey),
        rule(702, "A primary has a new lease, and no other member has led in between: begin a term",
            s -> s.leading() && s.primary() && !s.hasOwnTerm(), ElectionRules::beginTerm),
        rule(703, "A primary without the lease has been superseded by a later leader: stop it immediately",
            s -> s.unlocked() && s.primary() && !s.paused() && isSuperseded(s),
            ElectionRules::fenceStalePrimary),
        rule(704, "WAL still arrives from the former leader and primary_race_backoff is set: delay the election",
            ElectionRules::isLastLeaderAwaited, ElectionRules::awaitLastLeader),
        rule(705, "A primary is running and no member holds the lease: try to acquire it",
            s -> s.unlocked() && s.primary() && !isSuperseded(s), ElectionRules::acquireAsPrimary),
        rule(706, "In failsafe mode, the /failsafe key does not list this member: stay out of the election",
            s -> s.unlocked() && isNotInFailsafeSet(s), ElectionRules::standBackUnlisted),
        maybe(707, "This member's promotion failed less than ttl ago, or its health probes are slow, and another member can lead: stay out of the election",
            Situation::unlocked, s -> backOff(s).or(() -> standBackWhileSlow(s))),
        rule(708, "This member cannot enforce a setting that protects data: stay out of the election",
            ElectionRules::cannotEnforceSettings, ElectionRules::standBackForSettings),
        rule(709, "Maintenance mode is on and this member is not the requested candidate: stay out of the election",
            s -> s.unlocked() && s.paused() && !LockedRules.namedCandidate(s),
            ElectionRules::standBackInPause),
        maybe(710, "A member that was the leader in maintenance mode may still accept writes: stay out of the election",
            Situation::unlocked, s -> awaitPausedLeaders(s, UnaryOperator.identity())),
        rule(711, "This member has the nofailover tag: stay out of the election",
            s -> s.unlocked() && s.me().tags().nofailover(), ElectionRules::standBackByTag),
        rule(712, "This member has acknowledged a leader in failsafe mode: stay out of the election",
            s -> s.unlocked() && Failsafe.agreement(s).isPresent(), ElectionRules::followFailsafeLeader),
        rule(713, "No member holds the lease: run the leader election, and try to acquire the lease if this member wins",
            Situation::unlocked, ElectionRules::elect));
    // spotless:on

    private ElectionRules() {}

    // ---- a running primary

    /** Whether another member has been promoted, or was about to be, since this primary led. */
    private static boolean isSuperseded(Situation s) {
        RecordedState recorded = s.recorded();
        Optional<Branch> own = s.myWal().map(WalPosition::branch);
        if (own.isEmpty() || own.get().timeline() > recorded.highestTimeline()) {
            return false;
        }
        boolean otherBranch = recorded.branch().filter(b -> !own.get().includes(b)).isPresent();
        Stream<String> leaders =
                Stream.concat(
                        recorded.lastLeader().stream(),
                        recorded.syncSets().stream()
                                .filter(set -> SynchronousRules.isOn(s))
                                .flatMap(set -> set.leader().stream()));
        return otherBranch || !s.paused() && leaders.anyMatch(name -> !name.equals(s.me().name()));
    }

    private static Move fenceStalePrimary(Situation s) {
        return Move.say(s, "demoting self because i am not the healthiest node")
                .then(new Effect.Fence(StopMode.IMMEDIATE, SafetyRules.IMMEDIATE_BUDGET));
    }

    /** Its term ends, so it needs an election to accept writes again. */
    private static Move fenceOutdatedPrimary(Situation s, Lsn floor) {
        return Move.say(
                        s,
                        "stopping PostgreSQL because its WAL ends at %s, but commits were acknowledged up to %s; its data is from a backup or a snapshot"
                                .formatted(s.myPosition(), floor))
                .then(new Effect.Fence(StopMode.IMMEDIATE, SafetyRules.IMMEDIATE_BUDGET))
                .remembering(s.memory().withoutLeadership());
    }

    private static Move restoreKey(Situation s) {
        return Move.say(s, "renewing the leader lease because the leader key has disappeared")
                .then(new Effect.Renew());
    }

    /**
     * A renewal can re-create the key after another member has led. Only a later read shows that,
     * and after a restore of the DCS only the terms of the other members do.
     */
    private static Move beginTerm(Situation s) {
        Move checking = Move.say(s, "checking that no other member has been the leader");
        if (s.lease().found() && !s.isViewNewerThanLease()) {
            return checking.then(new Effect.ReadDcs());
        }
        Set<Member> others = Ballots.electorate(s);
        long since = s.memory().leader().tenure().orElseThrow().since();
        Set<String> unasked = new TreeSet<>();
        boolean pending = false;
        for (Member other : others) {
            PeerAnswer answer = s.peers().get(other.name());
            if (answer == null || answer.askedAt() - since < 0) {
                unasked.add(other.name());
            } else {
                pending |= answer.pending();
            }
        }
        if (!unasked.isEmpty()) {
            return checking.then(new Effect.Probe(unasked));
        }
        return pending ? checking.lookAgainAfter(LEADERLESS) : announceTerm(s);
    }

    /** Begins a term, and lets the next rule run at once. */
    static Move announceTerm(Situation s) {
        Memory memory = Terms.begin(s);
        return Move.say(s, "began term " + memory.terms().newest().orElseThrow().number())
                .remembering(memory)
                .then(new Effect.DecideAgain());
    }

    private static Move acquireAsPrimary(Situation s) {
        return Move.say(s, "trying to acquire the leader lease for the running primary")
                .onSuccess("acquired session lock as a leader")
                .then(new Effect.Acquire());
    }

    // ---- reasons to stay out of the election

    /** As in Patroni, no member waits once the operator has named a candidate. */
    private static boolean isLastLeaderAwaited(Situation s) {
        return s.unlocked()
                && !s.paused()
                && !s.followsOtherSite()
                && s.cluster().failover().flatMap(FailoverRequest::candidate).isEmpty()
                && !s.memory().election().arrivals().patience(s).isZero();
    }

    private static Move awaitLastLeader(Situation s) {
        return Move.say(
                        s,
                        "My wal position moved since last heart beat loop, "
                                + s.memory().election().arrivals().patience(s).toSeconds()
                                + " seconds until leader race")
                .because(Reasons.mine(s).stillWritten())
                .lookAgainAfter(LEADERLESS);
    }

    static boolean isNotInFailsafeSet(Situation s) {
        return Failsafe.isUnnamed(s, s.me().name()) && !isForced(s);
    }

    private static Move standBackUnlisted(Situation s) {
        return droppingOverdueSwitchover(
                s,
                Move.say(
                                s,
                                "not taking over because the /failsafe key does not list this member yet")
                        .because(Reasons.mine(s).unnamed())
                        .lookAgainAfter(LEADERLESS));
    }

    /** The last promotion, if it failed less than one ttl ago. */
    static Optional<FailedPromotion> failedPromotion(Situation s) {
        return s.memory()
                .actions()
                .failedPromotion()
                .filter(failed -> s.now() - failed.at() < s.settings().ttl().toNanos());
    }

    /** The back-off gives other members a chance, so it ends early if none of them can lead. */
    private static Optional<Move> backOff(Situation s) {
        return failedPromotion(s).flatMap(failed -> backOff(s, failed));
    }

    private static Optional<Move> backOff(Situation s, FailedPromotion failed) {
        String message =
                failed.refusedByScript()
                        ? "backoff: skip leader race after pre_promote script failure and releasing"
                                + " the lock voluntarily"
                        : "backoff: skip leader race after a failed promotion";
        Move waiting =
                Move.say(s, message)
                        .because(Reasons.mine(s).backoff(failed))
                        .lookAgainAfter(LEADERLESS);
        Duration shortest = failed.refusedByScript() ? s.settings().loopWait() : MIN_BACKOFF;
        if (s.isWithin(OptionalLong.of(failed.at()), shortest)) {
            return Optional.of(waiting);
        }
        return mayRetryToKeepWal(s) ? Optional.empty() : whileAnotherCanLead(s, waiting);
    }

    /**
     * One early retry in two ttl. With more, a promotion that always fails would block failover.
     */
    private static boolean mayRetryToKeepWal(Situation s) {
        OptionalLong retriedAt = s.memory().actions().retriedPromotionAt();
        return !s.isWithin(retriedAt, s.settings().ttl().multipliedBy(2))
                && new Candidates(s).everySuccessorWouldLoseMyWal();
    }

    private static Optional<Move> standBackWhileSlow(Situation s) {
        if (!HealthRules.abstains(s) || isForced(s)) {
            return Optional.empty();
        }
        return whileAnotherCanLead(
                s,
                Move.say(s, "not taking over because the health probes of this member are slow")
                        .because(Reasons.mine(s).slowProbes())
                        .lookAgainAfter(LEADERLESS));
    }

    private static Optional<Move> whileAnotherCanLead(Situation s, Move waiting) {
        Check others = new Candidates(s).anybody(Optional.empty());
        if (others instanceof Check.Ask ask && !ask.members().isEmpty()) {
            return Optional.of(waiting.then(new Effect.Probe(ask.members())));
        }
        return others instanceof Check.No ? Optional.empty() : Optional.of(waiting);
    }

    private static boolean cannotEnforceSettings(Situation s) {
        return s.unlocked()
                && !s.followsOtherSite()
                && !s.me().unkept().isEmpty()
                && !s.memory().election().wasPrimary()
                && !isForced(s);
    }

    private static Move standBackForSettings(Situation s) {
        return droppingOverdueSwitchover(
                s,
                Move.say(
                                s,
                                "not taking over because this member cannot enforce "
                                        + String.join(", ", s.me().unkept())
                                        + "; make the setting work or turn it off")
                        .because(Reasons.mine(s).unkept(s.me().unkept())));
    }

    private static Move standBackInPause(Situation s) {
        return Move.say(s, "no action. I am (" + s.me().name() + ")")
                .because(Reasons.mine(s).paused());
    }

    private static Move standBackByTag(Situation s) {
        return Move.say(s, "following a different leader because I am not allowed to promote")
                .because(Reasons.mine(s).nofailover());
    }

    static Move followFailsafeLeader(Situation s) {
        String leader = Failsafe.agreement(s).map(Agreement::leader).orElseThrow();
        return Move.say(s, "following " + leader + ", which is the leader in failsafe mode")
                .because(Reasons.mine(s).agreed(leader))
                .lookAgainAfter(LEADERLESS);
    }

    /** A failover to another member does not count: that member may be the one that writes. */
    private static boolean isForced(Situation s) {
        return s.isForced(s.me().name());
    }

    // ---- a leader that was not fenced because of maintenance mode

    /**
     * Empty if no such leader can acknowledge commits after this member's promotion.
     *
     * @param otherwise turns the move that waits into what this member does instead
     */
    static Optional<Move> awaitPausedLeaders(Situation s, UnaryOperator<Move> otherwise) {
        FormerLeaders former = new FormerLeaders(s);
        Set<String> names = new TreeSet<>(former.ledInPause());
        names.removeIf(name -> isSynchronousStandbyOf(s, name));
        if (names.isEmpty() || isForced(s) || !lastLeaderWrote(s)) {
            return Optional.empty();
        }
        return former.requests(names, Set.of())
                .map(requests -> Candidacy.asking(s, requests))
                .or(
                        () ->
                                names.stream()
                                        .flatMap(
                                                name ->
                                                        mayStillWrite(s, former.describe(name))
                                                                .stream())
                                        .findFirst()
                                        .map(otherwise));
    }

    /** Every commit of that leader waits for this standby, so its promotion stops them. */
    private static boolean isSynchronousStandbyOf(Situation s, String leader) {
        List<SyncState> sets = s.recorded().syncSets();
        return s.settings().synchronousMode() == SynchronousMode.ON
                && !sets.isEmpty()
                && sets.stream()
                        .allMatch(
                                set ->
                                        set.leader().equals(Optional.of(leader))
                                                && set.isVoter(s.me().name())
                                                && set.quorum() == 0);
    }

    /** A primary in maintenance mode may not know that its cluster is now a standby cluster. */
    private static boolean lastLeaderWrote(Situation s) {
        return !s.followsOtherSite()
                || s.oldView()
                        .flatMap(ClusterView::leaderMember)
                        .filter(Notices::isPrimary)
                        .isPresent();
    }

    private static Optional<Move> mayStillWrite(Situation s, FormerLeader leader) {
        boolean writes = leader.daemonMayWrite().orElse(leader.server() == ServerState.PRIMARY);
        boolean stopped =
                leader.server() == ServerState.DOWN
                        || leader.server() == ServerState.STANDBY
                                && !mayBePromoting(s, leader.name());
        boolean unknown = leader.daemonMayWrite().isEmpty() && !stopped;
        if (!writes && !unknown) {
            return Optional.empty();
        }
        String state = writes ? "is running as a primary" : "does not respond";
        String message =
                "%s was the leader in maintenance mode and %s, so it may still accept writes. Make sure that its PostgreSQL is stopped, then run: matriarchctl failover %s --candidate %s"
                        .formatted(leader.name(), state, s.me().scope(), s.me().name());
        return Optional.of(
                Move.say(s, message)
                        .because(Reasons.mine(s).mayWrite(leader.name(), state))
                        .lookAgainAfter(LEADERLESS));
    }

    /** In maintenance mode, the request for a candidate stays in the DCS until it is promoted. */
    private static boolean mayBePromoting(Situation s, String member) {
        return s.cluster()
                        .failover()
                        .flatMap(FailoverRequest::candidate)
                        .equals(Optional.of(member))
                || s.member(member).role().equals(Optional.of(Role.PROMOTED));
    }

    // ---- the election

    static Move awaitAbsent(Situation s) {
        return Move.say(s, "waiting for other members to register in the DCS")
                .lookAgainAfter(LEADERLESS);
    }

    private static Move elect(Situation s) {
        if (s.memory().election().vacancy().awaitsAbsent(s)) {
            return awaitAbsent(s);
        }
        Move move = Candidacy.forFreeLease(s);
        return move.reasons().isEmpty() ? move : droppingOverdueSwitchover(s, move);
    }

    /** Patroni waits without a limit for the candidate of a switchover, even if it cannot lead. */
    private static Move droppingOverdueSwitchover(Situation s, Move move) {
        boolean overdue =
                !s.paused()
                        && Candidacy.dueRequest(s).flatMap(FailoverRequest::leader).isPresent()
                        && !s.isWithin(
                                s.memory().election().vacancy().freeSince(), Vacancy.deferral(s));
        return s.cluster()
                .failoverVersion()
                .filter(version -> overdue)
                .map(version -> move.then(new Effect.ClearFailover(version)))
                .orElse(move);
    }
}
