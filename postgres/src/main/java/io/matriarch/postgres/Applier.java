package io.matriarch.postgres;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.port.Fault;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Runs the {@link RoutineDuties} after a cycle of the HA loop, unless an action runs. */
final class Applier {
    private final List<Duty> duties;
    private final Executor thread;
    private final BooleanSupplier actionRuns;
    private final AtomicReference<Optional<Duty.Cycle>> waiting =
            new AtomicReference<>(Optional.empty());

    Applier(List<Duty> duties, Executor thread, BooleanSupplier actionRuns) {
        this.duties = duties;
        this.thread = thread;
        this.actionRuns = actionRuns;
    }

    /** Returns immediately. Of several cycles that wait, only the newest counts. */
    void apply(Settings settings, Optional<ClusterView> view) {
        waiting.set(Optional.of(new Duty.Cycle(settings, view)));
        again();
    }

    /** For duties that must also run while the HA loop passes on no cycle. */
    void repeat(ScheduledExecutorService timer, Duration interval, Supplier<Settings> settings) {
        timer.scheduleWithFixedDelay(
                () -> apply(settings.get(), Optional.empty()),
                interval.toNanos(),
                interval.toNanos(),
                TimeUnit.NANOSECONDS);
    }

    /** Call when an action has ended, for the cycle that has waited for it. */
    void again() {
        thread.execute(this::run);
    }

    /** The duties whose last attempt has failed. */
    Optional<Fault> fault() {
        return duties.stream()
                .flatMap(duty -> duty.failure().stream())
                .reduce((first, next) -> first + "; " + next)
                .map(failures -> Fault.of(Fault.Kind.FAILING_DUTY, failures));
    }

    private void run() {
        if (!actionRuns.getAsBoolean()) {
            waiting.getAndSet(Optional.empty())
                    .ifPresent(cycle -> duties.forEach(duty -> duty.run(cycle)));
        }
    }
}
