package io.matriarch.daemon.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.model.Explanation;
import io.matriarch.engine.model.Explanation.Leadership;
import io.matriarch.engine.model.Explanation.Succession;
import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.model.Rehearsal;
import io.matriarch.engine.model.RoleChange;
import io.matriarch.engine.port.Insight;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PracticeTest {
    /** Knows the cluster from the third question on. */
    private static final class Member implements Insight {
        final List<FailoverRequest> rehearsed = new ArrayList<>();
        final CountDownLatch rounds = new CountDownLatch(Practice.ROUNDS);
        int asked;

        @Override
        public CompletionStage<Explanation> explain() {
            asked++;
            return asked < 3
                    ? CompletableFuture.failedFuture(new IllegalStateException("knows nothing yet"))
                    : CompletableFuture.completedFuture(
                            new Explanation(
                                    "demo",
                                    "two",
                                    Optional.empty(),
                                    true,
                                    false,
                                    List.of(),
                                    Optional.of(new Leadership("one", Optional.empty(), 0, "")),
                                    List.of(),
                                    new Succession(
                                            List.of(), OptionalLong.empty(), Duration.ZERO, ""),
                                    Optional.empty(),
                                    "",
                                    Optional.empty(),
                                    List.of()));
        }

        @Override
        public CompletionStage<Rehearsal> rehearse(FailoverRequest request) {
            rehearsed.add(request);
            rounds.countDown();
            return CompletableFuture.completedFuture(
                    new Rehearsal(true, "", OptionalLong.empty(), "", List.of()));
        }

        @Override
        public List<RoleChange> changes() {
            return List.of();
        }
    }

    @Test
    void aMemberThinksASwitchoverThroughSomeTimesWhenItKnowsTheCluster() throws Exception {
        Member member = new Member();
        try (DecisionLane lane = new DecisionLane()) {
            new Practice(member, lane, Duration.ofMillis(1)).begin();
            assertThat(member.rounds.await(60, TimeUnit.SECONDS)).isTrue();
            CountDownLatch later = new CountDownLatch(1);
            lane.after(Duration.ofMillis(50), later::countDown);
            assertThat(later.await(60, TimeUnit.SECONDS)).isTrue();
        }
        assertThat(member.rehearsed)
                .as("and then leaves the others alone")
                .hasSize(Practice.ROUNDS)
                .containsOnly(FailoverRequest.of(Optional.of("one"), Optional.empty()));
    }
}
