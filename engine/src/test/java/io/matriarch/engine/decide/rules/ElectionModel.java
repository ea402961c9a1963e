package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.model.SampleTerms.sync;
import static io.matriarch.engine.model.SampleTerms.wal;

import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.Floor;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.SampleTerms;
import io.matriarch.engine.model.Settings.SynchronousMode;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.model.SyncState;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.model.WalPosition;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A breadth-first search of all states of a three-member cluster, within bounds. It calls the real
 * {@link Election}, {@link RecordedState}, {@link Terms#begin} and {@link SyncStep}.
 *
 * <p>A standby's crash loses no flushed WAL, so the model shows it as a member that does not
 * replicate or respond. The model assumes that:
 *
 * <ul>
 *   <li>fencing works, so there is one leader at a time;
 *   <li>a restore of the DCS ends the leader's lease, and keeps the dynamic configuration;
 *   <li>a snapshot may cost the commits above the published floor, if its member has what the floor
 *       demands of it;
 *   <li>no two promotions have both the same timeline number and the same history, because not even
 *       PostgreSQL can tell such timelines apart.
 * </ul>
 */
final class ElectionModel {
    private static final int MAX_STATES = Integer.getInteger("election.maxStates", 2_000_000);
    private static final List<Integer> EVERY_MEMBER = List.of(0, 1, 2);

    /** A defect that is planted in the inputs of the election. */
    enum Bug {
        NONE,
        UNDERSTATED_WAL,
        TERMS_NOT_KEPT,
        NO_HISTORY,
        NO_FLOOR,
        NO_IDS,
        FINAL_POSITION_STAYS
    }

    /** An event that may happen once on a path. */
    enum Event {
        NONE,
        /** A member gets old data with a new ID. */
        REINIT,
        /** A member gets old data with its old ID. */
        SNAPSHOT,
        /** The leader publishes its final position, whether or not the candidate has it. */
        SWITCHOVER
    }

    /**
     * The settings, and how often each event may happen on one path.
     *
     * @param elections the winner of one more election is checked, but does not go on
     */
    record Bounds(
            SynchronousMode mode,
            boolean strict,
            int elections,
            int commits,
            int setChanges,
            int restores,
            Event event,
            Bug bug) {
        boolean synchronous() {
            return mode != SynchronousMode.OFF;
        }

        StandbyNames names(int count, List<String> standbys) {
            boolean quorum = mode == SynchronousMode.QUORUM;
            if (standbys.isEmpty()) {
                return strict ? StandbyNames.nobody(quorum) : StandbyNames.OFF;
            }
            return quorum ? StandbyNames.any(count, standbys) : StandbyNames.all(standbys);
        }

        /** The values of synchronous_standby_names that this leader may want. */
        List<StandbyNames> choices(String leader) {
            List<String> others =
                    ModelState.NAMES.stream().filter(name -> !name.equals(leader)).toList();
            return Stream.of(
                            names(1, others.subList(0, 1)),
                            names(1, others.subList(1, 2)),
                            names(1, others),
                            names(2, others),
                            names(0, List.of()))
                    .filter(names -> !names.isNobody())
                    .distinct()
                    .toList();
        }
    }

    /** A property does not hold. The message has a shortest path. */
    static final class Violation extends AssertionError {
        private static final long serialVersionUID = 1;

        Violation(String property, ModelState state) {
            super(property + ":\n  " + String.join("\n  ", state.trace()));
        }
    }

    private final Bounds bounds;
    private final Map<List<Object>, ModelElection.Results> results = new HashMap<>();

    ElectionModel(Bounds bounds) {
        this.bounds = bounds;
    }

    static void require(boolean holds, String violation, ModelState state) {
        if (!holds) {
            throw new Violation(violation, state);
        }
    }

    /** Checks every reachable state, and returns their number. */
    int explore() {
        Deque<ModelState> queue = new ArrayDeque<>(List.of(start()));
        Map<Object, Integer> numbers = new HashMap<>();
        Set<ModelState.Key> seen = new HashSet<>(Set.of(queue.element().key(numbers)));
        while (!queue.isEmpty()) {
            if (seen.size() > MAX_STATES) {
                throw new IllegalStateException(
                        "too many states; lower the bounds or raise election.maxStates");
            }
            ModelState state = queue.remove();
            List<ModelState> steps =
                    state.leader == ModelState.NO_LEADER
                            ? withoutLeader(state)
                            : ModelLeader.steps(bounds, state);
            steps.addAll(setBack(state));
            for (ModelState next : steps) {
                assumeRecentSnapshot(next);
                if (seen.add(next.key(numbers))) {
                    queue.add(next);
                }
            }
        }
        return seen.size();
    }

    /** Member a is the primary, and all members have its term and its one record. */
    private ModelState start() {
        SyncState key =
                switch (bounds.mode()) {
                    case OFF -> SyncState.NONE;
                    case ON -> sync("a", 0, "b");
                    case QUORUM -> sync("a", 1, "b", "c");
                };
        Term first =
                SampleTerms.with(
                        SampleTerms.term(1, "a", Branch.FIRST, key),
                        Duration.ofSeconds(30),
                        Optional.of(Lsn.ZERO).filter(any -> bounds.synchronous()));
        ModelState.Saved saved = new ModelState.Saved(first, 0);
        ModelState s = new ModelState();
        s.acknowledged = wal(Branch.FIRST, 1);
        s.wals = new WalPosition[] {s.acknowledged, s.acknowledged, s.acknowledged};
        s.terms = new ModelState.Saved[] {saved, saved, saved};
        s.dcs = new ModelState.Dcs(Optional.empty(), key, Optional.empty());
        s.backups = bounds.restores() > 0 ? Set.of(ModelState.Dcs.EMPTY) : Set.of();
        s.primary = true;
        s.names = bounds.names(1, key.voters());
        s.wanted = s.names;
        s.namesSetAt = 1;
        s.elections = bounds.elections();
        s.commits = bounds.commits();
        s.setChanges = bounds.setChanges();
        s.restores = bounds.restores();
        s.event = bounds.event();
        return s;
    }

    private List<ModelState> withoutLeader(ModelState s) {
        List<ModelState> steps = new ArrayList<>();
        for (int me : EVERY_MEMBER) {
            int second = (me + 1) % 3;
            int third = (me + 2) % 3;
            for (List<Integer> responding :
                    List.of(List.of(me), List.of(me, second), List.of(me, third), EVERY_MEMBER)) {
                new ModelElection(bounds, results, s, me, responding).addSteps(steps);
            }
            checkLiveness(s, me);
        }
        for (ModelState.Dcs backup : s.backups) {
            if (!backup.equals(s.dcs)) {
                steps.add(restore(s, backup));
            }
        }
        return steps;
    }

    private List<ModelState> setBack(ModelState s) {
        List<ModelState> steps = new ArrayList<>();
        for (int member : EVERY_MEMBER) {
            if (member != s.leader && (s.event == Event.REINIT || s.event == Event.SNAPSHOT)) {
                ModelState next =
                        s.after(ModelState.NAMES.get(member) + " is set back by a " + s.event);
                next.event = Event.NONE;
                next.wals[member] = wal(Branch.FIRST, 1);
                if (s.event == Event.REINIT) {
                    next.replaced = member;
                } else {
                    next.setBack = member;
                }
                steps.add(next);
            }
        }
        return steps;
    }

    /** Once a member on a snapshot has what the floor demands of it, nothing shows its loss. */
    private static void assumeRecentSnapshot(ModelState s) {
        if (s.setBack < 0) {
            return;
        }
        boolean led = s.dcs.sync().leader().equals(Optional.of(ModelState.NAMES.get(s.setBack)));
        Lsn floor = s.dcs.floor().map(it -> it.position().end()).orElse(Lsn.ZERO);
        Lsn demanded = led ? floor : s.dcs.floor().map(Floor::listed).orElse(Lsn.ZERO);
        if (ModelWal.contains(s.wals[s.setBack], s.acknowledged)) {
            s.setBack = -1;
        } else if (!demanded.after(s.wals[s.setBack].end())) {
            s.acknowledged = ModelWal.upTo(s.acknowledged.branch(), Math.max(1, floor.bytes()));
            s.setBack = -1;
        }
    }

    private static ModelState restore(ModelState s, ModelState.Dcs backup) {
        ModelState next =
                s.after(
                        "the DCS is restored to timeline "
                                + backup.history().map(Branch::timeline).orElse(1)
                                + " and /sync of "
                                + backup.sync().leader().orElse("no member")
                                + " with "
                                + backup.sync().voters());
        next.restores--;
        next.write(backup);
        next.backups = next.restores > 0 ? next.backups : Set.of();
        next.rolledBack = true;
        return next;
    }

    /** The hardest case: this member is the only one without the nofailover tag. */
    private void checkLiveness(ModelState s, int me) {
        Branch current = s.promotions.get(s.promotions.size() - 1);
        // A later leader that was never promoted may have gone back to an earlier branch.
        Term last =
                Stream.of(s.terms)
                        .max(Comparator.comparingInt(ModelState.Saved::stamp))
                        .orElseThrow()
                        .term();
        if (bounds.bug() == Bug.NONE
                && last.timelines().current().equals(current)
                && !s.electedOnStaleState
                && (s.event == bounds.event() || bounds.event() == Event.SWITCHOVER)
                && ModelWal.isOn(current, s.wals[me])) {
            require(
                    new ModelElection(bounds, results, s, me, EVERY_MEMBER).winsAfterCatchUp(),
                    "all members respond, but " + ModelState.NAMES.get(me) + " cannot win",
                    s);
        }
    }
}
