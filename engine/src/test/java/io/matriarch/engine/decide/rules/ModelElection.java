package io.matriarch.engine.decide.rules;

import static io.matriarch.engine.model.SampleTerms.wal;

import io.matriarch.engine.decide.election.Ballot;
import io.matriarch.engine.decide.election.Contender;
import io.matriarch.engine.decide.election.Contender.Source;
import io.matriarch.engine.decide.election.Election;
import io.matriarch.engine.decide.election.RecordedState;
import io.matriarch.engine.decide.election.Verdict;
import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.Floor;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Placement;
import io.matriarch.engine.model.SyncState;
import io.matriarch.engine.model.Term;
import io.matriarch.engine.model.WalPosition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** One election in the model: a member runs it with the responses of some of the others. */
final class ModelElection {
    private static final Set<String> ALL = Set.copyOf(ModelState.NAMES);

    /** Leaves room for the revisions of one term. */
    private static final int STAMPS_PER_TERM = 100;

    private final ElectionModel.Bounds bounds;
    private final ModelState s;
    private final int me;
    private final List<Integer> responding;
    private final RecordedState recorded;
    private final Map<List<Object>, Results> cache;
    private final Results results;
    private final Term newest;

    /** What the real code returned for one ballot. */
    static final class Results {
        private final Verdict[] verdicts = new Verdict[4];
        private Term nextTerm;
    }

    /** The list of responding members includes the one that runs the election. */
    ModelElection(
            ElectionModel.Bounds bounds,
            Map<List<Object>, Results> cache,
            ModelState state,
            int me,
            List<Integer> responding) {
        this.bounds = bounds;
        this.s = state;
        this.me = me;
        this.responding = responding;
        this.newest =
                responding.stream()
                        .map(member -> s.terms[member].term())
                        .reduce((a, b) -> b.isNewerThan(a) ? b : a)
                        .orElseThrow();
        Optional<Term> term =
                Optional.of(newest).filter(any -> bounds.bug() != ElectionModel.Bug.TERMS_NOT_KEPT);
        Optional<Floor> floor =
                s.dcs.floor().filter(any -> bounds.bug() != ElectionModel.Bug.NO_FLOOR);
        this.recorded =
                new RecordedState(
                        term,
                        s.dcs.history(),
                        s.dcs.sync(),
                        Set.of(),
                        floor,
                        !s.dcs.equals(ModelState.Dcs.EMPTY));
        this.cache = cache;
        // Many states differ only in facts that this ballot does not contain.
        List<Object> inputs =
                new ArrayList<>(
                        List.of(
                                newest.numbered(newest.number(), 0),
                                s.dcs,
                                s.request,
                                s.replaced,
                                me,
                                responding));
        responding.forEach(member -> inputs.add(s.wals[member]));
        this.results = cache.computeIfAbsent(inputs, any -> new Results());
    }

    /** Adds the possible results. A deferral only delays, so the ballot says that it is over. */
    void addSteps(List<ModelState> steps) {
        Verdict verdict = decide(true, Set.of());
        // A diverged member does not wait again for a source that it has deferred to.
        boolean timedOut =
                verdict instanceof Verdict.CatchUp
                        || verdict instanceof Verdict.Lead lead && lead.leftBehind().isPresent();
        if (verdict instanceof Verdict.CatchUp catchUp) {
            fetch(catchUp).ifPresent(steps::add);
            verdict = decide(true, ALL);
        }
        if (verdict instanceof Verdict.Lead) {
            ModelState next =
                    s.after(
                            name(me)
                                    + " wins with "
                                    + responders()
                                    + (timedOut ? " after its catch-up timed out" : ""));
            checkWinner(next, timedOut);
            if (s.elections > 0) {
                steps.add(beginTerm(next));
            }
        }
    }

    /** Whether this member wins without a deferral timeout if all others are nofailover. */
    boolean winsAfterCatchUp() {
        Verdict verdict = decide(false, Set.of());
        return verdict instanceof Verdict.CatchUp catchUp
                ? fetch(catchUp)
                        .map(
                                next ->
                                        new ModelElection(bounds, cache, next, me, responding)
                                                .winsAfterCatchUp())
                        .orElseGet(() -> decide(false, ALL) instanceof Verdict.Lead)
                : verdict instanceof Verdict.Lead;
    }

    private String responders() {
        if (responding.size() == 1) {
            return "no response";
        }
        return responding.size() == 2
                ? "a response from " + name(responding.get(1))
                : "all responses";
    }

    private static String name(int member) {
        return ModelState.NAMES.get(member);
    }

    private Verdict decide(boolean othersWilling, Set<String> catchUpOver) {
        int variant = (othersWilling ? 2 : 0) + (catchUpOver.isEmpty() ? 0 : 1);
        if (results.verdicts[variant] == null) {
            results.verdicts[variant] = runElection(othersWilling, catchUpOver);
        }
        return results.verdicts[variant];
    }

    private Verdict runElection(boolean othersWilling, Set<String> catchUpOver) {
        Set<String> deferralOver = othersWilling ? ALL : Set.of();
        List<Contender> others =
                responding.stream()
                        .filter(i -> i != me)
                        .map(i -> contender(i, othersWilling))
                        .toList();
        Ballot.Policy policy =
                new Ballot.Policy(
                        bounds.synchronous(),
                        false,
                        false,
                        0,
                        Long.MAX_VALUE,
                        Lsn.ZERO,
                        Optional.empty());
        return Election.decide(
                new Ballot(
                        contender(me, true),
                        others,
                        recorded,
                        policy,
                        s.request,
                        deferralOver,
                        catchUpOver,
                        Map.of(),
                        Map.of(),
                        Optional.empty()));
    }

    private Contender contender(int member, boolean willing) {
        WalPosition real = s.wals[member];
        WalPosition reported =
                switch (bounds.bug()) {
                    case UNDERSTATED_WAL -> member == me ? real : ModelWal.upTo(real.branch(), 1);
                    case NO_HISTORY ->
                            WalPosition.withoutHistory(real.branch().timeline(), real.end());
                    default -> real;
                };
        return new Contender(
                name(member),
                Optional.of(s.id(member)).filter(any -> bounds.bug() != ElectionModel.Bug.NO_IDS),
                Source.EXACT,
                Optional.of(reported),
                reported.end(),
                false,
                willing,
                1,
                Placement.NONE);
    }

    /** Empty if this member has diverged from the source, so that it cannot stream. */
    private Optional<ModelState> fetch(Verdict.CatchUp catchUp) {
        WalPosition source = s.wals[ModelState.NAMES.indexOf(catchUp.source().name())];
        if (source.equals(s.wals[me]) || !ModelWal.contains(source, s.wals[me])) {
            return Optional.empty();
        }
        ModelState next = s.after(name(me) + " fetches a record from " + catchUp.source().name());
        next.wals[me] = ModelWal.next(source.branch(), s.wals[me]);
        return Optional.of(next);
    }

    /** The term that the product begins when this member has acquired the lease. */
    private Term nextTerm() {
        Situations winner =
                Situations.member()
                        .as(name(me), s.id(me), s.wals[me])
                        .ledBy(name(me))
                        .leaseProvenBefore(Duration.ZERO)
                        .knowing(newest)
                        .configured("synchronous_mode", bounds.synchronous());
        s.dcs.history().map(ModelWal::historyKey).ifPresent(winner::history);
        s.dcs.floor().ifPresent(winner::floor);
        SyncState key = s.dcs.sync();
        key.leader()
                .ifPresent(
                        by ->
                                winner.published(
                                        by, key.quorum(), key.voters().toArray(String[]::new)));
        for (int i = 0; i < s.wals.length; i++) {
            if (responding.contains(i)) {
                winner.key(name(i), name(i), s.id(i), Optional.empty())
                        .peerOn(s.wals[i].branch().timeline(), name(i), s.wals[i].end().bytes());
            } else {
                winner.withoutKey(name(i));
            }
        }
        return Terms.begin(winner.now()).terms().newest().orElseThrow();
    }

    private ModelState beginTerm(ModelState next) {
        if (results.nextTerm == null) {
            results.nextTerm = nextTerm();
        }
        Term term = results.nextTerm;
        SyncState sync = term.sync();
        next.request = Optional.empty();
        next.elections--;
        next.terms[me] =
                new ModelState.Saved(term, (bounds.elections() - next.elections) * STAMPS_PER_TERM);
        next.leader = me;
        next.replacedKey =
                Optional.of(sync)
                        .filter(any -> bounds.synchronous() && recorded.syncSets().size() <= 1);
        return next;
    }

    // ---- the safety properties

    private void checkWinner(ModelState next, boolean timedOut) {
        if (s.rolledBack
                && responding.stream().allMatch(i -> s.terms[i].stamp() < s.newestNeededStamp)) {
            // No guarantee covers the past. Later commits must be safe again.
            next.acknowledged = wal(Branch.FIRST, 1);
            next.electedOnStaleState = true;
            next.step += " on stale state";
            return;
        }
        WalPosition own = s.wals[me];
        ElectionModel.require(
                ModelWal.contains(own, s.acknowledged), "an acknowledged commit is lost", next);
        if (s.electedOnStaleState) {
            return;
        }
        Branch current = lastInHistoryKey();
        boolean isAncestor = ModelWal.common(current, own).branch().equals(own.branch());
        ElectionModel.require(
                isAncestor || isLater(own.branch(), current),
                "a member on an abandoned branch wins",
                next);

        boolean laterPromotion =
                responding.stream()
                        .anyMatch(
                                i ->
                                        isLater(s.wals[i].branch(), current)
                                                || isLater(
                                                        s.terms[i].term().timelines().current(),
                                                        current));
        boolean hasAll =
                responding.stream()
                        .allMatch(i -> ModelWal.contains(own, ModelWal.common(current, s.wals[i])));
        ElectionModel.require(
                hasAll || bounds.synchronous() || timedOut || laterPromotion,
                "the winner lacks WAL that a responding member has",
                next);
    }

    /** The last promotion that the DCS shows, or that a responding member knows was there. */
    private Branch lastInHistoryKey() {
        Branch last = s.dcs.history().orElse(Branch.FIRST);
        for (Branch promotion : s.promotions) {
            Optional<Branch> tip = Optional.of(promotion.tip());
            if (isLater(promotion, last)
                    && responding.stream()
                            .anyMatch(i -> s.terms[i].term().timelines().inDcs().equals(tip))) {
                last = promotion;
            }
        }
        return last;
    }

    private boolean isLater(Branch branch, Branch than) {
        return s.promotions.indexOf(branch) > s.promotions.indexOf(than);
    }
}
