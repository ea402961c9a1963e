package io.matriarch.engine.decide.election;

import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.Floor;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.SavedKeys;
import io.matriarch.engine.model.SyncState;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.model.WalPosition;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What the DCS and the newest known term say together. Either can be out of date: the DCS after a
 * restore, and the term if the members that know a newer one are unreachable. One is ignored only
 * if the timeline history proves that it is older. Otherwise both apply, and so do the term's saved
 * keys.
 *
 * @param term the newest term that this member or a responding member knows
 * @param history the branch in the {@code /history} key
 * @param syncKey the {@code /sync} key
 * @param failsafeKey the names in the {@code /failsafe} key
 * @param floorKey the floor in the {@code /status} key
 * @param hasStatus the {@code /status} key has a leader's position
 */
public record RecordedState(
        Optional<Term> term,
        Optional<Branch> history,
        SyncState syncKey,
        Set<String> failsafeKey,
        Optional<Floor> floorKey,
        boolean hasStatus) {

    /** The state after the leader of the term has written this synchronous set. */
    public RecordedState afterWriting(SyncState set) {
        return new RecordedState(
                term.map(known -> known.afterWriting(set)),
                history,
                set,
                failsafeKey,
                floorKey.map(floor -> floor.with(Optional.empty())),
                hasStatus);
    }

    /** There has been a leader, but the DCS has none of the keys that a leader writes. */
    public boolean isDcsEmpty() {
        return term.isPresent() && !hasStatus && history.isEmpty() && syncKey.isEmpty();
    }

    /** The DCS is empty, and the cluster was last known to be in synchronous mode. */
    public boolean hasLostSyncSet() {
        return isDcsEmpty() && !syncSets().isEmpty();
    }

    /** The DCS has lost a {@code /history} key that a leader has read there. */
    public boolean isDcsBehind() {
        return history.isEmpty() ? historySeenInTerm().isPresent() : isDcsOlder();
    }

    private Optional<Branch> historySeenInTerm() {
        return term.flatMap(known -> known.timelines().inDcs());
    }

    /** The DCS shows an earlier point of the history than a leader has read there. */
    private boolean isDcsOlder() {
        return history.isPresent()
                && historySeenInTerm().isPresent()
                && history.get().timeline() < historySeenInTerm().get().timeline()
                && term.get().timelines().current().includes(history.get());
    }

    /** The DCS shows a promotion that the term does not know. */
    private boolean isTermOlder() {
        if (term.isEmpty() || history.isEmpty()) {
            return false;
        }
        Branch known = term.get().timelines().current();
        return history.get().timeline() >= known.timeline()
                && !known.includes(history.get())
                && !historySeenInTerm().equals(history.map(Branch::tip));
    }

    /** The branch of the last recorded promotion. The floor can be the only record of it. */
    public Optional<Branch> branch() {
        Optional<Branch> known =
                term.isEmpty() || isTermOlder()
                        ? history
                        : term.map(it -> it.timelines().current());
        return branchOfFloor()
                .filter(it -> it.timeline() > known.map(Branch::timeline).orElse(1))
                .or(() -> known);
    }

    private Optional<Branch> branchOfFloor() {
        return floorOfLastTerm().map(floor -> floor.position().branch());
    }

    /** The last election gave up all WAL past the position of its winner. */
    WalPosition notGivenUp(WalPosition wal) {
        return term.filter(known -> !isTermOlder())
                .flatMap(known -> known.timelines().electedAt())
                .map(at -> new WalPosition(wal.branch(), wal.end().min(at)))
                .orElse(wal);
    }

    /** The leader of the newest term, unless the DCS shows a later promotion. */
    public Optional<String> lastLeader() {
        return term.filter(known -> !isTermOlder()).map(Term::leader);
    }

    /** The highest timeline number on record; zero if there is none. */
    public int highestTimeline() {
        return Math.max(
                term.map(known -> known.timelines().highest()).orElse(0),
                Stream.concat(history.stream(), branchOfFloor().stream())
                        .mapToInt(Branch::timeline)
                        .max()
                        .orElse(0));
    }

    /** The synchronous sets that may be in effect. There are several if sources disagree. */
    public List<SyncState> syncSets() {
        return inEffect(syncKey, Term::sync, SavedKeys::sync)
                .filter(set -> !set.isEmpty())
                .toList();
    }

    /**
     * Whether {@code /sync} and the term both have such a synchronous set. A term that is missing
     * or known to be older is ignored. An empty set counts against it, because the DCS may have
     * been restored.
     */
    public boolean isConfirmedByEachSource(Predicate<SyncState> condition) {
        return condition.test(syncKey)
                && inEffect(syncKey, Term::sync, SavedKeys::sync).allMatch(condition);
    }

    /**
     * The synchronous set with which the winner of an election begins its term. If two sets
     * disagree, either may be the wrong one, and only the winner is known to have all commits.
     */
    public SyncState firstSyncSetOf(String winner) {
        List<SyncState> sets = syncSets();
        if (sets.size() > 1) {
            return new SyncState(Optional.of(winner), List.of(), 0);
        }
        return sets.isEmpty() ? SyncState.NONE : sets.get(0);
    }

    /** The floors in effect. The first floor of a term replaces those of all earlier terms. */
    List<WalPosition> floors() {
        Optional<Floor> inDcs = floorOfLastTerm();
        Optional<WalPosition> inTerm =
                term.filter(known -> inDcs.filter(floor -> floor.term() > known.number()).isEmpty())
                        .flatMap(
                                known ->
                                        known.floor()
                                                .map(
                                                        lsn ->
                                                                new WalPosition(
                                                                        known.timelines().current(),
                                                                        lsn)));
        return Stream.concat(inDcs.map(Floor::position).stream(), inTerm.stream()).toList();
    }

    private Optional<Floor> floorOfLastTerm() {
        return floorKey.filter(floor -> floor.term() >= term.map(Term::number).orElse(0L));
    }

    /**
     * The share of this branch that a member needs; empty if the last leader published no floor. A
     * promotion caps the floor at its switchpoint.
     */
    public Optional<Lsn> floorOn(Branch branch) {
        return floors().stream()
                .map(floor -> branch.shareOf(floor).orElse(Lsn.ZERO))
                .max(Lsn::compareTo);
    }

    /** The final position of the last leader, unless a later term or timeline is known. */
    Optional<Lsn> finalPositionOn(Branch branch) {
        return floorOfLastTerm()
                .filter(floor -> floor.position().branch().equals(branch.tip()))
                .flatMap(Floor::end)
                .map(Floor.End::position);
    }

    /** Whether every leader that may still run in failsafe mode would ask this member. */
    public boolean isInFailsafeSet(String member) {
        return inEffect(failsafeKey, Term::failsafe, SavedKeys::failsafe)
                .allMatch(names -> names.isEmpty() || names.contains(member));
    }

    private <T> Stream<T> inEffect(
            T inDcs, Function<Term, T> inTerm, Function<SavedKeys, T> saved) {
        Stream<T> fromDcs = isDcsOlder() ? Stream.empty() : Stream.of(inDcs);
        Stream<T> fromTerm = isTermOlder() ? Stream.empty() : term.map(inTerm).stream();
        return Stream.concat(Stream.concat(fromDcs, fromTerm), savedKeys().map(saved)).distinct();
    }

    /** Saved keys can be newer than the term, so the floor tells best whether the DCS is newer. */
    private Stream<SavedKeys> savedKeys() {
        return term.stream()
                .flatMap(known -> known.savedKeys().stream())
                .filter(
                        keys ->
                                floorKey.map(it -> it.term() <= keys.term())
                                        .orElseGet(() -> !isTermOlder()));
    }

    /**
     * The keys of the DCS with the number of their term; empty if they restrict nothing. The known
     * term can be that of a winner whose {@code /sync} key this read does not show yet.
     */
    public Optional<SavedKeys> keysToSave() {
        if (syncKey.isEmpty() && failsafeKey.isEmpty() || isDcsOlder()) {
            return Optional.empty();
        }
        long ofTerm =
                term.filter(known -> syncKey.leader().orElse(known.leader()).equals(known.leader()))
                        .map(Term::number)
                        .orElse(0L);
        long number = Math.max(ofTerm, floorKey.map(Floor::term).orElse(0L));
        return Optional.of(new SavedKeys(number, syncKey, failsafeKey));
    }

    /**
     * The member has the name of a recorded member, but other data. An old term counts too: a
     * member that was listed again since would report the term that lists it.
     */
    boolean isReplacement(Contender member) {
        return term.filter(known -> known.isReplaced(member.name(), member.id())).isPresent();
    }

    /**
     * How much of the branch the leader has seen a member flush; zero unless {@code /sync} names
     * it. A member with less WAL was set back, although it may have the recorded ID.
     */
    public Lsn confirmedBy(String member, Branch branch) {
        boolean led = syncKey.leader().filter(member::equalsIgnoreCase).isPresent();
        return floorKey.filter(any -> syncKey.names(member))
                .map(floor -> led ? floor.position().end() : floor.flushedBy(member))
                .flatMap(seen -> floorOn(branch).map(seen::min))
                .orElse(Lsn.ZERO);
    }
}
