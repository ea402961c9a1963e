package io.matriarch.engine.shell;

import io.matriarch.engine.decide.lease.DcsTimeout;
import io.matriarch.engine.model.Settings;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Derives the timeout of DCS calls from how long recent ones took. A call that is given up and
 * repeated only adds to the load of a slow DCS. All times are monotonic nanoseconds.
 */
final class DcsLatency {

    /** How long a slow or failed call counts. */
    private static final long WINDOW = Duration.ofSeconds(30).toNanos();

    /** No timeout grows beyond the default of {@code retry_timeout}. */
    private static final long LONGEST = Duration.ofSeconds(10).toNanos();

    /** A call can wait for a read and two writes that were submitted before it. */
    private static final int CALLS_IN_A_ROW = 4;

    /** Without a response the DCS may as well be unreachable, so the timeout grows only once. */
    private static final int AFTER_FAILURE = 3;

    private final RecentMaximum responses = new RecentMaximum();
    private final RecentMaximum failures = new RecentMaximum();

    void callEnded(long startedAt, long now, boolean responded) {
        (responded ? responses : failures).add(now - startedAt, now);
    }

    DcsTimeout timeout(Settings settings, long now) {
        long configured = settings.retryTimeout().toNanos();
        long response = responses.at(now);
        long failure = Math.min(failures.at(now), configured);
        long needed = Math.max(CALLS_IN_A_ROW * response, AFTER_FAILURE * failure);
        long limit = Math.min(settings.ttl().toNanos(), LONGEST);
        return new DcsTimeout(
                settings.retryTimeout(),
                Duration.ofNanos(Math.max(configured, Math.min(needed, limit))),
                response > configured / 2);
    }

    /** The longest duration within the window. */
    private static final class RecentMaximum {
        private record Sample(long duration, long endedAt) {}

        /** Each sample is shorter and newer than the one before it. */
        private final Deque<Sample> samples = new ArrayDeque<>();

        void add(long duration, long now) {
            while (!samples.isEmpty() && samples.getLast().duration() <= duration) {
                samples.removeLast();
            }
            samples.addLast(new Sample(duration, now));
        }

        long at(long now) {
            while (!samples.isEmpty() && now - samples.getFirst().endedAt() >= WINDOW) {
                samples.removeFirst();
            }
            return samples.isEmpty() ? 0 : samples.getFirst().duration();
        }
    }
}
