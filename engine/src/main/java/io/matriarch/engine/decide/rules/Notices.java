package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.state.BootstrapMemory;
import io.matriarch.engine.decide.state.BootstrapMemory.Initializing;
import io.matriarch.engine.decide.state.ElectionMemory;
import io.matriarch.engine.decide.state.GraceMemory;
import io.matriarch.engine.decide.state.LeaderMemory;
import io.matriarch.engine.decide.state.LeaderMemory.Reached;
import io.matriarch.engine.decide.state.LeaderMemory.Tenure;
import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.decide.state.Memory.Followed;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.decide.state.Synchrony;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.port.ControlData;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.Upstream;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/** What is remembered from looking alone, before any rule is asked. */
final class Notices {
    private Notices() {}

    static Memory look(Situation seen) {
        Situation s = seen.withMemory(seen.memory().withTerms(it -> Terms.update(seen)));
        BootstrapMemory bootstrap = bootstrap(s);
        boolean wasPrimary = wasPrimary(s);
        return s.memory()
                .withBootstrap(it -> bootstrap)
                .withActions(
                        it ->
                                s.running() && !s.unlockedOrUnseen()
                                        ? it.withLedOrFollowed(true)
                                        : it)
                .withLeader(it -> leader(s, bootstrap.initializing()))
                .withElection(
                        it ->
                                new ElectionMemory(
                                        wasPrimary,
                                        pausedLeaders(s),
                                        it.vacancy().update(s, wasPrimary),
                                        it.leaseWatch().update(s),
                                        it.arrivals().look(s)))
                .withSynchrony(synchrony(s, seen.term()))
                .withFollowed(followed(s))
                .withGrace(grace(s));
    }

    private static GraceMemory grace(Situation s) {
        GraceMemory last = s.memory().grace();
        return new GraceMemory(
                s.since(last.upstreamStalledSince(), CascadeFallback.isStalled(s)),
                s.since(last.noSystemIdSince(), DataRules.lacksSystemId(s)));
    }

    private static LeaderMemory leader(Situation s, Initializing initializing) {
        LeaderMemory last = s.memory().leader();
        return new LeaderMemory(
                tenure(s),
                s.leading() && s.primary() ? OptionalLong.of(s.epoch()) : last.ledEpoch(),
                last.handover(),
                last.streamAwaitedSince(),
                s.since(last.unprovenSince(), isUnproven(s, initializing)),
                useless(s, initializing),
                confirmed(s),
                s.running() ? primary(s).map(PostgresStatus::position) : last.lastWritten());
    }

    private static Optional<Tenure> tenure(Situation s) {
        if (!s.leading()) {
            return Optional.empty();
        }
        return s.memory()
                .leader()
                .tenure()
                .filter(tenure -> tenure.epoch() == s.epoch())
                .or(() -> Optional.of(new Tenure(s.epoch(), s.now())));
    }

    /** Whether the term has just recorded new data under a name that it knew. */
    private static boolean hasReplacedMember(Situation s, Optional<Term> before) {
        return before.isPresent()
                && s.term().isPresent()
                && !before.equals(s.term())
                && s.term().get().members().entrySet().stream()
                        .anyMatch(it -> before.get().isReplaced(it.getKey(), it.getValue().id()));
    }

    private static Synchrony synchrony(Situation s, Optional<Term> termBefore) {
        Synchrony synchrony = s.memory().synchrony();
        if (hasReplacedMember(s, termBefore)) {
            synchrony = synchrony.withoutMark(s.now());
        }
        if (synchrony.before().isPresent() && !s.local().standbyConfigured()) {
            // PostgreSQL removes that mark before it opens for writes, and we put it back.
            synchrony = synchrony.opened();
        }
        if (s.order().isEmpty() && synchrony.leavingSince().isPresent()) {
            synchrony = synchrony.leaving(OptionalLong.empty());
        }
        return SynchronousRules.isOn(s) && primary(s).isPresent()
                ? synchrony.look(primary(s).get(), s.localAt())
                : synchrony;
    }

    /**
     * What the other site has more may be missed here until a member takes writes. The record of a
     * leader that died, or that cannot write it anew, may still say that it does; so may this
     * member's own, out of a backup of the store.
     */
    private static Optional<Followed> followed(Situation s) {
        if (s.followsOtherSite()) {
            return Upstream.followedBy(s.settings())
                    .map(site -> new Followed(site, s.leaderMember()));
        }
        Optional<Member> before = s.memory().followed().flatMap(Followed::leader);
        boolean written =
                s.primary()
                        || s.leaderMember()
                                .filter(m -> !before.equals(Optional.of(m)) && writes(s, m))
                                .isPresent();
        if (written) {
            return Optional.empty();
        }
        return s.memory()
                .followed()
                .map(site -> site.withFetched(site.fetched() && s.leading()))
                .or(() -> followedUnseen(s));
    }

    /** The status tells one that may lead next of a move that it has slept through. */
    private static Optional<Followed> followedUnseen(Situation s) {
        return s.view()
                .filter(view -> s.running() && (view.isUnlocked() || s.named()))
                .flatMap(view -> view.status().followedSite())
                .map(url -> new Followed(Upstream.otherSite(url), Optional.empty()));
    }

    private static boolean writes(Situation s, Member leader) {
        return isPrimary(leader)
                && !s.named()
                && s.running()
                && s.myTimeline() > 0
                && (leader.timeline() > s.myTimeline()
                        || s.me().tags().nostream()
                        || !LockedRules.receivesNothing(s));
    }

    private static boolean isUnproven(Situation s, Initializing initializing) {
        return s.mayTakeWrites()
                && !s.paused()
                && s.lease().lease().isEmpty()
                && initializing == Initializing.NO;
    }

    /** A directory that is not set up as a standby is a primary's, also for the next daemon. */
    private static boolean wasPrimary(Situation s) {
        boolean anotherLeads =
                s.view()
                        .flatMap(ClusterView::leader)
                        .filter(name -> !name.equals(s.me().name()))
                        .isPresent();
        boolean looksSo =
                s.local().dataDirectory() == LocalState.DataDirectory.PRESENT
                        && !s.local().standbyConfigured();
        return !anotherLeads && !isSurpassed(s) && (s.memory().election().wasPrimary() || looksSo);
    }

    /** Others have led since, on later timelines. */
    private static boolean isSurpassed(Situation s) {
        int mine = timeline(s);
        return mine > 0 && s.view().filter(view -> view.timeline() > mine).isPresent();
    }

    /** Also of a stopped server; 0 if unknown. */
    private static int timeline(Situation s) {
        return s.local().control().map(ControlData::timeline).orElseGet(s::myTimeline);
    }

    /** A bootstrap is over when the DCS has the cluster; it failed if its server died before. */
    private static BootstrapMemory bootstrap(Situation s) {
        BootstrapMemory memory =
                s.memory().bootstrap().withStandingClaim(BootstrapRules.standingClaim(s));
        if (memory.initializing() != Initializing.READY) {
            return memory;
        }
        boolean known =
                s.leading()
                        && s.view().flatMap(ClusterView::systemId).isPresent()
                        && s.view().flatMap(ClusterView::systemId).equals(s.local().systemId());
        if (known) {
            return memory.withInitializing(Initializing.NO);
        }
        boolean dead = !s.local().postmasterAlive() && s.action().isEmpty() && !s.fencing();
        return dead ? memory.withInitializing(Initializing.FAILED) : memory;
    }

    private static Optional<PostgresStatus> primary(Situation s) {
        return s.local().status().filter(status -> !status.inRecovery());
    }

    /** A standby that has everything need not say more. */
    private static Optional<Reached> confirmed(Situation s) {
        Optional<Reached> last = s.memory().leader().confirmed();
        if (primary(s).isEmpty()) {
            return s.running() ? Optional.empty() : last;
        }
        Optional<Lsn> said = primary(s).get().confirmed();
        boolean sign =
                said.filter(
                                lsn ->
                                        !primary(s).get().position().after(lsn)
                                                || last.filter(l -> !lsn.after(l.position()))
                                                        .isEmpty())
                        .isPresent();
        return sign ? Optional.of(new Reached(said.get(), s.localAt())) : last;
    }

    /** Holding the lease without accepting writes. A server that hangs is left to the probes. */
    private static OptionalLong useless(Situation s, Initializing initializing) {
        boolean serves = s.primary() || s.followsOtherSite() && s.running();
        // One that runs and refuses the daemon alone may serve everybody else.
        boolean mute =
                s.local().postmasterAlive()
                        && s.local().status().isEmpty()
                        && s.local().state() == MemberState.RUNNING
                        && s.action().isEmpty();
        return s.since(
                s.memory().leader().uselessSince(),
                s.leading() && !s.paused() && !serves && !mute && initializing == Initializing.NO);
    }

    /**
     * Its own record says when a member has heard of the end of maintenance mode, or follows. Until
     * then it may take writes without a lease, whatever others know.
     */
    private static Set<String> pausedLeaders(Situation s) {
        if (s.view().isEmpty()) {
            return s.memory().election().pausedLeaders();
        }
        Set<String> names = new TreeSet<>(s.memory().election().pausedLeaders());
        if (s.paused()) {
            // Whoever was last seen to lead may have lost its lease in that mode.
            s.view()
                    .filter(view -> view.leader().isPresent())
                    .or(s::oldView)
                    .flatMap(view -> writingLeader(s, view))
                    .ifPresent(names::add);
            unseenLeader(s).ifPresent(names::add);
        }
        // Its record tells also a daemon that slept through that mode.
        s.leaderMember()
                .filter(Member::pause)
                .flatMap(m -> writingLeader(s, s.cluster()))
                .ifPresent(names::add);
        names.removeIf(name -> s.isThisMember(name) || follows(s, name));
        // Whoever takes writes under the lease does so by the word of an operator, or after they
        // had answered. A lease alone may come of a late request, and go again.
        return s.leaderMember().filter(m -> hasHeard(s, m) && isPrimary(m)).isPresent()
                ? Set.of()
                : names;
    }

    /** A standby leader takes no writes, so nobody has to wait for it after that mode. */
    private static Optional<String> writingLeader(Situation s, ClusterView view) {
        boolean harmless =
                s.followsOtherSite()
                        && view.leaderMember()
                                .flatMap(Member::role)
                                .equals(Optional.of(Role.STANDBY_LEADER));
        return view.leader().filter(name -> !harmless);
    }

    /**
     * Who began a later timeline than that of this member, which may have slept meanwhile; or one
     * of the same number as this member began.
     */
    private static Optional<String> unseenLeader(Situation s) {
        boolean twin = s.memory().election().wasPrimary() && timeline(s) == s.cluster().timeline();
        return s.cluster()
                .history()
                .filter(lines -> !lines.isEmpty() && (twin || isSurpassed(s)))
                .flatMap(lines -> lines.get(lines.size() - 1).newLeader());
    }

    /**
     * Its record shows that it knows the end of maintenance mode. One of an earlier timeline may be
     * from before that mode, out of a backup of the store.
     */
    private static boolean hasHeard(Situation s, Member member) {
        boolean outdated = member.timeline() > 0 && member.timeline() < s.myTimeline();
        return member.apiUrl().isPresent() && !s.paused() && !member.pause() && !outdated;
    }

    /** One that has heard and is a primary still is about to take its lease back. */
    private static boolean follows(Situation s, String name) {
        return Optional.ofNullable(s.cluster().members().get(name))
                .filter(m -> hasHeard(s, m) && !isPrimary(m) && !s.isNamesake(m))
                .isPresent();
    }

    static boolean isPrimary(Member member) {
        return member.role().filter(r -> r == Role.PRIMARY).isPresent();
    }
}
