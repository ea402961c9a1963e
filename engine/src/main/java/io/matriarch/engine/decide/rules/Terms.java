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
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.model.SavedKeys;
import io.matriarch.engine.model.SyncState;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.model.WalPosition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Keeps this member's newest term up to date: adopts newer ones, and revises its own. */
public final class Terms {
    /** Each new floor in the term costs a write to the DCS and an fsync on every member. */
    private static final Duration FLOOR_INTERVAL = Duration.ofMinutes(1);

    private final Situation s;
    private final TermMemory memory;
    private final TermFacts facts;

    private Terms(Situation situation) {
        this.s = situation;
        this.memory = situation.memory().terms();
        this.facts = new TermFacts(situation);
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
        List<Term> seen = seenTerms().filter(ofThisCluster).toList();
        List<SavedKeys> saved =
                Stream.concat(own.stream(), seen.stream())
                        .flatMap(term -> term.savedKeys().stream())
                        .toList();
        Optional<Term> newer =
                seen.stream()
                        .filter(term -> own.isEmpty() || term.isNewerThan(own.get()))
                        .reduce((a, b) -> b.isNewerThan(a) ? b : a);
        Optional<Term> merged = newer.or(() -> own).map(term -> term.withSavedKeys(saved));
        if (own.isPresent() && merged.equals(own)) {
            return memory;
        }
        if (own.isPresent() && s.hasOwnTerm() && s.named() && (leadsOwnBranch() || s.promoting())) {
            // No member has led since this term began. The other term is from before, and belongs
            // to a member that was unreachable during the election. Or a member has saved keys
            // while it saw no leader, and keeps them until it sees a higher number.
            // The floor in the DCS has the old number, so the term needs a current copy.
            return memory.withNewest(Optional.of(own.get().overtaking(merged.get())))
                    .withOwn(
                            new TermMemory.Own(
                                    memory.own().floor(),
                                    OptionalLong.empty(),
                                    memory.own().owesSyncWrite()));
        }
        if (own.isPresent() && newer.isEmpty()) {
            return s.hasOwnTerm() ? memory : memory.withNewest(merged);
        }
        return memory.withNewest(merged).withEpoch(OptionalLong.empty());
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
                        facts.nextNumber(),
                        0,
                        s.me().name(),
                        new Term.Timelines(
                                branch,
                                highest,
                                facts.historyInDcs(),
                                s.myWal()
                                        .filter(any -> !leadsOwnBranch())
                                        .flatMap(branch::shareOf)),
                        sync,
                        facts.failsafeNames(),
                        facts.members(Map.of(), sync),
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
        Map<String, Long> absent = facts.absentSince();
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
            return next.withNewest(Optional.of(before.revisedTo(after)))
                    .withOwn(new TermMemory.Own(floor, copiedAt, memory.own().owesSyncWrite()));
        }
        ProxyTerm proxy = new ProxyTerm(s);
        if (proxy.isNeeded()) {
            return next.withNewest(Optional.of(proxy.next(absent)));
        }
        return next.withNewest(
                memory.newest()
                        .map(term -> withPauseOfLeader(term.revisedTo(withOwnPromotion(term))))
                        .map(this::withKeysOfDcs));
    }

    /** Without the leader's member key, this member may have missed the term's last revision. */
    private Term withKeysOfDcs(Term term) {
        boolean leaderless =
                s.view().isPresent() && s.leaderMember().filter(key -> !key.isBlank()).isEmpty();
        return leaderless && !s.leading()
                ? term.withSavedKeys(s.recorded().keysToSave().stream().toList())
                : term;
    }

    /** Only a floor that has risen can wait. */
    private boolean isFloorDue(Term term, Optional<Lsn> floor) {
        boolean risen =
                term.floor().isPresent()
                        && floor.filter(it -> it.after(term.floor().get())).isPresent();
        return !risen || !s.isWithin(memory.own().floorCopiedAt(), FLOOR_INTERVAL);
    }

    private Term asLeader(Term term, Map<String, Long> absent, Optional<Lsn> floor) {
        boolean synchronous = StandbyCluster.usesSynchronousMode(s);
        SyncState sync =
                !synchronous && s.cluster().sync().isEmpty() ? SyncState.NONE : term.sync();
        Term.Timelines timelines =
                s.myWal()
                        .filter(wal -> leadsOwnBranch())
                        .map(wal -> branchToRecord(wal, term.timelines().current()))
                        .map(branch -> term.timelines().on(branch, facts.historyInDcs()))
                        .orElse(withOwnPromotion(term).timelines());
        return new Term(
                term.systemId(),
                term.number(),
                term.revision(),
                term.leader(),
                timelines,
                sync,
                facts.failsafeNames(),
                facts.members(absent, sync),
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
}
