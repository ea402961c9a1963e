package io.matriarch.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.spi.Deadline;
import io.matriarch.spi.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class LateResponseTest {
    private final List<String> aborted = new ArrayList<>();
    private final List<Long> measured = new ArrayList<>();
    private final LateResponse<String> late =
            new LateResponse<>(Deadline.after(Ticker.system(), Duration.ofHours(1)), measured::add);

    private CompletableFuture<String> timesOut(String name) {
        CompletableFuture<String> request = new CompletableFuture<>();
        assertThatThrownBy(() -> late.await(request, () -> aborted.add(name), 0))
                .isInstanceOf(TimeoutException.class);
        return request;
    }

    @Test
    void onlyTheFirstRequestStaysOpenAndItsResponseCounts() throws Exception {
        CompletableFuture<String> first = timesOut("first");
        timesOut("second");
        assertThat(aborted).containsExactly("second");
        first.complete("late");
        assertThat(measured).hasSize(1);
        assertThat(late.await(new CompletableFuture<>(), () -> aborted.add("third"), 0))
                .isEqualTo("late");
        assertThat(aborted).contains("third");
    }

    @Test
    void aRequestThatIsOvertakenIsAborted() throws Exception {
        timesOut("first");
        assertThat(late.await(CompletableFuture.completedFuture("fast"), () -> {}, 0))
                .isEqualTo("fast");
        assertThat(aborted).containsExactly("first");
    }

    @Test
    void aRequestThatHasFailedMakesRoomForTheNext() {
        timesOut("first").completeExceptionally(new IllegalStateException("connection reset"));
        timesOut("second");
        assertThat(aborted).isEmpty();
    }
}
