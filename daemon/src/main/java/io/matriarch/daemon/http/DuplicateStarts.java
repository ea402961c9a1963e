package io.matriarch.daemon.http;

import io.matriarch.spi.Ticker;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;

/**
 * The last host on which another daemon has tried to start under this member's name. That daemon
 * exits and cannot report anything itself. Thread-safe.
 */
final class DuplicateStarts {
    /** Covers several restarts of the other daemon by systemd. */
    private static final Duration REPORTED_FOR = Duration.ofMinutes(1);

    private record Attempt(InetAddress from, long at) {}

    private final Ticker ticker;
    private volatile Optional<Attempt> last = Optional.empty();

    DuplicateStarts(Ticker ticker) {
        this.ticker = ticker;
    }

    void record(InetAddress from) {
        last = Optional.of(new Attempt(from, ticker.nanos()));
    }

    /** The IP address of a recent attempt. */
    Optional<String> address() {
        return last.filter(attempt -> ticker.nanos() - attempt.at() < REPORTED_FOR.toNanos())
                .map(attempt -> attempt.from().getHostAddress());
    }
}
