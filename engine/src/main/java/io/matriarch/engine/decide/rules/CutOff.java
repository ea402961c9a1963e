package io.matriarch.engine.decide.rules;

import io.matriarch.engine.decide.state.LeaderMemory.Reached;
import io.matriarch.engine.decide.state.Situation;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A primary that reaches neither the store nor a standby. Nobody will ever see what it writes: its
 * lease will pass on to a member that has none of it.
 */
public final class CutOff {
    /** Between two looks at a primary lie two seconds: one may fall between two confirmations. */
    private static final Duration QUIET = Duration.ofSeconds(3);

    private CutOff() {}

    /** Writes must end: there has been nobody to hear of them for retry_timeout. */
    public static boolean isOver(Situation s) {
        OptionalLong since = since(s);
        return since.isPresent()
                && !commitsWait(s)
                && (s.othersMayLead() || knowsOthersOnlyByAsking(s))
                && s.now() - since.getAsLong() >= stopDelay(s).toNanos()
                && s.now() - s.silentSince().getAsLong() >= stopDelay(s).dividedBy(2).toNanos();
    }

    /** A daemon that began while the store was silent has seen no member's record. */
    private static boolean knowsOthersOnlyByAsking(Situation s) {
        return s.lastView().isEmpty() && !s.lease().acknowledgements().objection().isEmpty();
    }

    /** The end of a short lease comes sooner than one can be sure. */
    public static Duration stopDelay(Situation s) {
        Duration retryTimeout = s.settings().retryTimeout();
        return retryTimeout.compareTo(QUIET) < 0 ? QUIET : retryTimeout;
    }

    /**
     * Since when there is nobody. A standby that confirmed shortly before the store last answered,
     * or after it, tells the moment; else it is that of the first question without an answer. While
     * all members agree that it leads nobody else will, so that what it writes stays.
     */
    private static OptionalLong since(Situation s) {
        if (s.silentSince().isEmpty()) {
            return OptionalLong.empty();
        }
        long since =
                lostTogether(s)
                        .map(confirmed -> Math.max(confirmed, s.lease().renewedAt().orElseThrow()))
                        .orElse(s.silentSince().getAsLong());
        return OptionalLong.of(
                Math.max(since, s.lease().acknowledgements().agreedAt().orElse(since)));
    }

    /** When a standby last confirmed, if the store has not outlived that by more than a look. */
    private static Optional<Long> lostTogether(Situation s) {
        return s.memory()
                .leader()
                .confirmed()
                .map(Reached::at)
                .filter(
                        at ->
                                s.lease()
                                        .renewedAt()
                                        .filter(proven -> proven - at < QUIET.toNanos())
                                        .isPresent());
    }

    /** The standbys have fallen silent, and the store was not asked since: is it silent, too? */
    public static boolean isPossible(Situation s) {
        return !commitsWait(s)
                && lostTogether(s).filter(at -> s.now() - at >= QUIET.toNanos()).isPresent();
    }

    /** Then an isolated primary acknowledges no commit, so an early stop would save none. */
    private static boolean commitsWait(Situation s) {
        return s.local().status().filter(status -> status.synchronous().enforced()).isPresent();
    }
}
