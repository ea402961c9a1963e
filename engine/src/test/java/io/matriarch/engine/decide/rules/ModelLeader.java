package io.matriarch.engine.decide.rules;

import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.model.Floor;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.SampleTerms;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.model.SyncState;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.model.WalPosition;
import io.matriarch.spi.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The steps of the election model while a member holds the lease. */
final class ModelLeader {
    private final ElectionModel.Bounds bounds;
    private final ModelState s;
    private final List<ModelState> steps = new ArrayList<>();

    private ModelLeader(ElectionModel.Bounds bounds, ModelState state) {
        this.bounds = bounds;
        this.s = state;
    }

    static List<ModelState> steps(ElectionModel.Bounds bounds, ModelState state) {
        ModelLeader leader = new ModelLeader(bounds, state);
        leader.crash();
        leader.announce();
        leader.exchangeTerms();
        if (state.primary) {
            leader.commit();
            leader.replicate();
            leader.writeHistory();
            leader.changeSynchronousSet();
            leader.recordNewId();
            leader.publishFloor();
            leader.handOver();
        } else {
            leader.promote();
        }
        leader.steps.stream().filter(next -> next.primary).forEach(leader::acknowledge);
        return leader.steps;
    }

    private ModelState step(String description) {
        ModelState next = s.after(s.leaderName() + " " + description);
        steps.add(next);
        return next;
    }

    private WalPosition own() {
        return s.wals[s.leader];
    }

    private void crash() {
        stop("crashes");
    }

    private ModelState stop(String description) {
        ModelState next = step(description);
        Term term = s.leaderTerm();
        if (s.primary && !term.timelines().current().includes(own().branch())) {
            // As Terms.withOwnPromotion does, before the member responds again.
            next.announce(
                    term.with(term.timelines().on(own().branch(), term.timelines().inDcs()))
                            .afterWriting(term.sync()));
        }
        next.leader = ModelState.NO_LEADER;
        next.primary = false;
        next.names = StandbyNames.OFF;
        next.wanted = StandbyNames.OFF;
        next.namesSetAt = 0;
        next.replacedKey = Optional.empty();
        return next;
    }

    private void handOver() {
        for (String candidate : ModelState.NAMES) {
            if (s.event == ElectionModel.Event.SWITCHOVER && !candidate.equals(s.leaderName())) {
                ModelState next = stop("hands over to " + candidate);
                Floor.End end = new Floor.End(own().end(), new Version("s"));
                next.write(withFloor(floor(Lsn.ZERO).with(Optional.of(end))));
                next.request =
                        Optional.of(
                                FailoverRequest.of(
                                        Optional.of(s.leaderName()), Optional.of(candidate)));
                next.event = ElectionModel.Event.NONE;
            }
        }
    }

    private void publishFloor() {
        ModelState.Dcs renewed = withFloor(floor(s.acknowledged.end()));
        if (s.event == ElectionModel.Event.SNAPSHOT && !renewed.equals(s.dcs)) {
            step("publishes its floor").write(renewed);
        }
    }

    private Floor floor(Lsn position) {
        Map<String, Lsn> flushed = new TreeMap<>();
        Stream.concat(s.dcs.sync().voters().stream(), s.names.names().stream())
                .filter(ModelState.NAMES::contains)
                .forEach(name -> flushed.put(name, flushedBy(name).min(position)));
        flushed.put(s.leaderName(), position);
        return new Floor(
                SampleTerms.SYSTEM_ID,
                s.leaderTerm().number(),
                new WalPosition(own().branch().tip(), position),
                Lsn.ZERO,
                flushed,
                Optional.empty());
    }

    private Lsn flushedBy(String name) {
        Lsn now = ModelWal.common(own().branch(), s.wals[ModelState.NAMES.indexOf(name)]).end();
        return s.dcs.floor().map(floor -> floor.flushedBy(name)).orElse(Lsn.ZERO).max(now);
    }

    private ModelState.Dcs withFloor(Floor floor) {
        return new ModelState.Dcs(s.dcs.history(), s.dcs.sync(), Optional.of(floor));
    }

    /** Any write of the key gives it a new version, which makes a final position void. */
    private ModelState.Dcs withSync(SyncState key) {
        boolean stays = bounds.bug() == ElectionModel.Bug.FINAL_POSITION_STAYS;
        return new ModelState.Dcs(
                s.dcs.history(),
                key,
                s.dcs.floor().map(floor -> stays ? floor : floor.with(Optional.empty())));
    }

    /** The leader may notice a new ID at any later time. */
    private void recordNewId() {
        Term term = s.leaderTerm();
        if (s.replaced < 0 || !term.sync().equals(s.dcs.sync())) {
            return;
        }
        String name = ModelState.NAMES.get(s.replaced);
        Optional<String> id = Optional.of(s.id(s.replaced));
        if (term.isReplaced(name, id)) {
            SyncState key = SyncStep.without(term.sync(), List.of(name));
            ModelState next = step("unlists " + name + " and records its new ID");
            next.write(withSync(key));
            next.announce(SampleTerms.withId(term, name, id).afterWriting(key));
            next.namesSetAt = own().end().bytes();
        }
    }

    private void announce() {
        Term term = s.leaderTerm();
        Term.Timelines timelines =
                s.primary
                        ? term.timelines().on(own().branch(), s.historyOnRecord(Optional.of(term)))
                        : term.timelines();
        SyncState sync = !s.primary && isKeyOfSuccessor() ? s.dcs.sync() : term.sync();
        if (!timelines.equals(term.timelines()) || !sync.equals(term.sync())) {
            step("publishes its term").announce(term.with(timelines).afterWriting(sync));
        }
    }

    private void exchangeTerms() {
        for (int i = 0; i < s.terms.length; i++) {
            Term known = s.terms[i].term();
            if (s.leaderTerm().isNewerThan(known)) {
                step("is read by " + ModelState.NAMES.get(i)).terms[i] = s.terms[s.leader];
            } else if (known.isNewerThan(s.leaderTerm())) {
                step("overtakes the term of " + ModelState.NAMES.get(i))
                        .announce(s.leaderTerm().overtaking(known));
            }
        }
    }

    // ---- the promotion, as in SynchronousRules.beforePromotion

    private SyncState successorKey() {
        return SyncStep.successor(
                s.leaderName(), s.replacedKey.orElse(SyncState.NONE), bounds.strict());
    }

    private boolean isKeyOfSuccessor() {
        return bounds.synchronous() && s.dcs.equals(withSync(successorKey()));
    }

    private void promote() {
        if (bounds.synchronous() && !isKeyOfSuccessor()) {
            publish(successorKey());
            return;
        }
        if (bounds.synchronous() && s.replacedKey.isPresent()) {
            restoreKey(s.replacedKey.get());
        }
        WalPosition promoted =
                ModelWal.promoted(
                        own(),
                        Math.max(s.leaderTerm().timelines().highest(), own().branch().timeline())
                                + 1);
        if (!s.leaderTerm().sync().equals(s.dcs.sync())
                || s.promotions.contains(promoted.branch())) {
            return;
        }
        ModelState next = step("is promoted to timeline " + promoted.branch().timeline());
        next.wals[s.leader] = promoted;
        next.primary = true;
        next.promotions =
                Stream.concat(s.promotions.stream(), Stream.of(promoted.branch())).toList();
        next.replacedKey = Optional.empty();
        next.names =
                bounds.names(
                        s.dcs.sync().voters().size() - s.dcs.sync().quorum(),
                        s.dcs.sync().voters());
        next.wanted = next.names;
        next.namesSetAt = promoted.end().bytes();
    }

    /** The promotion has failed. The leader stops before or after it has published its term. */
    private void restoreKey(SyncState key) {
        for (boolean announced : List.of(false, true)) {
            ModelState next =
                    step(
                            "restores the previous /sync key and releases the lease"
                                    + (announced ? "" : " before it publishes its term"));
            next.write(withSync(key));
            if (announced) {
                next.announce(s.leaderTerm().afterWriting(key));
            }
            next.leader = ModelState.NO_LEADER;
            next.replacedKey = Optional.empty();
        }
    }

    private void publish(SyncState key) {
        step("writes /sync with standbys " + key.voters() + ", quorum " + key.quorum())
                .write(withSync(key));
    }

    // ---- a primary

    private void commit() {
        if (s.commits > 0) {
            ModelState next = step("writes a commit");
            next.wals[s.leader] = ModelWal.next(own().branch(), own());
            next.commits--;
        }
    }

    private void replicate() {
        for (int i = 0; i < s.wals.length; i++) {
            if (!ModelWal.contains(own(), s.wals[i])) {
                step("is the source of a rewind of " + ModelState.NAMES.get(i)).wals[i] = own();
            } else if (!own().equals(s.wals[i])) {
                step("sends a record to " + ModelState.NAMES.get(i)).wals[i] =
                        ModelWal.next(own().branch(), s.wals[i]);
            }
        }
    }

    private void writeHistory() {
        if (!s.dcs.history().orElse(Branch.FIRST).equals(own().branch())) {
            ModelState next = step("writes /history");
            next.write(
                    new ModelState.Dcs(Optional.of(own().branch()), s.dcs.sync(), s.dcs.floor()));
            next.rolledBack = false;
            if (!bounds.synchronous()) {
                next.newestNeededStamp = s.terms[s.leader].stamp() + 1;
            }
        }
    }

    private void changeSynchronousSet() {
        if (!bounds.synchronous()) {
            return;
        }
        if (!s.leaderTerm().sync().equals(s.dcs.sync())) {
            publish(s.leaderTerm().sync());
            return;
        }
        if (s.setChanges > 0) {
            for (StandbyNames wanted : bounds.choices(s.leaderName())) {
                if (!wanted.equals(s.wanted)) {
                    ModelState next = step("wants the standbys '" + wanted.text() + "'");
                    next.wanted = wanted;
                    next.setChanges--;
                }
            }
        }
        Set<String> confirmed =
                s.names.equals(s.wanted)
                        ? having(s, ModelWal.upTo(own().branch(), s.namesSetAt))
                        : Set.of();
        SyncStep step = SyncStep.next(s.leaderName(), s.dcs.sync(), s.names, s.wanted, confirmed);
        if (step instanceof SyncStep.Publish write) {
            step("records " + write.state() + " in its term")
                    .announce(s.leaderTerm().afterWriting(write.state()));
        } else if (step instanceof SyncStep.Await await) {
            ModelState next = step("sets synchronous_standby_names");
            next.names = await.names();
            next.namesSetAt = own().end().bytes();
        }
    }

    /** The members of synchronous_standby_names that have this WAL. */
    private static Set<String> having(ModelState state, WalPosition position) {
        return state.names.names().stream()
                .filter(ModelState.NAMES::contains)
                .filter(
                        name ->
                                ModelWal.contains(
                                        state.wals[ModelState.NAMES.indexOf(name)], position))
                .collect(Collectors.toSet());
    }

    /** Every record counts as a commit, and is acknowledged as early as PostgreSQL allows. */
    private void acknowledge(ModelState next) {
        WalPosition last = next.wals[next.leader];
        WalPosition record = last;
        while (bounds.synchronous()
                && record.branch().equals(last.branch())
                && !ModelWal.contains(next.acknowledged, record)) {
            if (having(next, record).size() >= next.names.count()) {
                next.acknowledged = record;
                next.newestNeededStamp = next.terms[next.leader].stamp();
                next.step += " (record " + record.end().bytes() + " is acknowledged)";
                return;
            }
            record = ModelWal.upTo(last.branch(), record.end().bytes() - 1);
        }
    }
}
