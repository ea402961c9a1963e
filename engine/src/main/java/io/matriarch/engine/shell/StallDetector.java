package io.matriarch.engine.shell;

import io.matriarch.engine.decide.lease.LeaseContext.LoopProgress;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.port.Scheduler;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Tells a stalled HA loop from one that could not run. It counts the time since the last cycle in
 * timer ticks, so a pause of the whole process counts as one tick, however long it was. A tick at
 * which the loop waits for a DCS read does not count, because that read has a timeout of its own.
 */
final class StallDetector {

    /** A busy machine can delay a working HA loop for less than this. */
    private static final Duration MIN_STALL = Duration.ofSeconds(3);

    /** The ticks that follow the first one, at which the next cycle is due. */
    private static final int LATE_TICKS = 3;

    private final Scheduler scheduler;
    private final BooleanSupplier awaitsDcs;
    private Scheduler.Cancellable timer = () -> {};
    private long overdueAt;
    private Duration tick;
    private int ticks;

    StallDetector(Scheduler scheduler, Settings settings, BooleanSupplier awaitsDcs) {
        this.scheduler = scheduler;
        this.awaitsDcs = awaitsDcs;
        restart(settings);
    }

    /** Call after each cycle that has completed. */
    void restart(Settings settings) {
        Duration sum = settings.loopWait().plus(settings.retryTimeout());
        Duration limit = sum.compareTo(MIN_STALL) < 0 ? MIN_STALL : sum;
        overdueAt = scheduler.nanos() + limit.toNanos();
        tick = Duration.ofNanos(limit.minus(settings.loopWait()).toNanos() / LATE_TICKS);
        ticks = 0;
        timer.cancel();
        timer = scheduler.after(settings.loopWait(), this::onTick);
    }

    private void onTick() {
        if (!awaitsDcs.getAsBoolean()) {
            ticks++;
        }
        if (ticks <= LATE_TICKS) {
            timer = scheduler.after(tick, this::onTick);
        }
    }

    LoopProgress progress() {
        if (ticks > LATE_TICKS) {
            return LoopProgress.STALLED;
        }
        return scheduler.nanos() - overdueAt < 0 ? LoopProgress.RUNNING : LoopProgress.DELAYED;
    }
}
