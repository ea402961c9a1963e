package io.matriarch.engine.simulation;

import io.matriarch.engine.port.Scheduler;
import java.time.Duration;

/** A new cluster gets its first primary in time: P1, or P5 if a fault interrupts the bootstrap. */
final class BootstrapCheck implements World.Watcher {
    private static final Duration BOOTSTRAP = Duration.ofSeconds(90);

    private final Cluster cluster;
    private final Duration afterFault;
    private Scheduler.Cancellable deadline;
    private boolean served;

    BootstrapCheck(Cluster cluster, Timing timing) {
        this.cluster = cluster;
        this.afterFault = BOOTSTRAP.plusSeconds(2L * (timing.ttl() + timing.loopWait()));
        this.deadline = failAfter("P1", BOOTSTRAP);
    }

    /** The claim on the initialize key can outlive its member, so the others need more time. */
    void faultInjected() {
        if (!served) {
            deadline.cancel();
            deadline = failAfter("P5", afterFault);
        }
    }

    private Scheduler.Cancellable failAfter(String check, Duration limit) {
        World world = cluster.world();
        return world.after(limit, () -> world.violated(check, "no first primary within " + limit));
    }

    @Override
    public void until(long time) {
        // Only an event can produce a primary.
    }

    @Override
    public void after() {
        if (!served && cluster.servingPrimary().isPresent()) {
            served = true;
            deadline.cancel();
        }
    }
}
