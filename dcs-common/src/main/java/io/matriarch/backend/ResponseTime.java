package io.matriarch.backend;

import io.matriarch.spi.Ticker;
import java.time.Duration;
import java.util.Optional;

/**
 * How long one kind of request currently takes. A backend waits at least {@link #timeoutNanos}
 * before it sends a request again or closes a connection, so a slow DCS gets no extra work. One
 * fast response makes the timeout short again. Thread-safe.
 */
public final class ResponseTime {
    /** An older measurement must not slow down the failover from a dead server. */
    private static final Duration VALIDITY = Duration.ofMinutes(1);

    private record Sample(long nanos, long takenAt) {}

    private final Ticker ticker;
    private volatile Optional<Sample> last = Optional.empty();

    public ResponseTime(Ticker ticker) {
        this.ticker = ticker;
    }

    /** Records that a response took this long. */
    public void record(long nanos) {
        last = Optional.of(new Sample(nanos, ticker.nanos()));
    }

    /** Twice the last response time; zero if there is no recent one. */
    public long timeoutNanos() {
        return last.filter(sample -> ticker.nanos() - sample.takenAt() < VALIDITY.toNanos())
                .map(sample -> 2 * sample.nanos())
                .orElse(0L);
    }
}
