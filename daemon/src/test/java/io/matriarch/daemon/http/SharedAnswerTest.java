package io.matriarch.daemon.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.rest.RequestTarget;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SharedAnswerTest {
    private static final Request REQUEST =
            new Request(
                    "GET",
                    RequestTarget.of("/cluster", ""),
                    Optional.empty(),
                    Optional.empty(),
                    InetAddress.getLoopbackAddress(),
                    false);

    private final List<CompletableFuture<Response>> begun = new ArrayList<>();
    private final SharedAnswer shared =
            new SharedAnswer(
                    request -> {
                        CompletableFuture<Response> work = new CompletableFuture<>();
                        begun.add(work);
                        return work;
                    });

    private CompletableFuture<Response> ask() {
        return shared.answer(REQUEST).toCompletableFuture();
    }

    @Test
    void whoeverComesLateGetsAnAnswerThatWasBegunAfterwards() {
        CompletableFuture<Response> first = ask();
        CompletableFuture<Response> second = ask();
        CompletableFuture<Response> third = ask();
        assertThat(begun).hasSize(1);

        begun.get(0).complete(Response.text(200, "old"));
        assertThat(first).isCompletedWithValueMatching(answer -> answer.body().equals("old"));
        assertThat(second).isNotDone();
        assertThat(begun).hasSize(2);

        begun.get(1).complete(Response.text(200, "new"));
        assertThat(second).isCompletedWithValueMatching(answer -> answer.body().equals("new"));
        assertThat(third).isCompletedWithValueMatching(answer -> answer.body().equals("new"));
        assertThat(ask()).isNotDone();
        assertThat(begun).hasSize(3);
    }

    @Test
    void whatFailsFailsForAllWhoWait() {
        CompletableFuture<Response> first = ask();
        CompletableFuture<Response> second = ask();
        begun.get(0).complete(Response.text(503, "silent"));
        assertThat(first).isCompletedWithValueMatching(answer -> answer.status() == 503);
        assertThat(second).isCompletedWithValueMatching(answer -> answer.status() == 503);

        CompletableFuture<Response> third = ask();
        begun.get(1).completeExceptionally(new IllegalStateException("a fault"));
        assertThat(third).isCompletedExceptionally();
        ask();
        assertThat(begun).hasSize(3);
    }

    @Test
    void onlyALimitedNumberOfRequestsWait() {
        for (int i = 0; i < 101; i++) {
            assertThat(ask()).isNotDone();
        }
        assertThat(ask()).isCompletedWithValueMatching(answer -> answer.status() == 503);

        begun.get(0).complete(Response.text(200, "done"));
        assertThat(ask()).isNotDone();
    }

    /** As when no thread can be had for it. */
    @Test
    void workThatCannotBeginHoldsUpNobodyWhoComesLater() {
        AtomicInteger attempts = new AtomicInteger();
        SharedAnswer refusing =
                new SharedAnswer(
                        request -> {
                            if (attempts.incrementAndGet() == 1) {
                                throw new InternalError("no thread");
                            }
                            return CompletableFuture.completedFuture(Response.text(200, "here"));
                        });
        assertThat(refusing.answer(REQUEST).toCompletableFuture()).isCompletedExceptionally();
        assertThat(refusing.answer(REQUEST).toCompletableFuture())
                .isCompletedWithValueMatching(answer -> answer.body().equals("here"));
    }
}
