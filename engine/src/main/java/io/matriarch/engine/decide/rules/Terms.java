package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.election.RecordedState;
import io.matriarch.engine.decide.state.BootstrapMemory.Initializing;
import io.matriarch.engine.decide.state.Memory;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.decide.state.TermMemory;
import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.ElectionReport;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.model.SyncState;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.model.WalPosition;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Keeps this member's newest term up to date: adopts newer ones, and revises its own. */
public final class Terms {
    /** A member stays in the term for this long after its member key has disappeared. */
    private static final Duration MEMBER_RETENTION = Duration.ofMinutes(30);

    /** Each new floor in the term costs a write to the DCS and an fsync on every member. */
    private static final Duration FLOOR_INTERVAL = Duration.ofMinutes(1);

    private final Situation s;
    private final TermMemory memory;

    private Terms(Situation situation) {
        this.s = situation;
        this.memory = situation.memory().terms();
    }

    /** The memory after this situation has been taken into account. */
    public static TermMemory update(Situation s) {
        Situation adopted = s.withMemory(s.memory().withTerms(it -> new Terms(s).adopt()));
        if (s.memory().bootstrap().initializing() == Initializing.READY
                && s.leading()
                && s.view().isPresent()
                && !adopted.hasOwnTerm()) {
            // A bootstrap from a backup replaces whatever its cluster did after that backup.
            return new Terms(adopted).begin(SyncState.NONE);
        }
        return new Terms(adopted).revise();
    }

    /** Begins a term for this member, which holds the lease and may lead. */
    public static Memory begin(Situation s) {
        SyncState sync = s.recorded().firstSyncSetOf(s.me().name());
        return s.memory().withTerms(it -> new Terms(s).begin(sync));
    }

    // ---- terms of other members

    private TermMemory adopt() {
        Optional<String> systemId =
                s.local()
                        .systemId()
                        .or(() -> s.view().flatMap(ClusterView::systemId))
                        .or(() -> memory.newest().map(Term::systemId));
        Predicate<Term> ofThisCluster =
                term ->
                        systemId.equals(Optional.of(term.systemId()))
                                && (term.path().isEmpty() || term.path().equals(memory.path()));
        Optional<Term> own = memory.newest().filter(ofThisCluster);
        Optional<Term> newer =
                seenTerms()
                        .filter(ofThisCluster)
                        .filter(term -> own.isEmpty() || term.isNewerThan(own.get()))
                        .reduce((a, b) -> b.isNewerThan(a) ? b : a);
        if (newer.isEmpty() && own.isPresent()) {
            return memory;
        }
        if (own.isPresent() && s.hasOwnTerm() && s.named() && (leadsOwnBranch() || s.promoting())) {
            // No member has led since this term began. The other term is from before, and belongs
            // to a member that was unreachable during the election.
            return memory.withNewest(Optional.of(own.get().overtaking(newer.get())));
        }
        return memory.withNewest(newer).withEpoch(OptionalLong.empty());
    }

    /** The DCS can lose its state between two reads that lead to only one decision. */
    private Stream<Term> seenTerms() {
        return Stream.concat(
                Stream.concat(s.view().stream(), s.oldView().stream())
                        .flatMap(view -> view.members().values().stream())
                        .flatMap(member -> member.term().stream()),
                reports().flatMap(report -> report.term().stream()));
    }

    private Stream<ElectionReport> reports() {
        return new TreeMap<>(s.peers())
                .values().stream()
                        .flatMap(answer -> answer.status().flatMap(PeerStatus::election).stream());
    }

    // ---- this member's own term

    private TermMemory begin(SyncState sync) {
        RecordedState recorded = s.recorded();
        Optional<Branch> own =
                s.myWal().map(wal -> branchToRecord(wal, recorded.branch().orElse(wal.branch())));
        // Until its promotion, a standby carries on the branch of the previous leader.
        Branch branch =
                own.filter(it -> leadsOwnBranch() || it.timeline() > recorded.highestTimeline())
                        .or(recorded::branch)
                        .orElse(Branch.FIRST);
        int highest =
                IntStream.concat(
                                IntStream.of(
                                        recorded.highestTimeline(),
                                        branch.timeline(),
                                        reservedTimeline()),
                                s.peers().values().stream()
                                        .flatMap(answer -> answer.status().stream())
                                        .mapToInt(PeerStatus::timeline))
                        .max()
                        .orElseThrow();
        Term term =
                new Term(
                        s.local().systemId().orElseThrow(),
                        nextNumber(),
                        0,
                        s.me().name(),
                        new Term.Timelines(
                                branch,
                                highest,
                                historyInDcs(),
                                s.myWal()
                                        .filter(any -> !leadsOwnBranch())
                                        .flatMap(branch::shareOf)),
                        sync,
                        failsafeNames(),
                        members(Map.of(), sync),
                        memory.path(),
                        s.lease().effectiveTtl(),
                        Floors.first(s, branch),
                        Maintenance.nextUnfenced(s));
        return memory.withNewest(Optional.of(term))
                .withOwn(new TermMemory.Own(term.floor(), OptionalLong.empty(), true))
                .withEpoch(OptionalLong.of(s.epoch()));
    }

    /** The timeline that the last leader may have begun without recording it; zero if none. */
    private int reservedTimeline() {
        return memory.newest()
                .filter(term -> term.timelines().electedAt().isPresent() && !leadsOwnBranch())
                .filter(term -> !s.isThisMember(term.leader()) && !s.hasReleased(term.leader()))
                .map(term -> term.timelines().highest() + 1)
                .orElse(0);
    }

    private long nextNumber() {
        long known = memory.newest().map(Term::number).orElse(0L);
        return Math.max(known, s.cluster().status().releasedTerm()) + 1;
    }

    private boolean leadsOwnBranch() {
        return s.primary() || !StandbyCluster.allowsWrites(s);
    }

    /**
     * A standby on an earlier timeline marks the recorded one as abandoned only if its source has
     * passed the switchpoint. A source that is only an archive never streams.
     */
    private Branch branchToRecord(WalPosition own, Branch recorded) {
        boolean leftBySource =
                !recorded.shareOf(own).equals(Optional.of(own.end()))
                        && (s.streaming()
                                || !StandbyCluster.allowsWrites(s) && !Rewinds.hasSource(s));
        return s.primary() || leftBySource || own.branch().timeline() >= recorded.timeline()
                ? own.branch()
                : recorded;
    }

    private TermMemory revise() {
        Map<String, Long> absent = absentSince();
        TermMemory next = memory.withAbsentSince(absent);
        if (s.hasOwnTerm() && s.named()) {
            Term before = memory.newest().orElseThrow();
            Optional<Lsn> floor = Floors.next(s);
            Term after =
                    asLeader(before, absent, isFloorDue(before, floor) ? floor : before.floor());
            OptionalLong copiedAt =
                    after.floor().equals(before.floor())
                            ? memory.own().floorCopiedAt()
                            : OptionalLong.of(s.now());
            return next.withNewest(Optional.of(revised(before, after)))
                    .withOwn(new TermMemory.Own(floor, copiedAt, memory.own().owesSyncWrite()));
        }
        return next.withNewest(
                isLedWithoutTerms()
                        ? Optional.of(onBehalfOfLeader(absent))
                        : memory.newest()
                                .map(
                                        term ->
                                                withPauseOfLeader(
                                                        revised(term, withOwnPromotion(term)))));
    }

    /** Only a floor that has risen can wait. */
    private boolean isFloorDue(Term term, Optional<Lsn> floor) {
        boolean risen =
                term.floor().isPresent()
                        && floor.filter(it -> it.after(term.floor().get())).isPresent();
        return !risen || !s.isWithin(memory.own().floorCopiedAt(), FLOOR_INTERVAL);
    }

    private static Term revised(Term before, Term after) {
        return after.equals(before)
                ? before
                : after.numbered(before.number(), before.revision() + 1);
    }

    private Term asLeader(Term term, Map<String, Long> absent, Optional<Lsn> floor) {
        boolean synchronous = StandbyCluster.usesSynchronousMode(s);
        SyncState sync =
                !synchronous && s.cluster().sync().isEmpty() ? SyncState.NONE : term.sync();
        Term.Timelines timelines =
                s.myWal()
                        .filter(wal -> leadsOwnBranch())
                        .map(wal -> branchToRecord(wal, term.timelines().current()))
                        .map(branch -> term.timelines().on(branch, historyInDcs()))
                        .orElse(withOwnPromotion(term).timelines());
        return new Term(
                term.systemId(),
                term.number(),
                term.revision(),
                term.leader(),
                timelines,
                sync,
                failsafeNames(),
                members(absent, sync),
                memory.path(),
                s.lease().effectiveTtl(),
                floor,
                Maintenance.nextUnfenced(s));
    }

    /**
     * The term's leader records its new timeline even if it has lost the lease or the DCS since.
     */
    private Term withOwnPromotion(Term term) {
        return s.myWal()
                .map(WalPosition::branch)
                .filter(branch -> !term.timelines().current().includes(branch))
                .filter(branch -> s.isThisMember(term.leader()))
                .filter(branch -> !term.isReplaced(term.leader(), Optional.of(memory.memberId())))
                .map(branch -> term.with(term.timelines().on(branch, term.timelines().inDcs())))
                .orElse(term);
    }

    /**
     * The lease holder's member key also shows maintenance mode. Older releases record it only
     * there, and a new holder may fail to publish its term.
     */
    private Term withPauseOfLeader(Term term) {
        Set<String> names = new TreeSet<>(term.unfenced());
        s.leaderMember()
                .ifPresent(
                        key -> {
                            if (Maintenance.showsUnfenced(s, key)) {
                                names.add(key.name());
                            } else if (key.term().filter(it -> !term.isNewerThan(it)).isPresent()) {
                                names.remove(key.name());
                            }
                        });
        return names.equals(term.unfenced()) ? term : term.withUnfenced(names);
    }

    // ---- the term of a leader that runs Patroni or an older release

    private boolean isLedWithoutTerms() {
        return !s.named()
                && s.leaderMember().filter(m -> !m.isBlank() && m.id().isEmpty()).isPresent()
                && s.local().systemId().isPresent()
                && s.cluster().systemId().or(s.local()::systemId).equals(s.local().systemId())
                && !mayBeRestored(s.leaderMember().orElseThrow());
    }

    /**
     * The key of a primary on an earlier timeline, or in a DCS that has lost history, may come from
     * a backup. It counts only once this member streams on that primary's timeline.
     */
    private boolean mayBeRestored(Member leader) {
        int known = memory.newest().map(term -> term.timelines().current().timeline()).orElse(0);
        boolean earlier = leader.isPrimary() && leader.timeline() > 0 && leader.timeline() < known;
        boolean behind = s.recorded().isDcsBehind() && s.cluster().history().isPresent();
        boolean streams =
                leader.isPrimary() && s.myTimeline() == leader.timeline() && s.streaming();
        return (earlier || behind) && !streams;
    }

    /** All members must arrive at the same facts, or they would revise the term in turns. */
    private Term onBehalfOfLeader(Map<String, Long> absent) {
        String leader = s.cluster().leader().orElseThrow();
        Term.Timelines before =
                memory.newest()
                        .map(Term::timelines)
                        .orElse(
                                new Term.Timelines(
                                        Branch.FIRST, 1, Optional.empty(), Optional.empty()));
        Optional<Term> same =
                memory.newest().filter(t -> t.leader().equals(leader) && t.idOf(leader).isEmpty());
        Term term =
                new Term(
                        s.local().systemId().orElseThrow(),
                        same.map(Term::number).orElseGet(this::nextNumber),
                        same.map(Term::revision).orElse(0L),
                        leader,
                        before.on(branchOfLeader(before.current()), historyInDcs())
                                .withoutElection(),
                        s.cluster().sync(),
                        failsafeNames(),
                        members(absent, s.cluster().sync()),
                        memory.path(),
                        Duration.ZERO,
                        Optional.empty(),
                        Maintenance.nextUnfenced(s, s.leaderMember().orElseThrow()));
        return same.map(known -> revised(known, term)).orElse(term);
    }

    /** Patroni does not rewrite {@code /history} if another timeline had the same number. */
    private Branch branchOfLeader(Branch known) {
        int timeline = s.leaderMember().orElseThrow().timeline();
        return s.myWal()
                .map(WalPosition::branch)
                .filter(own -> own.timeline() == timeline && s.streaming())
                .or(() -> Optional.of(known).filter(it -> it.timeline() == timeline))
                .or(() -> s.recorded().history())
                .orElse(known);
    }

    // ---- the facts of a term

    /** What a DCS has lost stays on record until the leader has written its own history there. */
    private Optional<Branch> historyInDcs() {
        RecordedState recorded = s.recorded();
        boolean rewritten =
                s.primary()
                        && recorded.history()
                                .filter(it -> it.timeline() == s.myTimeline())
                                .isPresent();
        return recorded.isDcsBehind() && !rewritten
                ? memory.newest().flatMap(term -> term.timelines().inDcs())
                : recorded.history().map(Branch::tip);
    }

    /** A leader in failsafe mode goes on asking the members of a key that the DCS has lost. */
    private SortedSet<String> failsafeNames() {
        Set<String> names = s.failsafeMembers().keySet();
        return names.isEmpty() && s.settings().failsafeMode()
                ? memory.newest().map(Term::failsafe).orElseGet(TreeSet::new)
                : new TreeSet<>(names);
    }

    private SortedMap<String, Term.Identity> members(Map<String, Long> absent, SyncState sync) {
        SortedMap<String, Term.Identity> members =
                new TreeMap<>(memory.newest().map(Term::members).orElseGet(TreeMap::new));
        absent.forEach(
                (name, since) -> {
                    if (s.now() - since > MEMBER_RETENTION.toNanos() && !sync.isVoter(name)) {
                        members.remove(name);
                    }
                });
        for (Member member : s.cluster().members().values()) {
            Term.Identity known = members.get(member.name());
            boolean keepsOld = known != null && !mayReplace(known, member, sync);
            if (!keepsOld && member.apiUrl().isPresent() && member.connUrl().isPresent()) {
                members.put(
                        member.name(),
                        new Term.Identity(
                                member.id(), member.apiUrl().get(), member.connUrl().get()));
            }
        }
        if (s.leading()) {
            members.put(
                    s.me().name(),
                    new Term.Identity(
                            Optional.of(memory.memberId()), s.me().apiUrl(), s.me().connUrl()));
        }
        return members;
    }

    /**
     * New data must not inherit the vote of the old data. A leader of this release takes the member
     * out of the synchronous set first. Any other leader does not, so the member must catch up.
     */
    private boolean mayReplace(Term.Identity known, Member member, SyncState sync) {
        boolean listed =
                Stream.concat(
                                Stream.of(sync, s.cluster().sync()),
                                s.memory().synchrony().before().stream())
                        .anyMatch(set -> set.names(member.name()));
        if (!listed || known.id().equals(member.id()) || s.cluster().isLeader(member.name())) {
            return true;
        }
        boolean streaming = member.replicationState().equals(Optional.of("streaming"));
        if (known.id().isEmpty() || member.id().isEmpty()) {
            return streaming;
        }
        Lsn optime = s.cluster().status().optime();
        return !s.leading()
                && streaming
                && member.position().filter(at -> !optime.after(at)).isPresent();
    }

    /** Time counts only while there is a leader, because only then must every member be running. */
    private Map<String, Long> absentSince() {
        Map<String, Long> absent = new HashMap<>();
        if (!s.unlockedOrUnseen() && memory.newest().isPresent()) {
            for (String name : memory.newest().get().members().keySet()) {
                if (!s.cluster().members().containsKey(name)) {
                    absent.put(name, memory.absentSince().getOrDefault(name, s.now()));
                }
            }
        }
        return absent;
    }
}
