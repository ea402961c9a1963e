package io.matriarch.engine.decide;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.port.ActionProgress;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.MemberOptions;
import io.matriarch.engine.port.PostgresAction;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Everything a decision rests on, as seen by one member at one moment. A bug that cannot be
 * replayed from this record shows that something is missing here.
 *
 * @param me the local configuration
 * @param settings the dynamic configuration
 * @param now monotonic nanoseconds
 * @param wall for scheduled requests only
 * @param view the cluster; empty while the store does not answer
 * @param lastView the last view of all
 * @param oldView the last view that had a leader: the former leader's key often vanishes with the
 *     lease
 * @param silentSince monotonic nanoseconds of the first question that the store has not answered
 * @param lease own lease
 * @param local the local PostgreSQL
 * @param localAt when the look at it began, monotonic nanoseconds
 * @param action the action in flight
 * @param fencing the server is being fenced
 * @param peers answers by member
 * @param order what the operator asked of this member
 * @param memory from the decision before
 */
public record Situation(
        MemberOptions me,
        Settings settings,
        long now,
        Instant wall,
        Optional<ClusterView> view,
        Optional<ClusterView> lastView,
        Optional<ClusterView> oldView,
        OptionalLong silentSince,
        LeaseBelief lease,
        LocalState local,
        long localAt,
        Optional<RunningAction> action,
        boolean fencing,
        Map<String, PeerAnswer> peers,
        Optional<Order> order,
        Memory memory) {
    public Situation {
        peers = Map.copyOf(peers);
    }

    /**
     * Maintenance mode holds. For a primary only when its record says so: else nobody would know
     * that it may outlive its lease.
     */
    public boolean paused() {
        return settings.pause() && (!mayTakeWrites() || isPauseKnown());
    }

    /** Without a record in the store, or without a store, the settings are all there is. */
    private boolean isPauseKnown() {
        return lastView.map(last -> last.members().get(me.name()))
                .filter(record -> !record.isBlank())
                .map(Member::pause)
                .orElse(true);
    }

    /** The view; only rules below the store rules may ask. */
    ClusterView cluster() {
        return view.orElseThrow();
    }

    /** An operator has named that member to lead, whatever became of the last leader. */
    boolean isForced(String member) {
        return cluster().failover().filter(request -> request.forces(member)).isPresent();
    }

    boolean unlocked() {
        return cluster().isUnlocked();
    }

    /** A standby cluster: whoever leads takes no writes. */
    boolean followsOtherSite() {
        return settings.otherSite().isPresent();
    }

    /** It followed another one until shortly ago, and may lack what was written there. */
    public boolean leavesOtherSite() {
        return !followsOtherSite() && memory.followed().filter(site -> !site.fetched()).isPresent();
    }

    /** A member on an older timeline does not lead. The other site's is followed in any case. */
    boolean checksTimelines() {
        return settings.checkTimeline() && !followsOtherSite();
    }

    boolean unlockedOrUnseen() {
        return view.map(ClusterView::isUnlocked).orElse(true);
    }

    /** What could not be done a moment ago may be tried again. */
    boolean due() {
        return memory.notBefore().isEmpty() || now - memory.notBefore().getAsLong() >= 0;
    }

    /** The record names me. */
    boolean named() {
        return view.filter(v -> v.isLeader(me.name())).isPresent();
    }

    /** The last word of the store was that the lease is mine, and there is time to act on it. */
    boolean leading() {
        return lease.proven(now);
    }

    /** Of the lease that this member has proven; only asked for while it leads. */
    long epoch() {
        return lease.lease().orElseThrow().epoch();
    }

    /**
     * Nobody else can have led since PostgreSQL took writes here, as an epoch is never used again.
     * Else somebody may have rows that it lacks.
     */
    boolean leadingStill() {
        return leading() && memory.ledEpoch().equals(OptionalLong.of(epoch()));
    }

    boolean primary() {
        return local.takesWrites();
    }

    /** Out of recovery, on the way there, or perhaps so: what must not outlive the lease. */
    public boolean mayTakeWrites() {
        return opening()
                || hasAbandonedPromotion()
                || (!shutDownCleanly()
                        && (local.takesWrites()
                                || (local.postmasterAlive() && !local.standbyConfigured())));
    }

    /** The leader of a standby cluster, which takes no writes whatever becomes of its lease. */
    public boolean isHarmless() {
        return followsOtherSite() && !mayTakeWrites();
    }

    /** There are members that could lead in place of this one, or were until shortly ago. */
    boolean othersMayLead() {
        return Stream.of(lastView, oldView)
                .flatMap(Optional::stream)
                .flatMap(view -> view.members().values().stream())
                .anyMatch(m -> !m.name().equals(me.name()) && !m.tags().nofailover());
    }

    /** An action is under way that ends in a server that takes writes. */
    boolean opening() {
        return promoting() || startingAsPrimary();
    }

    /** A start is under way that ends in a server that takes writes. */
    private boolean startingAsPrimary() {
        return action.map(RunningAction::action)
                .filter(
                        a ->
                                a instanceof PostgresAction.StartPrimary
                                        || (a instanceof PostgresAction.Restart
                                                && !local.standbyConfigured()))
                .isPresent();
    }

    /** pg_control says that the server shut down: what still lives of it only archives. */
    private boolean shutDownCleanly() {
        return action.flatMap(RunningAction::progress)
                .filter(p -> p instanceof ActionProgress.ShutDownCleanly)
                .isPresent();
    }

    boolean promoting() {
        return action.filter(a -> a.action() instanceof PostgresAction.Promote).isPresent();
    }

    /** PostgreSQL was told to end its recovery, and no action of this daemon waits for that. */
    boolean hasAbandonedPromotion() {
        return local.role() == Role.PROMOTED
                && local.postmasterAlive()
                && !primary()
                && !promoting();
    }

    boolean running() {
        return local.postmasterAlive() && local.status().isPresent();
    }

    Lsn myPosition() {
        return local.status().map(status -> status.lastPosition()).orElse(Lsn.ZERO);
    }

    Lsn myReplayed() {
        return local.status().map(status -> status.replayed()).orElse(Lsn.ZERO);
    }

    int myTimeline() {
        return local.status().map(status -> status.timeline()).orElse(0);
    }

    /**
     * The latest that is known of a member. Its record may be gone, or blank beside a lease that it
     * has asked for; the failsafe key still tells where it answers.
     */
    public Member member(String name) {
        return Stream.of(view, oldView)
                .flatMap(Optional::stream)
                .map(seen -> seen.members().get(name))
                .filter(record -> record != null && !record.isBlank())
                .findFirst()
                .orElseGet(
                        () ->
                                Member.answeringAt(
                                        name,
                                        Optional.ofNullable(Failsafe.members(this).get(name))));
    }

    /** Its lease has ended, or its record while it could have written that. */
    public boolean seemsGone(String name) {
        boolean listed = view.filter(seen -> seen.members().containsKey(name)).isPresent();
        return oldView.filter(seen -> seen.isLeader(name)).isPresent()
                || !listed && !memory.vacancy().isStoreJustBack(this);
    }

    Optional<Member> leaderMember() {
        return view.flatMap(ClusterView::leaderMember);
    }

    boolean ordered(Class<? extends Order> kind) {
        return order.filter(kind::isInstance).isPresent();
    }

    Duration startTimeout() {
        return settings.primaryStartTimeout().isZero()
                ? Duration.ofSeconds(300)
                : settings.primaryStartTimeout();
    }

    /** The same after everybody was asked anew. */
    public Situation asked(Map<String, PeerAnswer> answers, LocalState seen) {
        return with(seen, answers, memory);
    }

    Situation withMemory(Memory next) {
        return with(local, peers, next);
    }

    private Situation with(LocalState seen, Map<String, PeerAnswer> answers, Memory next) {
        return new Situation(
                me,
                settings,
                now,
                wall,
                view,
                lastView,
                oldView,
                silentSince,
                lease,
                seen,
                localAt,
                action,
                fencing,
                answers,
                order,
                next);
    }
}
