package io.matriarch.engine.shell;

import io.matriarch.engine.decide.explain.Chronicle;
import io.matriarch.engine.decide.explain.Foresight;
import io.matriarch.engine.decide.explain.Rehearsals;
import io.matriarch.engine.decide.loop.Decision;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.DiscardedCommits;
import io.matriarch.engine.model.Explanation;
import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.model.Rehearsal;
import io.matriarch.engine.model.RoleChange;
import io.matriarch.engine.port.Insight;
import io.matriarch.engine.port.Journal;
import io.matriarch.engine.port.ObservationPort;
import io.matriarch.engine.port.PeerPort;
import io.matriarch.engine.port.Scheduler;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers explain and dry-run requests from fresh observations, and writes the journal. */
final class Explainer implements Insight {
    private static final Logger LOG = LoggerFactory.getLogger(Explainer.class);

    private final Scheduler scheduler;
    private final PeerPort peers;
    private final ObservationPort postgres;
    private final Supplier<Optional<Situation>> situation;
    private final Journal journal;
    private final ProblemMonitor problems;
    private final Chronicle chronicle = new Chronicle();

    /**
     * @param situation empty before the first look at PostgreSQL
     */
    Explainer(
            Scheduler scheduler,
            PeerPort peers,
            ObservationPort postgres,
            Supplier<Optional<Situation>> situation,
            Journal journal,
            ProblemMonitor problems) {
        this.scheduler = scheduler;
        this.peers = peers;
        this.postgres = postgres;
        this.situation = situation;
        this.journal = journal;
        this.problems = problems;
    }

    /** To be called on the decision lane after each decision. */
    void note(Situation s, Decision decision) {
        try {
            chronicle.after(s, decision).ifPresent(journal::add);
            for (DiscardedCommits commits : problems.discarded()) {
                Chronicle.discarded(s, commits, journal.changes()).ifPresent(journal::add);
            }
        } catch (RuntimeException | LinkageError e) {
            // A defect in what is written for people must not cost the lease.
            LOG.error("could not add a role change to the journal, please report it as a BUG", e);
        }
        problems.decided(s);
    }

    /** The HA loop does not wait for the many decisions that an explanation simulates. */
    @Override
    public CompletionStage<Explanation> explain() {
        CompletableFuture<ProblemMonitor.Result> checked = new CompletableFuture<>();
        scheduler.execute(() -> problems.request(checked));
        return checked.thenApplyAsync(
                result ->
                        Foresight.explain(
                                result.situation(),
                                journal.changes(),
                                result.problems(),
                                result.dcs()));
    }

    @Override
    public CompletionStage<Rehearsal> rehearse(FailoverRequest request) {
        CompletableFuture<Situation> surveyed = new CompletableFuture<>();
        scheduler.execute(() -> survey(surveyed));
        return surveyed.thenApplyAsync(s -> Rehearsals.of(s, request, problems.problems()));
    }

    @Override
    public List<RoleChange> changes() {
        return journal.changes();
    }

    private void survey(CompletableFuture<Situation> result) {
        Optional<Situation> known = situation.get();
        if (known.isEmpty()) {
            result.completeExceptionally(notReady());
            return;
        }
        Survey survey = new Survey(scheduler);
        survey.askMembers(known.get(), postgres, peers);
        survey.whenDone(() -> result.complete(survey.appliedTo(situation.get().orElseThrow())));
    }

    static IllegalStateException notReady() {
        return new IllegalStateException("this member has not checked the state of PostgreSQL yet");
    }
}
