package io.matriarch.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.spi.DcsException;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.Ticker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The loop, on a clock that moves by one second with each attempt. */
class AttemptsTest {
    private final AtomicLong made = new AtomicLong();
    private final Ticker ticker = () -> TimeUnit.SECONDS.toNanos(made.get());
    private final Lifetime lifetime = new Lifetime("the store");

    private String call(int seconds, Function<Doubt, Optional<String>> each) {
        return new Attempts<String>(lifetime, Deadline.after(ticker, Duration.ofSeconds(seconds))) {
            @Override
            protected Optional<String> attempt() {
                made.incrementAndGet();
                return each.apply(doubt);
            }

            @Override
            protected DcsException unanswered() {
                return new DcsException.NotApplied("silent");
            }
        }.run();
    }

    @Test
    void theFirstAnswerEndsIt() {
        assertThat(call(9, doubt -> Optional.of("yes").filter(yes -> made.get() == 3)))
                .isEqualTo("yes");
        assertThat(made).hasValue(3);
    }

    @Test
    void allAttemptsSpendOneDeadline() {
        assertThatThrownBy(() -> call(4, doubt -> Optional.empty()))
                .isInstanceOf(DcsException.NotApplied.class);
        assertThat(made).hasValue(4);
    }

    @Test
    void nothingIsSentAfterTheDeadlineOrTheEnd() {
        assertThatThrownBy(() -> call(0, doubt -> Optional.of("yes"))).hasMessage("silent");
        lifetime.end();
        assertThatThrownBy(() -> call(9, doubt -> Optional.of("yes"))).hasMessage("silent");
        assertThat(made).hasValue(0);
    }

    @Test
    void oneAttemptThatMayHaveWrittenIsNotForgotten() {
        Function<Doubt, Optional<String>> firstIsLost =
                doubt -> {
                    doubt.raiseIf(made.get() == 1);
                    return Optional.empty();
                };
        assertThatThrownBy(() -> call(3, firstIsLost))
                .isInstanceOf(DcsException.OutcomeUnknown.class)
                .hasMessage("silent");
    }

    @Test
    void aRejectionIsLeftToTheCallerAlsoInDoubt() {
        Function<Doubt, Optional<String>> rejected =
                doubt -> {
                    doubt.raise();
                    throw new DoubtTest.Full(true);
                };
        assertThatThrownBy(() -> call(3, rejected)).isInstanceOf(Rejected.class);
    }

    @Test
    void aPauseEndsByTheDeadlineAnInterruptOrTheEnd() {
        Deadline far = Deadline.after(ticker, Duration.ofDays(1));
        lifetime.pause(Long.MAX_VALUE, Deadline.after(ticker, Duration.ofMillis(1)));
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> lifetime.pause(Long.MAX_VALUE, far))
                .hasMessage("interrupted while waiting for the store");
        assertThat(Thread.interrupted()).isTrue();
        lifetime.end();
        lifetime.pause(Long.MAX_VALUE, far);
    }

    @Test
    void pausesDoubleUpToALimitUnlessTheStoreIsAway() {
        Backoff backoff = new Backoff();
        assertThat(Stream.generate(backoff::next).limit(6).map(TimeUnit.NANOSECONDS::toMillis))
                .containsExactly(50L, 100L, 200L, 400L, 800L, 800L);
        assertThat(List.of(backoff.whileAway(), backoff.next())).containsOnly(Backoff.SHORTEST);
    }
}
