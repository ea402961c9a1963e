package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.election.RecordedState;
import io.matriarch.engine.decide.lease.LeaseState;
import io.matriarch.engine.decide.state.Answers;
import io.matriarch.engine.decide.state.BootstrapMemory.Initializing;
import io.matriarch.engine.decide.state.Order;
import io.matriarch.engine.decide.state.PeerAnswer;
import io.matriarch.engine.decide.state.ServerAnswer;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.decide.state.Suspension;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.ElectionReport;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.ServerState;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.port.Agreement;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * When a primary is suspended instead of stopped, how long it stays so, and what shows that it may
 * resume. {@code dev/docs/election-protocol.md} has the proof.
 */
public final class Suspensions {
    /** The longest wait of an election for a suspended leader, and of that leader for its proof. */
    private static final Duration WAIT = Duration.ofSeconds(5);

    /** Responses of a majority extend the suspension by this much. */
    private static final Duration EXTENSION = Duration.ofSeconds(3);

    /** A WAL sender that waits for a spinlock of a stopped process panics after about 2 minutes. */
    private static final Duration LONGEST = Duration.ofMinutes(1);

    /** The clients of an isolated primary get their error this long after its last renewal. */
    private static final Duration ISOLATED = Duration.ofSeconds(10);

    private static final Duration MIN_GRACE = Duration.ofSeconds(1);

    private Suspensions() {}

    // ---- the beginning

    /** Whether the fencing deadline suspends this primary. Otherwise it is shut down. */
    public static boolean isAllowed(Situation s) {
        return isPossible(s) && (s.suspended() || VirtualIpSuspension.mayGiveUpAddress(s));
    }

    /** Whether only its virtual IP address keeps this primary from being suspended. */
    public static boolean isPreventedByAddress(Situation s) {
        return s.me().hasVirtualIp() && isPossible(s) && !isAllowed(s);
    }

    private static boolean isPossible(Situation s) {
        return s.settings().hasShortLease()
                && s.me().usePgRewind()
                && (s.suspended() || isSettledPrimary(s))
                && !isBeingStopped(s)
                && s.term().filter(term -> isOwnTermOfMatriarch(s, term)).isPresent();
    }

    private static boolean isSettledPrimary(Situation s) {
        return s.local().postmasterAlive()
                && s.local().state() == MemberState.RUNNING
                && s.local().role() == Role.PRIMARY
                && !s.health().isHung()
                && s.lease().state() != LeaseState.INHERITED
                && s.memory().bootstrap().initializing() == Initializing.NO
                && StandbyCluster.allowsWrites(s)
                && Maintenance.allowsFencing(s);
    }

    static Optional<Effect> probeServers(Situation s, Predicate<Member> needed) {
        Set<String> servers =
                others(s).stream()
                        .filter(needed)
                        .map(Member::name)
                        .filter(name -> s.serverAddress(name).isPresent())
                        .collect(Collectors.toSet());
        return servers.isEmpty() ? Optional.empty() : Optional.of(new Effect.ProbeServers(servers));
    }

    /** The daemon has other plans for this server, which a suspension would block. */
    public static boolean isBeingStopped(Situation s) {
        return s.fencing()
                || s.action().isPresent()
                || s.handover().isPresent()
                || s.ordered(Order.Shutdown.class);
    }

    /** The term must have this primary's timeline, because a suspended server cannot report it. */
    private static boolean isOwnTermOfMatriarch(Situation s, Term term) {
        return s.isThisMember(term.leader())
                && term.timelines().electedAt().isEmpty()
                && term.members().values().stream().allMatch(member -> member.id().isPresent());
    }

    /** How long a suspension outlasts the fencing deadline if no other member responds. */
    public static Duration grace(Situation s) {
        Duration lease = s.lease().effectiveTtl();
        return Duration.ofNanos(
                Math.clamp(ISOLATED.minus(lease).toNanos(), MIN_GRACE.toNanos(), lease.toNanos()));
    }

    /** Suspends the primary, and asks the other members at once. */
    public static Move begin(Situation s, String message) {
        Situation next =
                s.withMemory(s.memory().withGrace(s.memory().grace().withSuspension(begun(s))));
        return extend(next, Move.say(next, message));
    }

    private static Suspension begun(Situation s) {
        return new Suspension(
                s.now(),
                !s.local().isSuspended(),
                later(s.now() + EXTENSION.toNanos(), endOfGrace(s)),
                s.lastView()
                        .filter(view -> wasReadUnderLease(s, view))
                        .flatMap(ClusterView::configVersion));
    }

    /** A new daemon, or one that was frozen, has missed the start of the suspension. */
    private static boolean wasReadUnderLease(Situation s, ClusterView view) {
        return !s.local().isSuspended() && view.snapshot().sentAt() - s.lease().writesEndAt() < 0;
    }

    // ---- how long it lasts

    /** The suspension after this situation has been taken into account. */
    public static Optional<Suspension> remember(Situation s) {
        Optional<Suspension> last = s.memory().grace().suspension();
        if (s.fencing() || !s.local().postmasterAlive() && s.action().isEmpty()) {
            return last.map(it -> new Suspension(it.since(), false, it.killAt(), it.config()));
        }
        if (!s.suspended()) {
            return Optional.empty();
        }
        Suspension known = current(s);
        long wanted = later(known.killAt(), endOfGrace(s));
        if (respondsMajority(s)) {
            wanted = later(wanted, s.now() + EXTENSION.toNanos());
        }
        long limit = known.since() + limit(s).toNanos();
        return Optional.of(
                new Suspension(
                        known.since(),
                        !s.local().isSuspended(),
                        wanted - limit < 0 ? wanted : limit,
                        known.config()));
    }

    private static long endOfGrace(Situation s) {
        return s.lease().lease().isPresent()
                ? s.lease().writesEndAt() + grace(s).toNanos()
                : s.now();
    }

    private static long later(long a, long b) {
        return a - b > 0 ? a : b;
    }

    /** The longest suspension. */
    public static Duration limit(Situation s) {
        return s.settings().longTtl().compareTo(LONGEST) < 0 ? s.settings().longTtl() : LONGEST;
    }

    /** These members would show a failover, which the clients of this primary must not miss. */
    private static boolean respondsMajority(Situation s) {
        return isMajority(
                s, it -> response(s, it).isPresent() || serverIs(s, it, ServerState.STANDBY));
    }

    /** Whether this member and those that meet the condition are more than half of all. */
    static boolean isMajority(Situation s, Predicate<Member> condition) {
        Set<Member> others = others(s);
        return 2 * (others.stream().filter(condition).count() + 1) > others.size() + 1;
    }

    /** Keeps the server suspended, and keeps the responses of the other members recent. */
    public static Move extend(Situation s, Move move) {
        long budget = s.lease().lease().isPresent() ? s.lease().writesEndAt() - s.now() : 0;
        Effect suspend =
                new Effect.Suspend(
                        Duration.ofNanos(Math.max(0, current(s).killAt() - s.now())),
                        Duration.ofNanos(Math.max(0, budget)));
        Set<String> daemons = new Answers(s, Candidacy.LEADERLESS).missing(others(s));
        Move asking = move.then(suspend).probing(new Check.Ask(daemons));
        return probeServers(s, other -> needsServerProbe(s, other))
                .map(asking::then)
                .orElse(asking);
    }

    /** With embedded Raft, a daemon that is down or slow can be the reason for the suspension. */
    private static boolean needsServerProbe(Situation s, Member other) {
        long due = s.now() - Candidacy.LEADERLESS.toNanos();
        boolean silent =
                Optional.ofNullable(s.peers().get(other.name()))
                        .filter(
                                it ->
                                        it.status().isEmpty()
                                                && (!it.pending() || it.askedAt() - due < 0))
                        .isPresent();
        boolean asked =
                Optional.ofNullable(s.servers().get(other.name()))
                        .filter(it -> it.state().isEmpty() || it.askedAt() - due >= 0)
                        .isPresent();
        return silent && !asked;
    }

    /** How long an election waits for a suspended leader, and that leader for its proof. */
    public static Duration patience(Situation s) {
        return s.leaderLease().compareTo(WAIT) < 0 ? s.leaderLease() : WAIT;
    }

    /** Whether this member has seen the lease free for longer than that. */
    public static boolean isLeaseOverdue(Situation s) {
        return s.settings().hasShortLease()
                && s.memory().election().vacancy().freeSince().isPresent()
                && !s.wasLeaseFreedWithin(patience(s));
    }

    /** A member that reaches the DCS, and no longer waits for this one. */
    public static Optional<String> memberThatStoppedWaiting(Situation s) {
        return first(
                s,
                other ->
                        response(s, other)
                                .flatMap(PeerStatus::election)
                                .filter(ElectionReport::leaseOverdue)
                                .isPresent());
    }

    // ---- the end

    /** What shows that another member has led since this one, or is about to. */
    public static Optional<String> successor(Situation s) {
        if (s.namesOtherLeader() && (!s.leading() || s.isViewNewerThanLease())) {
            return s.cluster().leader().map(name -> name + " holds the leader lease");
        }
        if (s.view().isPresent()
                && (!s.hasClusterData()
                        || s.isLeaseOfNamesake()
                        || s.cluster().initialize().equals(Optional.of("")))) {
            return Optional.of("another database has taken its place in the DCS");
        }
        if (s.term().filter(term -> isLastTerm(s, term)).isEmpty()) {
            return Optional.of("another member has been the leader since");
        }
        return Failsafe.agreement(s)
                .map(Agreement::leader)
                .or(() -> first(s, other -> mayHaveLed(s, other)))
                .map(name -> name + " may have accepted writes since");
    }

    private static boolean mayHaveLed(Situation s, Member other) {
        int highest = s.term().orElseThrow().timelines().highest();
        return serverIs(s, other, ServerState.PRIMARY)
                || response(s, other)
                        .filter(it -> it.mayWrite() || it.timeline() > highest)
                        .isPresent();
    }

    private static boolean isLastTerm(Situation s, Term term) {
        RecordedState recorded = s.recorded();
        return recorded.lastLeader().filter(s::isThisMember).isPresent()
                && recorded.branch().filter(term.timelines().current()::includes).isPresent()
                && (!SynchronousRules.isOn(s)
                        || recorded.syncSets().stream()
                                .flatMap(set -> set.leader().stream())
                                .allMatch(s.me().name()::equals));
    }

    /**
     * Whether no other member can have been promoted. Call it while this member holds the lease,
     * knows no {@link #successor}, and has no view that is older than the lease.
     */
    public static Check nobodyWasPromoted(Situation s) {
        if (s.hasOwnTerm()) {
            return new Check.Yes(); // The lease was renewed before its deadline.
        }
        long since = later(s.memory().leader().tenure().orElseThrow().since(), current(s).since());
        Set<String> unasked = new TreeSet<>();
        Set<Member> unproven = new LinkedHashSet<>();
        boolean pending = false;
        for (Member other : others(s)) {
            PeerAnswer answer = s.peers().get(other.name());
            if (answer == null || answer.askedAt() - since < 0) {
                unasked.add(other.name());
            } else if (answer.pending()) {
                pending = true;
            } else if (answer.status().filter(it -> hasRecordedData(s, other, it)).isEmpty()) {
                unproven.add(other);
            }
        }
        if (pending || !unasked.isEmpty()) {
            return new Check.Ask(unasked);
        }
        return unproven.isEmpty() || isSyncKeyProof(s)
                ? new Check.Yes()
                : new Check.Ask(new Answers(s, Answers.FRESH).missing(unproven));
    }

    /** New data under the same name knows nothing of an earlier promotion. */
    private static boolean hasRecordedData(Situation s, Member other, PeerStatus status) {
        return status.election()
                .filter(ElectionReport::hasData)
                .filter(
                        it ->
                                !s.term()
                                        .orElseThrow()
                                        .isReplaced(other.name(), Optional.of(it.id())))
                .isPresent();
    }

    /** In synchronous mode, each winner writes its name to {@code /sync} before its promotion. */
    private static boolean isSyncKeyProof(Situation s) {
        return s.view().isPresent()
                && SynchronousRules.isOn(s)
                && current(s).config().isPresent()
                && s.cluster().configVersion().equals(current(s).config())
                && s.cluster().sync().leader().equals(Optional.of(s.me().name()))
                && !s.recorded().isDcsBehind();
    }

    // ---- the other members

    /** Whether every other member has just responded. */
    public static boolean doAllRespond(Situation s) {
        return others(s).stream().allMatch(other -> response(s, other).isPresent());
    }

    private static Set<Member> others(Situation s) {
        Set<String> names = new TreeSet<>(s.failsafeMembers().keySet());
        s.term().ifPresent(term -> names.addAll(term.members().keySet()));
        s.lastView().ifPresent(view -> names.addAll(view.members().keySet()));
        names.remove(s.me().name());
        return names.stream()
                .map(s::member)
                .filter(member -> member.apiUrl().isPresent())
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** The daemon's last response, if it was requested during the suspension. */
    private static Optional<PeerStatus> response(Situation s, Member other) {
        return Optional.ofNullable(s.peers().get(other.name()))
                .filter(answer -> answer.askedAt() - current(s).since() >= 0)
                .flatMap(PeerAnswer::status);
    }

    private static boolean serverIs(Situation s, Member other, ServerState state) {
        return new Answers(s, Answers.FRESH)
                .freshOfServer(other.name())
                .filter(answer -> answer.askedAt() - current(s).since() >= 0)
                .flatMap(ServerAnswer::state)
                .equals(Optional.of(state));
    }

    private static Optional<String> first(Situation s, Predicate<Member> condition) {
        return others(s).stream().filter(condition).map(Member::name).findFirst();
    }

    /** The suspension of a primary that is suspended, or about to be. */
    public static Suspension current(Situation s) {
        return s.memory().grace().suspension().orElseGet(() -> begun(s));
    }
}
