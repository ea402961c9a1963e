package io.matriarch.daemon.http;

import static io.matriarch.daemon.Waits.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StoreThreadsTest {
    @Test
    void workThatEndsInAnErrorIsAnswered() {
        try (StoreThreads threads = new StoreThreads()) {
            assertThat(
                            threads.answer(
                                    () -> {
                                        throw new StackOverflowError("a deep document");
                                    }))
                    .succeedsWithin(LIMIT)
                    .satisfies(answer -> assertThat(answer.status()).isEqualTo(500));
        }
    }
}
