package io.matriarch.backend;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Only closing ends a watch's thread. */
class WatchThreadTest {
    private final AtomicInteger told = new AtomicInteger();
    private final WatchThread thread =
            new WatchThread(
                    "Store",
                    hint -> {
                        told.incrementAndGet();
                        throw new IllegalStateException("a bad listener");
                    });

    @Test
    void aWatchThatFailsIsStartedAgainUntilItIsClosed() throws InterruptedException {
        AtomicInteger watches = new AtomicInteger();
        CompletableFuture<Thread> second = new CompletableFuture<>();
        thread.start(
                () -> {
                    if (watches.incrementAndGet() == 1) {
                        throw new IllegalStateException("a bad watch");
                    }
                    second.complete(Thread.currentThread());
                    return Duration.ofDays(1);
                });
        Thread running = second.orTimeout(1, TimeUnit.MINUTES).join();
        assertThat(running.isDaemon()).isTrue();
        thread.close();
        running.join();
        assertThat(watches).hasValue(2);
    }

    @Test
    void aListenerMayFailAndHearsNothingAfterTheEnd() {
        thread.tell(Set.of());
        thread.close();
        thread.tell(Set.of());
        assertThat(told).hasValue(1);
    }
}
