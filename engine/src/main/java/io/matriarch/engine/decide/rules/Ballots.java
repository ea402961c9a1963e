package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.election.Ballot;
import io.matriarch.engine.decide.election.Contender;
import io.matriarch.engine.decide.election.Contender.Source;
import io.matriarch.engine.decide.election.CurrentBranch;
import io.matriarch.engine.decide.election.RecordedState;
import io.matriarch.engine.decide.election.Standing;
import io.matriarch.engine.decide.state.Answers;
import io.matriarch.engine.decide.state.PeerAnswer;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.decide.state.Vacancy;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.ElectionReport;
import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.model.Placement;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.model.WalPosition;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Translates a situation into the input of an election. */
public final class Ballots {
    private Ballots() {}

    /** The other members that this one knows and has an address for. */
    public static Set<Member> electorate(Situation s) {
        Set<String> names = new TreeSet<>();
        namesInDcs(s).forEach(names::addAll);
        // After a clean handover, members that left long ago must not delay the promotion.
        s.term()
                .filter(term -> !s.hasReleased(term.leader()))
                .ifPresent(term -> names.addAll(term.members().keySet()));
        names.remove(s.me().name());
        return names.stream()
                .map(s::member)
                .filter(member -> member.apiUrl().isPresent())
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private static Stream<Set<String>> namesInDcs(Situation s) {
        return Stream.of(
                s.cluster().members().keySet(),
                s.oldView().map(old -> old.members().keySet()).orElse(Set.of()),
                s.failsafeMembers().keySet());
    }

    /**
     * An address that only the term knows may belong to another member by now. A standby cluster
     * may have got its term from the primary cluster, with a snapshot.
     */
    private static boolean isTrusted(Situation s, String name, PeerStatus status) {
        Optional<String> id = status.election().map(ElectionReport::id);
        return namesInDcs(s).anyMatch(names -> names.contains(name))
                || StandbyCluster.allowsWrites(s)
                        && id.isPresent()
                        && id.equals(s.term().flatMap(term -> term.idOf(name)));
    }

    /** The member's recent response, if it counts in an election. */
    static Optional<PeerStatus> response(Situation s, String name) {
        return new Answers(s, Answers.FRESH)
                .fresh(Member.named(name))
                .flatMap(PeerAnswer::status)
                .filter(status -> isTrusted(s, name, status));
    }

    static Ballot of(Situation s, Optional<FailoverRequest> request) {
        Vacancy vacancy = s.memory().election().vacancy();
        return new Ballot(
                me(s),
                electorate(s).stream().flatMap(m -> other(s, m, request).stream()).toList(),
                s.recorded(),
                policy(s),
                request,
                vacancy.deferralOver(s),
                vacancy.catchUpOver(s),
                SlotRules.missingCounts(s),
                DefectRules.severities(s),
                FinalPositions.forBallot(s));
    }

    /**
     * The ballot that another member would have once this one has stopped leading. This member
     * counts in it only as a standby that is running now.
     *
     * @param status the candidate's recent response
     * @param getsAllWal the candidate will have all WAL of this member, which includes the final
     *     position of an earlier handover
     */
    static Ballot ofCandidate(Situation s, String name, PeerStatus status, boolean getsAllWal) {
        Optional<FailoverRequest> request = s.cluster().failover().filter(r -> r.forces(name));
        List<Contender> others = new ArrayList<>(of(s, request).others());
        others.removeIf(other -> other.name().equals(name));
        others.replaceAll(other -> withFlushedWal(s, other));
        if (s.running() && !s.mayTakeWrites()) {
            others.add(me(s));
        }
        RecordedState recorded =
                SynchronousRules.takesBack(s)
                        .filter(before -> s.leading())
                        .map(s.recorded()::afterWriting)
                        .orElseGet(s::recorded);
        return new Ballot(
                withFlushedWal(s, responding(s, name, status, true)),
                others,
                recorded,
                policy(s),
                request,
                Set.of(),
                Set.of(),
                Map.of(),
                Map.of(),
                FinalPositions.forBallot(s).filter(any -> !getsAllWal));
    }

    /**
     * On a running primary, the floor can be newer than a response. The flush positions in {@code
     * pg_stat_replication} are not, because the floor is measured there.
     */
    private static Contender withFlushedWal(Situation s, Contender member) {
        return member.wal()
                .filter(wal -> s.primary() && member.timeline() == s.myTimeline())
                .map(
                        wal ->
                                new WalPosition(
                                        wal.branch(),
                                        wal.end().max(Floors.flushedBy(s, member.name()))))
                .map(member::withWal)
                .orElse(member);
    }

    private static Ballot.Policy policy(Situation s) {
        return new Ballot.Policy(
                SynchronousRules.isOn(s)
                        || s.recorded().hasLostSyncSet() && StandbyCluster.allowsWrites(s),
                !StandbyCluster.allowsWrites(s),
                s.checksTimelines(),
                restoredFrom(s),
                s.settings().maximumLagOnFailover(),
                s.cluster().status().optime(),
                // A repeated election must not undo a switchover, whose request is cleared by then.
                s.leading() ? s.me().placement().site() : s.cluster().status().currentSite());
    }

    private static int restoredFrom(Situation s) {
        return s.cluster().history().orElse(List.of()).stream()
                .filter(line -> line.isRestore() && StandbyCluster.allowsWrites(s))
                .mapToInt(HistoryLine::timeline)
                .max()
                .orElse(0);
    }

    /** This member's WAL, measured against the current branch. */
    public static Standing ownStanding(Situation s) {
        return currentBranch(s).standingOf(me(s));
    }

    /** Another member's WAL, measured against the current branch. */
    static Standing standing(Situation s, PeerStatus status) {
        return currentBranch(s).standingOf(responding(s, "", status, true));
    }

    private static CurrentBranch currentBranch(Situation s) {
        Ballot ballot = of(s, Optional.empty());
        List<Contender> all = new ArrayList<>(ballot.others());
        all.add(ballot.me());
        return CurrentBranch.of(ballot.recorded(), all);
    }

    private static Contender me(Situation s) {
        return new Contender(
                s.me().name(),
                Optional.of(s.memory().terms().memberId()),
                Source.EXACT,
                s.myWal(),
                s.myReplayed(),
                false,
                true,
                s.me().tags().failoverPriority(),
                s.me().placement());
    }

    private static Optional<Contender> other(
            Situation s, Member member, Optional<FailoverRequest> request) {
        boolean allowed =
                !Failsafe.isUnnamed(s, member.name())
                        || request.filter(r -> r.forces(member.name())).isPresent();
        if (RespondingPrimaries.blocks(s, member.name())) {
            return Optional.of(primary(member));
        }
        return response(s, member.name())
                .map(status -> responding(s, member.name(), status, allowed))
                .or(() -> byMemberKey(s, member.name(), allowed));
    }

    /** Of a member that runs a primary, nothing else matters. */
    private static Contender primary(Member member) {
        return new Contender(
                member.name(),
                Optional.empty(),
                Source.MEMBER_KEY,
                Optional.empty(),
                Lsn.ZERO,
                true,
                false,
                0,
                Placement.NONE);
    }

    private static Contender responding(
            Situation s, String name, PeerStatus status, boolean allowed) {
        Optional<ElectionReport> report = status.election();
        boolean willing = allowed && status.impediment().isEmpty();
        int priority = status.tags().failoverPriority();
        // As in Patroni, the priority of the member that has just stopped leading delays nobody.
        // No priority takes the lease from its holder, who may have won it in a switchover.
        boolean formerLeader = s.oldView().filter(view -> view.isLeader(name)).isPresent();
        return new Contender(
                name,
                report.map(ElectionReport::id),
                report.isPresent() ? Source.EXACT : Source.PATRONI_FIELDS,
                status.wal().filter(any -> !isOtherCluster(s, status)),
                status.replayed(),
                status.runningAsPrimary(),
                willing,
                formerLeader || s.leading()
                        ? Math.min(priority, s.me().tags().failoverPriority())
                        : priority,
                placement(s, name));
    }

    /** A member without a member key may not reach the DCS, so its site delays no other member. */
    private static Placement placement(Situation s, String name) {
        return Optional.ofNullable(s.cluster().members().get(name))
                .map(Member::placement)
                .orElse(Placement.NONE);
    }

    /** A response can arrive while the DCS is unreachable, so this needs no current view. */
    static boolean isOtherCluster(Situation s, PeerStatus status) {
        Optional<String> inDcs = s.view().or(s::lastView).flatMap(ClusterView::systemId);
        Optional<String> own = s.local().systemId().or(() -> inDcs);
        return status.sender()
                .systemId()
                .or(() -> status.election().flatMap(ElectionReport::term).map(Term::systemId))
                .filter(id -> !own.equals(Optional.of(id)))
                .isPresent();
    }

    /** A replica that does not respond may still be running, as long as its key exists. */
    private static Optional<Contender> byMemberKey(Situation s, String name, boolean allowed) {
        return Optional.ofNullable(s.cluster().members().get(name))
                .filter(key -> key.isRunning() && key.role().equals(Optional.of(Role.REPLICA)))
                .filter(key -> key.position().isPresent())
                .map(
                        key ->
                                new Contender(
                                        name,
                                        key.id(),
                                        Source.MEMBER_KEY,
                                        Optional.of(
                                                WalPosition.withoutHistory(
                                                        key.timeline(), key.position().get())),
                                        key.replayed().orElse(key.position().get()),
                                        false,
                                        allowed && !key.tags().nofailover(),
                                        key.tags().failoverPriority(),
                                        key.placement()));
    }
}
