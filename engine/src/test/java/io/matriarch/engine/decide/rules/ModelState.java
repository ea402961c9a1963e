package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.election.RecordedState;
import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.model.Floor;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.model.SyncState;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.model.WalPosition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** One state of the election model. It is changed only between {@link #after} and {@link #key}. */
final class ModelState implements Cloneable {
    static final List<String> NAMES = List.of("a", "b", "c");
    static final int NO_LEADER = -1;

    /** The keys of the DCS that an election reads. */
    record Dcs(Optional<Branch> history, SyncState sync, Optional<Floor> floor) {
        static final Dcs EMPTY = new Dcs(Optional.empty(), SyncState.NONE, Optional.empty());
    }

    /** A saved term. The stamp gives the true order of terms; the election does not see it. */
    record Saved(Term term, int stamp) {}

    /** The hash of a list of small numbers would collide too often. */
    record Key(int[] ids) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Key key && Arrays.equals(ids, key.ids);
        }

        @Override
        public int hashCode() {
            int hash = 0;
            for (int id : ids) {
                hash = Integer.rotateLeft((hash + id) * 0x9E3779B1, 13);
            }
            return hash;
        }
    }

    WalPosition[] wals;
    Saved[] terms;
    Dcs dcs;
    Set<Dcs> backups = Set.of();
    Optional<FailoverRequest> request = Optional.empty();

    /** The member that has a new ID, if any. */
    int replaced = -1;

    /** The member on a snapshot, until it has reached the floor again. */
    int setBack = -1;

    // The leader's state, which its crash erases.
    int leader;
    boolean primary;
    StandbyNames names = StandbyNames.OFF;
    StandbyNames wanted = StandbyNames.OFF;
    long namesSetAt;
    Optional<SyncState> replacedKey = Optional.empty();

    // How many more events of each kind the bounds allow.
    int elections;
    int commits;
    int setChanges;
    int restores;
    ElectionModel.Event event;

    // Facts that only the properties read.
    WalPosition acknowledged;
    List<Branch> promotions = List.of(Branch.FIRST);
    int newestNeededStamp;
    boolean rolledBack;
    boolean electedOnStaleState;

    // The path to this state, which is not part of its identity.
    ModelState previous;
    String step = "start";

    private Object[] values;
    private int[] ids;

    /** A copy that the caller changes into the state after this step. */
    ModelState after(String description) {
        try {
            ModelState next = (ModelState) clone();
            next.wals = wals.clone();
            next.terms = terms.clone();
            next.previous = this;
            next.step = description;
            return next;
        } catch (CloneNotSupportedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The identity of this state. Each distinct value is replaced by its number in the table. */
    Key key(Map<Object, Integer> numbers) {
        values =
                new Object[] {
                    wals[0],
                    wals[1],
                    wals[2],
                    terms[0],
                    terms[1],
                    terms[2],
                    dcs,
                    backups,
                    leader,
                    primary,
                    names,
                    wanted,
                    namesSetAt,
                    replacedKey,
                    elections,
                    commits,
                    setChanges,
                    restores,
                    event,
                    request,
                    replaced,
                    setBack,
                    acknowledged,
                    promotions,
                    newestNeededStamp,
                    rolledBack,
                    electedOnStaleState
                };
        ids = new int[values.length];
        for (int i = 0; i < values.length; i++) {
            boolean unchanged = previous != null && previous.values[i] == values[i];
            ids[i] =
                    unchanged
                            ? previous.ids[i]
                            : numbers.computeIfAbsent(values[i], any -> numbers.size());
        }
        return new Key(ids);
    }

    void write(Dcs next) {
        if (restores > 0) {
            Set<Dcs> all = new LinkedHashSet<>(backups);
            all.add(dcs);
            backups = all;
        }
        dcs = next;
    }

    /** As Terms.historyInDcs does: what the DCS has lost stays on record until it is rewritten. */
    Optional<Branch> historyOnRecord(Optional<Term> term) {
        boolean rewritten =
                primary
                        && dcs.history()
                                .filter(it -> it.timeline() == wals[leader].branch().timeline())
                                .isPresent();
        return !rewritten
                        && new RecordedState(
                                        term,
                                        dcs.history(),
                                        dcs.sync(),
                                        Set.of(),
                                        Optional.empty(),
                                        true)
                                .isDcsBehind()
                ? term.flatMap(known -> known.timelines().inDcs())
                : dcs.history().map(Branch::tip);
    }

    String id(int member) {
        return (member == replaced ? "new-" : "id-") + NAMES.get(member);
    }

    String leaderName() {
        return NAMES.get(leader);
    }

    Term leaderTerm() {
        return terms[leader].term();
    }

    /** The leader saves and publishes this revision of its term. */
    void announce(Term term) {
        terms[leader] = new Saved(term, terms[leader].stamp() + 1);
    }

    List<String> trace() {
        List<String> steps = previous == null ? new ArrayList<>() : previous.trace();
        steps.add(step);
        return steps;
    }
}
