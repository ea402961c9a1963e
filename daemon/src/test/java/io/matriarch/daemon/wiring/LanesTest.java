package io.matriarch.daemon.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.conformance.memory.MemoryDcsProvider;
import io.matriarch.conformance.memory.MemoryStore;
import io.matriarch.engine.port.StoreAnswer;
import io.matriarch.engine.port.StorePort.Lane;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsConfig;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.Scope;
import io.matriarch.spi.Section;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LanesTest {
    /** Of calls that come in time, also where the machine stands still for a moment. */
    private static final Duration AMPLE = Duration.ofSeconds(60);

    private static final Scope SCOPE = new Scope("/service", "demo");
    private final DecisionLane decision = new DecisionLane();
    private final Dcs dcs =
            new MemoryDcsProvider(new MemoryStore(decision))
                    .open(
                            new DcsConfig(
                                    SCOPE,
                                    Optional.empty(),
                                    new Section("memory", Map.of()),
                                    DcsSettings.defaults(),
                                    decision),
                            hint -> {});
    private final AtomicInteger calls = new AtomicInteger();
    private final StoreLanes lanes = new StoreLanes(dcs, SCOPE, decision, calls::incrementAndGet);

    @AfterEach
    void close() {
        lanes.close();
        dcs.close();
        decision.close();
    }

    @Test
    void answersArriveOnTheDecisionLane() throws Exception {
        CompletableFuture<String> thread = new CompletableFuture<>();
        lanes.submit(
                Lane.VIEW,
                AMPLE,
                (store, deadline) -> store.read(SCOPE, deadline),
                answer ->
                        thread.complete(
                                answer.answer().isPresent() + Thread.currentThread().getName()));
        assertThat(thread.get(60, TimeUnit.SECONDS)).isEqualTo("truedecision");
    }

    /** Whoever hears of what the loop wrote must not be shown what was there before. */
    @Test
    void theOnlookerKnowsOfACallBeforeItsAnswerIsHeard() throws Exception {
        CompletableFuture<Integer> known = new CompletableFuture<>();
        lanes.submit(
                Lane.LEASE,
                AMPLE,
                (store, deadline) -> true,
                answer -> known.complete(calls.get()));
        assertThat(known.get(60, TimeUnit.SECONDS)).isEqualTo(1);
        failure(new DcsException.OutcomeUnknown("it may have been written"));
        assertThat(calls).hasValue(2);
    }

    @Test
    void everyFailureIsAnAnswer() throws Exception {
        assertThat(failure(new DcsException.NotApplied("a")))
                .isEqualTo(new StoreAnswer.Failed<>(StoreAnswer.Kind.NOT_APPLIED, "a"));
        assertThat(failure(new DcsException.OutcomeUnknown("b")))
                .isEqualTo(new StoreAnswer.Failed<>(StoreAnswer.Kind.OUTCOME_UNKNOWN, "b"));
        assertThat(failure(new DcsException.Misconfigured("c")))
                .isEqualTo(new StoreAnswer.Failed<>(StoreAnswer.Kind.MISCONFIGURED, "c"));
        assertThat(failure(new IllegalStateException("d")))
                .isEqualTo(new StoreAnswer.Failed<>(StoreAnswer.Kind.OUTCOME_UNKNOWN, "d"));
    }

    private StoreAnswer<String> failure(RuntimeException thrown) throws Exception {
        CompletableFuture<StoreAnswer<String>> answer = new CompletableFuture<>();
        lanes.<String>submit(
                Lane.LEASE,
                AMPLE,
                (store, deadline) -> {
                    throw thrown;
                },
                answer::complete);
        return answer.get(60, TimeUnit.SECONDS);
    }

    @Test
    void aStuckCallDelaysNeitherItsAnswerNorTheOtherLane() throws Exception {
        CountDownLatch entered = new CountDownLatch(1);
        CountDownLatch stuck = new CountDownLatch(1);
        List<String> heard = new CopyOnWriteArrayList<>();

        CompletableFuture<StoreAnswer<Boolean>> second = new CompletableFuture<>();
        CompletableFuture<StoreAnswer<Boolean>> other = new CompletableFuture<>();
        int attempts = 0;
        // On a busy machine, the deadline can pass before the call has begun.
        while (entered.getCount() > 0) {
            attempts++;
            CompletableFuture<StoreAnswer<Boolean>> first = new CompletableFuture<>();
            lanes.submit(
                    Lane.VIEW,
                    Duration.ofMillis(200),
                    (store, deadline) -> {
                        entered.countDown();
                        try {
                            return stuck.await(10, TimeUnit.MINUTES);
                        } catch (InterruptedException e) {
                            Thread.currentThread().interrupt();
                            return false;
                        }
                    },
                    answer -> {
                        heard.add("first");
                        first.complete(answer);
                    });
            assertThat(first.get(60, TimeUnit.SECONDS).answer()).isEmpty();
        }
        lanes.submit(
                Lane.VIEW,
                Duration.ofMillis(100),
                (store, deadline) -> heard.add("called too late"),
                second::complete);
        lanes.submit(Lane.LEASE, AMPLE, (store, deadline) -> true, other::complete);
        assertThat(other.get(60, TimeUnit.SECONDS).answer()).contains(true);

        assertThat(second.get(60, TimeUnit.SECONDS).answer()).isEmpty();
        stuck.countDown();
        CompletableFuture<StoreAnswer<Boolean>> third = new CompletableFuture<>();
        lanes.submit(Lane.VIEW, AMPLE, (store, deadline) -> true, third::complete);
        assertThat(third.get(60, TimeUnit.SECONDS).answer()).contains(true);
        assertThat(heard).containsOnly("first").hasSize(attempts);
    }

    @Test
    void aFailingTaskDoesNotEndTheLane() throws Exception {
        decision.execute(
                () -> {
                    throw new IllegalStateException("a test's own");
                });
        CompletableFuture<Boolean> after = new CompletableFuture<>();
        decision.after(Duration.ofMillis(10), () -> after.complete(true));
        assertThat(after.get(60, TimeUnit.SECONDS)).isTrue();
    }
}
