package io.matriarch.postgres.lifecycle;

import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.StopMode;
import io.matriarch.postgres.os.ProcFs;
import io.matriarch.postgres.server.Callbacks;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.server.ServerLifecycle;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Suspends and resumes the primary. Only the guardian sends the signals, so a suspended server
 * always has a process that ends it in time, and a frozen daemon cannot resume it too late. A
 * server that the guardian does not suspend is fenced. Any thread may call, and no call blocks.
 */
public final class Suspension {
    private static final Logger LOG = LoggerFactory.getLogger(Suspension.class);

    /** The guardian's limit is later than the HA loop's, which logs why it kills the server. */
    private static final Duration HEAD_START = Duration.ofSeconds(1);

    /** A daemon that is late needs this long to learn that the guardian has acted in time. */
    private static final Duration MIN_PATIENCE = Duration.ofMillis(500);

    /** For the first cycle of a daemon that starts beside a suspended primary. */
    private static final Duration STARTUP = Duration.ofSeconds(10);

    private final PostmasterTracker tracker;
    private final ServerLifecycle lifecycle;
    private final Guardian guardian;
    private final Fencing fencing;
    private final Callbacks callbacks;
    private final ScheduledExecutorService timer;
    private final Supplier<List<Long>> walSenders;
    private final BooleanSupplier keepsAddress;
    private final Runnable changed;
    private volatile Duration grace = Duration.ZERO;

    /**
     * @param walSenders the PIDs of the physical WAL senders, as last observed
     * @param keepsAddress a suspended primary would keep the virtual IP address; it is fenced then
     * @param changed runs when the server has been suspended or resumed
     */
    public Suspension(
            PostmasterTracker tracker,
            ServerLifecycle lifecycle,
            Guardian guardian,
            Fencing fencing,
            Callbacks callbacks,
            ScheduledExecutorService timer,
            Supplier<List<Long>> walSenders,
            BooleanSupplier keepsAddress,
            Runnable changed) {
        this.tracker = tracker;
        this.lifecycle = lifecycle;
        this.guardian = guardian;
        this.fencing = fencing;
        this.callbacks = callbacks;
        this.timer = timer;
        this.walSenders = walSenders;
        this.keepsAddress = keepsAddress;
        this.changed = changed;
        guardian.whenSuspended(this::suspended);
    }

    /** See {@link io.matriarch.engine.port.FencingPort#allowSuspension}. */
    public void allow(Duration next) {
        grace = next.isPositive() && keepsAddress.getAsBoolean() ? Duration.ZERO : next;
        guardian.allowSuspension(grace, walSenders.get());
    }

    public boolean isOn() {
        return lifecycle.state() == MemberState.SUSPENDED;
    }

    /** Takes over a primary that the guardian of the previous daemon has suspended. */
    public void adopt() {
        boolean stopped =
                tracker.lastSeen()
                        .flatMap(postmaster -> ProcFs.stat(postmaster.pid()))
                        .filter(stat -> stat.state() == 'T')
                        .isPresent();
        if (stopped && lifecycle.role() == Role.PRIMARY) {
            lifecycle.report(ServerLifecycle.Event.SUSPENDED);
            suspend(STARTUP, Duration.ZERO);
        }
    }

    /** Suspends the server if the HA loop has allowed that, and returns whether it has. */
    boolean suspendIfAllowed(Duration budget) {
        Duration allowed = grace;
        if (allowed.isPositive()) {
            suspend(budget.plus(allowed), budget);
        }
        return allowed.isPositive();
    }

    /** See {@link io.matriarch.engine.port.FencingPort#suspend}. */
    public void suspend(Duration limit, Duration budget) {
        if (keepsAddress.getAsBoolean()) {
            failed(
                    isOn() ? StopMode.KILL : StopMode.FAST,
                    budget,
                    "the service matriarch-virtual-ip is too old for a suspension; run"
                            + " \"matriarchctl apply\" to replace it");
            return;
        }
        long deadline = System.nanoTime() + budget.toNanos();
        // The last quarter of the budget belongs to the kill.
        long patience = Math.max(budget.toNanos() / 4 * 3, MIN_PATIENCE.toNanos());
        Future<?> timeout =
                timer.schedule(
                        () -> {
                            if (!isOn()) {
                                failed(
                                        StopMode.KILL,
                                        Duration.ZERO,
                                        "the guardian did not respond in time");
                            }
                        },
                        patience,
                        TimeUnit.NANOSECONDS);
        guardian.suspend(limit.plus(HEAD_START))
                .thenAccept(
                        suspended -> {
                            if (timeout.cancel(false) && !suspended) {
                                Duration left =
                                        Duration.ofNanos(Math.max(0, deadline - System.nanoTime()));
                                failed(
                                        StopMode.FAST,
                                        left,
                                        "the guardian is missing or could not suspend it");
                            }
                        });
    }

    /** See {@link io.matriarch.engine.port.FencingPort#resume}. */
    public void resume() {
        guardian.resume(
                () -> {
                    if (isOn()) {
                        long millis = (System.nanoTime() - lifecycle.status().since()) / 1_000_000;
                        lifecycle.report(ServerLifecycle.Event.RESUMED);
                        changed.run();
                        callbacks.call(Callbacks.Event.ON_START, Role.PRIMARY);
                        LOG.info(
                                "PostgreSQL has resumed after a suspension of {} s",
                                millis / 1000.0);
                    }
                });
    }

    private void suspended() {
        if (isOn()) {
            return;
        }
        lifecycle.report(ServerLifecycle.Event.SUSPENDED);
        if (isOn()) {
            changed.run();
            // A script that manages an address must remove it before another member takes over.
            callbacks.call(Callbacks.Event.ON_STOP, Role.PRIMARY);
        } else {
            fence(StopMode.KILL, Duration.ZERO, "it was suspended during its start or shutdown");
        }
    }

    /** The HA loop may have killed the server since the request, and started a standby. */
    private void failed(StopMode mode, Duration budget, String why) {
        if (isOn() || lifecycle.state() == MemberState.RUNNING) {
            fence(mode, budget, why);
        }
    }

    private void fence(StopMode mode, Duration budget, String why) {
        boolean running = tracker.lastSeen().isPresent();
        allow(Duration.ZERO);
        fencing.fence(mode, budget, changed);
        if (running) {
            LOG.error("stopping PostgreSQL because {}", why);
        }
    }
}
