package io.matriarch.postgres;

import io.matriarch.engine.model.ArchiveProgress;
import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.WalPosition;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.postgres.archive.ArchiveOutbox;
import io.matriarch.postgres.monitor.Observations;
import io.matriarch.postgres.server.DcsCache;
import io.matriarch.postgres.server.LifecycleView;
import io.matriarch.postgres.slots.SlotMaintenance;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The duty that runs the {@link ArchiveOutbox}, and moves the member's slot as that says. It works
 * once for each read of the DCS. Without the DCS it must go on, or the slot would fill the disk.
 */
final class ArchiveRetention implements Duty.Work {
    private static final Logger LOG = LoggerFactory.getLogger(ArchiveRetention.class);

    /** The duty is also called at this interval. */
    static final Duration INTERVAL = Duration.ofSeconds(10);

    private record Inputs(Optional<ClusterView> view, Role role) {}

    private final LifecycleView lifecycle;
    private final DcsCache dcs;
    private final Observations observations;
    private final SlotMaintenance slots;
    private final ArchiveOutbox outbox;
    private Optional<Inputs> done = Optional.empty();
    private long doneAt;

    ArchiveRetention(
            LifecycleView lifecycle,
            DcsCache dcs,
            Observations observations,
            SlotMaintenance slots,
            ArchiveOutbox outbox) {
        this.lifecycle = lifecycle;
        this.dcs = dcs;
        this.observations = observations;
        this.slots = slots;
        this.outbox = outbox;
    }

    @Override
    public void run(Duty.Cycle cycle) throws IOException, SQLException {
        Optional<Inputs> inputs = Optional.of(new Inputs(dcs.view(), lifecycle.role()));
        boolean settled =
                inputs.equals(done) && System.nanoTime() - doneAt < INTERVAL.toNanos()
                        || done.isPresent() && outbox.isOff();
        if (settled) {
            return;
        }
        done = Optional.empty();
        Optional<Branch> branch =
                observations
                        .last()
                        .flatMap(LocalState::status)
                        .flatMap(PostgresStatus::wal)
                        .map(WalPosition::branch);
        slots.keepUnarchivedWal((sql, slot) -> outbox.plan(sql, dcs, branch, slot));
        done = inputs;
        doneAt = System.nanoTime();
    }

    /**
     * Call this on the duty's thread when the daemon stops. In maintenance mode, PostgreSQL keeps
     * running, and a slot that nothing advances would fill the disk.
     */
    void close() {
        if (dcs.paused() && outbox.archiveKeepsUp()) {
            try {
                slots.keepUnarchivedWal((_, _) -> Optional.empty());
            } catch (IOException | SQLException e) {
                LOG.warn(
                        "could not drop replication slot \"{}\": {}; drop it if the daemon stays stopped for long",
                        ArchiveProgress.SLOT,
                        ErrorText.of(e));
            }
        }
    }
}
