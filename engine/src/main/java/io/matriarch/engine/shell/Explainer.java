package io.matriarch.engine.shell;

import io.matriarch.engine.decide.explain.Chronicle;
import io.matriarch.engine.decide.explain.Foresight;
import io.matriarch.engine.decide.explain.Rehearsals;
import io.matriarch.engine.decide.rules.Decision;
import io.matriarch.engine.decide.state.PeerAnswer;
import io.matriarch.engine.decide.state.Situation;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Explanation;
import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.PeerStatus;
import io.matriarch.engine.model.Rehearsal;
import io.matriarch.engine.model.RoleChange;
import io.matriarch.engine.port.Insight;
import io.matriarch.engine.port.Journal;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.PeerPort;
import io.matriarch.engine.port.PostgresPort;
import io.matriarch.engine.port.Scheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks every member and the local server anew, for people who want to know why, and notes what this
 * one became. What comes in is kept apart from what decisions rest on.
 */
final class Explainer implements Insight {
    private static final Logger LOG = LoggerFactory.getLogger(Explainer.class);

    private static final Duration ANSWER = Duration.ofSeconds(2);

    /** Who has not answered by then is told of as silent. */
    private static final Duration PATIENCE = Duration.ofMillis(2500);

    private final Scheduler scheduler;
    private final PeerPort peers;
    private final PostgresPort postgres;
    private final Supplier<Optional<Situation>> situation;
    private final Journal journal;
    private final Chronicle chronicle = new Chronicle();

    /**
     * @param situation empty before the first look at PostgreSQL
     */
    Explainer(
            Scheduler scheduler,
            PeerPort peers,
            PostgresPort postgres,
            Supplier<Optional<Situation>> situation,
            Journal journal) {
        this.scheduler = scheduler;
        this.peers = peers;
        this.postgres = postgres;
        this.situation = situation;
        this.journal = journal;
    }

    /** To be called on the decision lane after each decision. */
    void note(Situation s, Decision decision) {
        try {
            chronicle.after(s, decision).ifPresent(journal::add);
        } catch (RuntimeException | LinkageError e) {
            // A defect in what is written for people must not cost the lease.
            LOG.error("could not add a role change to the journal, please report it as a BUG", e);
        }
    }

    @Override
    public CompletionStage<Explanation> explain() {
        return ask(s -> Foresight.explain(s, journal.changes()));
    }

    @Override
    public CompletionStage<Rehearsal> rehearse(FailoverRequest request) {
        return ask(s -> Rehearsals.of(s, request));
    }

    @Override
    public List<RoleChange> changes() {
        return journal.changes();
    }

    private <T> CompletionStage<T> ask(Function<Situation, T> judge) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        scheduler.execute(() -> new Round<>(judge, answer).begin());
        return answer;
    }

    /** One question to all. */
    private final class Round<T> {
        private final Function<Situation, T> judge;
        private final CompletableFuture<T> to;
        private final Map<String, Optional<PeerStatus>> answers = new HashMap<>();
        private Optional<LocalState> local = Optional.empty();
        private int awaited;

        Round(Function<Situation, T> judge, CompletableFuture<T> to) {
            this.judge = judge;
            this.to = to;
        }

        void begin() {
            List<Member> others = others();
            others.forEach(member -> answers.put(member.name(), Optional.empty()));
            awaited = others.size() + 1;
            scheduler.after(PATIENCE, this::tell);
            postgres.observe(
                    state -> {
                        local = Optional.of(state);
                        arrived();
                    });
            for (Member member : others) {
                peers.probe(
                        member,
                        ANSWER,
                        status -> {
                            answers.put(member.name(), status);
                            arrived();
                        });
            }
        }

        private List<Member> others() {
            Optional<Situation> known = situation.get();
            Optional<ClusterView> view = known.flatMap(s -> s.view().or(s::lastView));
            return view.map(
                            seen ->
                                    seen.members().values().stream()
                                            .filter(m -> !m.name().equals(known.get().me().name()))
                                            .toList())
                    .orElse(List.of());
        }

        private void arrived() {
            awaited--;
            if (awaited == 0) {
                tell();
            }
        }

        private void tell() {
            if (to.isDone()) {
                return;
            }
            try {
                Situation known =
                        situation
                                .get()
                                .orElseThrow(
                                        () ->
                                                new IllegalStateException(
                                                        "this member has not checked the state of PostgreSQL yet"));
                Map<String, PeerAnswer> fresh = new HashMap<>();
                answers.forEach(
                        (name, status) ->
                                fresh.put(name, new PeerAnswer(known.now(), false, status)));
                Situation seen = known.asked(fresh, local.orElse(known.local()));
                // Many decisions are gone through for it, and the lease does not wait for that.
                to.completeAsync(() -> judge.apply(seen));
            } catch (RuntimeException e) {
                // Whoever asked is told; a defect in the answer must not touch the decisions.
                to.completeExceptionally(e);
            }
        }
    }
}
