package io.matriarch.engine.replication;

import io.matriarch.engine.port.ArchiveNeed;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Decides when a standby stops waiting for {@code restore_command}. While PostgreSQL waits for that
 * command, it does not replay its own WAL, connect to a primary or finish a promotion. The
 * decisions depend only on the sequence of arguments; there is no I/O.
 */
public sealed interface ArchiveWait {
    /** The timeout if {@code archive_stall_timeout} is not set. */
    Duration DEFAULT_TIMEOUT = Duration.ofSeconds(2);

    /** A retry loop can look like a transfer, so a request gets at most this many timeouts. */
    int TIMEOUTS_PER_REQUEST = 30;

    /**
     * One run of {@code restore_command}.
     *
     * @param id differs between two runs
     * @param stalled how long it has transferred no data
     * @param age how long it has run
     */
    record Request(long id, Duration stalled, Duration age) {
        public boolean exceeds(Duration timeout) {
            return stalled.compareTo(timeout) >= 0
                    || age.compareTo(timeout.multipliedBy(TIMEOUTS_PER_REQUEST)) >= 0;
        }
    }

    /**
     * One observation of the standby.
     *
     * @param now monotonic nanoseconds
     * @param timeout {@code archive_stall_timeout}
     * @param delivered the request before this one has restored its file
     * @param replaying the standby has read more WAL since the last observation
     * @param leader the leader, if its PostgreSQL runs
     */
    record Facts(
            long now,
            Optional<Duration> timeout,
            Optional<Request> request,
            boolean delivered,
            boolean replaying,
            boolean streaming,
            Optional<String> leader) {}

    /** The timeout of a wait that can end without data loss. */
    static Duration timeoutOrDefault(Optional<Duration> configured) {
        return configured.orElse(DEFAULT_TIMEOUT);
    }

    /** Whether the standby goes on without the archive now. */
    boolean skips(Facts facts);

    /**
     * A standby that is not being promoted. It skips the archive for a while, which loses nothing.
     * The timeout doubles until the standby streams, so a slow archive still serves a standby that
     * has no other source.
     */
    final class OfStandby implements ArchiveWait {
        /** Two of PostgreSQL's attempts to stream. */
        static final Duration PAUSE = Duration.ofSeconds(10);

        /** A hung archive delays streaming by the whole timeout when the primary returns. */
        private static final int MAX_DOUBLINGS = 5;

        private Optional<String> leader = Optional.empty();
        private OptionalLong pausedAt = OptionalLong.empty();
        private long notStreamingAt;
        private int doublings;

        @Override
        public boolean skips(Facts facts) {
            // A WAL receiver that finds its WAL removed also shows as streaming, for a moment.
            if (!facts.streaming() || facts.request().isPresent()) {
                notStreamingAt = facts.now();
            }
            if (!facts.leader().equals(leader) || facts.now() - notStreamingAt >= PAUSE.toNanos()) {
                doublings = 0;
            }
            leader = facts.leader();
            Duration timeout = timeoutOrDefault(facts.timeout()).multipliedBy(1L << doublings);
            if (pausedAt.isEmpty()) {
                if (facts.request().filter(request -> request.exceeds(timeout)).isPresent()) {
                    doublings = Math.min(doublings + 1, MAX_DOUBLINGS);
                    pausedAt = OptionalLong.of(facts.now());
                }
            } else if (facts.replaying() && !facts.streaming()) {
                // PostgreSQL would ask the archive again for each segment in pg_wal.
                pausedAt = OptionalLong.of(facts.now());
            } else if (facts.now() - pausedAt.getAsLong() >= PAUSE.toNanos()) {
                pausedAt = OptionalLong.empty();
            }
            return pausedAt.isPresent();
        }
    }

    /**
     * One promotion. An archive that delivers files is read to its end. All requests since the last
     * file share one timeout, because PostgreSQL asks for several files.
     */
    final class OfPromotion implements ArchiveWait {
        private final ArchiveNeed need;
        private Optional<Request> last = Optional.empty();
        private Duration failed = Duration.ZERO;
        private boolean skips;

        public OfPromotion(ArchiveNeed need) {
            this.need = need;
            this.skips = need == ArchiveNeed.NONE;
        }

        /**
         * Empty if the promotion waits without a limit, because it could lose commits otherwise.
         */
        public Optional<Duration> timeout(Optional<Duration> configured) {
            return switch (need) {
                case NONE, UNACKNOWLEDGED_COMMITS -> Optional.of(timeoutOrDefault(configured));
                case COMMITS_AFTER_SNAPSHOT -> configured;
                case ANY_COMMIT -> Optional.empty();
            };
        }

        @Override
        public boolean skips(Facts facts) {
            if (facts.delivered()) {
                failed = Duration.ZERO;
            } else if (last.isPresent()
                    && !last.map(Request::id).equals(facts.request().map(Request::id))) {
                failed = failed.plus(last.get().stalled());
            }
            last = facts.request();
            Optional<Duration> timeout = timeout(facts.timeout());
            if (last.isPresent() && timeout.isPresent()) {
                Request request = last.get();
                skips |=
                        new Request(request.id(), request.stalled().plus(failed), request.age())
                                .exceeds(timeout.get());
            }
            return skips;
        }
    }
}
