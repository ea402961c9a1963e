package io.matriarch.conformance;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.matriarch.spi.Deadline;
import io.matriarch.spi.Ticker;
import java.time.Duration;

/**
 * The time for one run of the suite. When it is used up, no further test starts, so that the run
 * ends with a report even on an overloaded machine.
 */
final class TimeBudget {
    private static final Duration USUAL = Duration.ofMinutes(12);
    private static final Duration USUAL_TTL = Duration.ofSeconds(3);
    private static final Duration UNLIMITED = Duration.ofDays(365);

    private final Duration total;
    private final Deadline end;

    private TimeBudget(Duration total) {
        this.total = total;
        this.end = Deadline.after(Ticker.system(), total);
    }

    /** Most tests last a multiple of the ttl. A user who asks for histories gets all of them. */
    static TimeBudget start(Duration ttl) {
        Integer minutes = Integer.getInteger("conformance.minutes");
        if (minutes != null) {
            return new TimeBudget(Duration.ofMinutes(minutes));
        }
        if (Integer.getInteger("conformance.histories") != null) {
            return new TimeBudget(UNLIMITED);
        }
        return new TimeBudget(
                USUAL.multipliedBy(Math.max(ttl.toMillis(), USUAL_TTL.toMillis()))
                        .dividedBy(USUAL_TTL.toMillis()));
    }

    /** No history starts after this deadline, so that time is left for the tests that follow. */
    Deadline forHistories() {
        return end.atMost(end.remaining().dividedBy(2));
    }

    boolean isUsedUp() {
        return end.passed();
    }

    /** Skips the test if the time is used up. */
    void assumeTimeLeft() {
        assumeTrue(
                !isUsedUp(),
                () ->
                        "not tested: the run has used up its %d minutes; allow more with the Java option -Dconformance.minutes=N"
                                .formatted(total.toMinutes()));
    }
}
