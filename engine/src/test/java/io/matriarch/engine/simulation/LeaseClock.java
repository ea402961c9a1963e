package io.matriarch.engine.simulation;

import io.matriarch.spi.Ticker;
import java.time.Duration;

/** By which a store ends leases. It is never ahead of true time, and may stand still. */
final class LeaseClock implements Ticker {
    private final Ticker truth;
    private double pace = 1;
    private long shown;

    /** The true instant from which it goes on from what is shown. */
    private long from;

    LeaseClock(Ticker truth) {
        this.truth = truth;
    }

    @Override
    public long nanos() {
        return shown + (long) (Math.max(0, truth.nanos() - from) * pace);
    }

    void pace(double secondsInATrueOne) {
        rest(Duration.ZERO);
        pace = secondsInATrueOne;
    }

    /** Stands still for so long from now, whatever it was told before. */
    void rest(Duration time) {
        shown = nanos();
        from = truth.nanos() + time.toNanos();
    }

    /** A true instant at which it has reached this, if nothing holds it up. */
    long trueTime(long nanos) {
        return from + (long) Math.ceil((nanos - shown) / pace) + (pace < 1 ? 1 : 0);
    }
}
