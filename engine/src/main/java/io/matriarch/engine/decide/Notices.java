package io.matriarch.engine.decide;

import io.matriarch.engine.decide.Memory.Followed;
import io.matriarch.engine.decide.Memory.Initializing;
import io.matriarch.engine.decide.Memory.Reached;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.Role;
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

    static Memory look(Situation s) {
        Memory memory = s.memory();
        if (memory.initializing() == Initializing.READY) {
            memory = bootstrapped(s, memory);
        }
        memory = memory.withStandingClaim(BootstrapRules.standingClaim(s));
        memory =
                memory.withUnprovenSince(
                        since(memory.unprovenSince(), isUnproven(s, memory), s.now()));
        if (s.leading() && s.primary()) {
            memory = memory.withLedEpoch(s.epoch());
        }
        if (s.running() && !s.unlockedOrUnseen()) {
            memory = memory.withLedOrFollowed(true);
        }
        memory = memory.withConfirmed(confirmed(s)).withFlushed(flushed(s));
        memory = memory.withWasPrimary(wasPrimary(s));
        if (memory.synchrony().before().isPresent() && !s.local().standbyConfigured()) {
            // PostgreSQL removes that mark before it opens for writes, and we put it back.
            memory = memory.withSynchrony(memory.synchrony().opened());
        }
        if (s.order().isEmpty() && memory.synchrony().leavingSince().isPresent()) {
            memory = memory.withSynchrony(memory.synchrony().leaving(OptionalLong.empty()));
        }
        if (SynchronousRules.isOn(s) && primary(s).isPresent()) {
            memory = memory.withSynchrony(memory.synchrony().look(primary(s).get(), s.localAt()));
        }
        return memory.withUselessSince(useless(s, memory))
                .withVacancy(memory.vacancy().look(s, memory.wasPrimary()))
                .withPausedLeaders(pausedLeaders(s))
                .withFollowed(followed(s))
                .withStreamedFrom(streamedFrom(s))
                .withArrivals(memory.arrivals().look(s));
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

    private static Optional<String> streamedFrom(Situation s) {
        if (s.mayTakeWrites()) {
            return Optional.empty();
        }
        return s.leaderMember()
                .filter(
                        leader ->
                                isPrimary(leader)
                                        && leader.timeline() == s.myTimeline()
                                        && !LockedRules.receivesNothing(s))
                .map(Member::name)
                .or(s.memory()::streamedFrom);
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

    static OptionalLong since(OptionalLong last, boolean holds, long now) {
        return holds ? OptionalLong.of(last.orElse(now)) : OptionalLong.empty();
    }

    private static boolean isUnproven(Situation s, Memory memory) {
        return s.mayTakeWrites()
                && !s.paused()
                && s.lease().lease().isEmpty()
                && memory.initializing() == Initializing.NO;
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
        return !anotherLeads && !isSurpassed(s) && (s.memory().wasPrimary() || looksSo);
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

    /** An own bootstrap is over when the store knows it; it failed if its server died before. */
    private static Memory bootstrapped(Situation s, Memory memory) {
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
        Optional<Reached> last = s.memory().confirmed();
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

    /** WAL that nobody waits for need not be on the disk. */
    private static Optional<Reached> flushed(Situation s) {
        if (primary(s).isEmpty()) {
            return s.running() ? Optional.empty() : s.memory().flushed();
        }
        return primary(s)
                .flatMap(
                        status -> {
                            Optional<Reached> last =
                                    s.memory()
                                            .flushed()
                                            .filter(l -> l.position().equals(status.position()));
                            return last.isPresent() && status.flushAwaited()
                                    ? last
                                    : Optional.of(new Reached(status.position(), s.localAt()));
                        });
    }

    /** Holding the lease without taking writes, or without getting them to the disk. */
    private static OptionalLong useless(Situation s, Memory memory) {
        boolean serves = s.followsOtherSite() && s.running();
        if (!s.leading() || s.paused() || serves || memory.initializing() != Initializing.NO) {
            return OptionalLong.empty();
        }
        if (!s.primary()) {
            // One that runs and refuses the daemon alone may serve everybody else.
            boolean mute =
                    s.local().postmasterAlive()
                            && s.local().status().isEmpty()
                            && s.local().state() == MemberState.RUNNING
                            && s.action().isEmpty();
            return since(memory.uselessSince(), !mute, s.now());
        }
        boolean awaited = primary(s).filter(PostgresStatus::flushAwaited).isPresent();
        return awaited
                ? OptionalLong.of(memory.flushed().map(Reached::at).orElse(s.now()))
                : OptionalLong.empty();
    }

    /**
     * Its own record says when a member has heard of the end of maintenance mode, or follows. Until
     * then it may take writes without a lease, whatever others know.
     */
    private static Set<String> pausedLeaders(Situation s) {
        if (s.view().isEmpty()) {
            return s.memory().pausedLeaders();
        }
        Set<String> names = new TreeSet<>(s.memory().pausedLeaders());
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
        names.removeIf(name -> s.me().name().equals(name) || follows(s, name));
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
        boolean twin = s.memory().wasPrimary() && timeline(s) == s.cluster().timeline();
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
                .filter(m -> hasHeard(s, m) && !isPrimary(m))
                .isPresent();
    }

    static boolean isPrimary(Member member) {
        return member.role().filter(r -> r == Role.PRIMARY).isPresent();
    }
}
