package io.matriarch.postgres.pooler;

import io.matriarch.engine.config.PoolersConfig;
import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.value.HostPort;
import io.matriarch.engine.port.PoolerStatus;
import io.matriarch.postgres.sql.SqlErrors;
import io.matriarch.spi.Deadline;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resumes one pooler if the daemon that paused it has died or hangs, because PgBouncer's pause
 * never expires. Every member runs one watcher for each pooler.
 *
 * <p>Two polls, the silence and the wait for a primary add up to 24 s, which keeps the documented
 * limit of 30 s.
 */
final class PauseWatcher implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(PauseWatcher.class);
    private static final Duration POLL = Duration.ofSeconds(2);
    private static final Duration OWNER_SILENCE = Duration.ofSeconds(8);
    private static final Duration PRIMARY_WAIT = Duration.ofSeconds(12);

    private final PoolersConfig config;
    private final Supplier<PostgresConfig> postgres;
    private final AdminConsole console;
    private final BooleanSupplier maintenance;
    private final CountDownLatch stopped = new CountDownLatch(1);

    /** The owners of the pause as of the last poll; empty if there is no pause to watch. */
    private Optional<Set<String>> owners = Optional.empty();

    private long ownersSince;
    private boolean failing;

    /**
     * @param maintenance whether the cluster may be in maintenance mode
     */
    PauseWatcher(
            PoolersConfig config,
            HostPort address,
            Supplier<PostgresConfig> postgres,
            BooleanSupplier maintenance) {
        this.postgres = postgres;
        this.config = config;
        this.console = AdminConsole.ofObserver(config, address);
        this.maintenance = maintenance;
    }

    void stop() {
        stopped.countDown();
    }

    @Override
    public void run() {
        try (console) {
            while (!stopped.await(POLL.toMillis(), TimeUnit.MILLISECONDS)) {
                poll();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void poll() throws InterruptedException {
        try {
            resumeIfAbandoned();
            if (failing) {
                LOG.info("monitoring of pooler \"{}\" has recovered", console.address());
            }
            failing = false;
        } catch (SQLException e) {
            if (!failing) {
                LOG.warn("{}", console.couldNot("monitor", SqlErrors.text(e)));
            }
            failing = true;
            owners = Optional.empty();
        }
    }

    private void resumeIfAbandoned() throws SQLException, InterruptedException {
        Marker marker = console.marker();
        if (!marker.set() || marker.held() && maintenance.getAsBoolean()) {
            owners = Optional.empty();
            return;
        }
        Optional<Set<String>> current = Optional.of(console.otherOwners());
        if (!current.equals(owners)) {
            owners = current;
            ownersSince = System.nanoTime();
        } else if (System.nanoTime() - ownersSince >= OWNER_SILENCE.toNanos()) {
            Deadline deadline = Deadline.after(System::nanoTime, PRIMARY_WAIT);
            PoolerStatus status =
                    Resumer.atPrimary(
                            console,
                            new RouteProbe(config, postgres.get()),
                            deadline::passed,
                            owners);
            owners = Optional.empty();
            status.warning().ifPresent(LOG::warn);
            if (status.state() == PoolerStatus.State.RUNNING) {
                LOG.warn(
                        "pooler \"{}\" was resumed because no daemon was responsible for its pause",
                        console.address());
            }
        }
    }
}
