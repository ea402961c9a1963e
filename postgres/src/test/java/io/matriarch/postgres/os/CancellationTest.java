package io.matriarch.postgres.os;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CancellationTest {
    private final Cancellation cancellation = new Cancellation();

    @Test
    void awaitPassesOnTheResultOrTheError() throws IOException {
        assertThat(cancellation.await(() -> "done")).isEqualTo("done");
        assertThatThrownBy(
                        () ->
                                cancellation.await(
                                        () -> {
                                            throw new IOException("disk full");
                                        }))
                .hasMessage("disk full");
    }

    @Test
    void aCancellationEndsTheWaitForABlockedCall() {
        CompletableFuture<String> blocked = new CompletableFuture<>();
        try {
            assertThatThrownBy(
                            () ->
                                    cancellation.await(
                                            () -> {
                                                cancellation.cancel();
                                                return blocked.get();
                                            }))
                    .hasMessage("the step was cancelled");
        } finally {
            blocked.complete("late");
        }
    }
}
