package io.matriarch.postgres;

import io.matriarch.engine.model.HealthProbe;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.ServerState;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.ObservationPort;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.postgres.diagnostics.UpdatedStandbyCheck;
import io.matriarch.postgres.monitor.HealthProbes;
import io.matriarch.postgres.monitor.Observations;
import io.matriarch.postgres.monitor.ServerProbe;
import io.matriarch.postgres.os.Lanes;
import io.matriarch.postgres.replication.RecoveryPointProbe;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.MemberFiles;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.slots.SlotCopies;
import io.matriarch.postgres.wal.HistoryFile;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the observations of the HA loop to the threads that may wait for PostgreSQL. */
record LocalObservation(
        Supplier<Installation> installation,
        Lanes lanes,
        Scheduler scheduler,
        PostmasterTracker tracker,
        MemberFiles memberFiles,
        Observations observations,
        HealthProbes probes,
        ServerConfiguration configuration,
        SlotCopies slotCopies,
        RecoveryPointProbe recoveryPoint,
        UpdatedStandbyCheck updatedStandby)
        implements ObservationPort {
    private static final Logger log = LoggerFactory.getLogger(LocalObservation.class);

    @Override
    public void observe(Consumer<LocalState> to) {
        // This is the only call of each cycle. A standby needs the file also without the DCS.
        lanes.applying().execute(memberFiles.passwords()::restore);
        observations.ask(state -> scheduler.execute(() -> to.accept(state)));
    }

    @Override
    public void probe(HealthProbe probe, Runnable responded) {
        lanes.readers()
                .execute(
                        () -> {
                            try {
                                probes.run(probe);
                            } finally {
                                scheduler.execute(responded);
                            }
                        });
    }

    @Override
    public void probeServer(String connUrl, Duration budget, Consumer<ServerState> to) {
        new ServerProbe(installation, lanes.readers())
                .probe(connUrl, budget)
                .thenAccept(state -> scheduler.execute(() -> to.accept(state)));
    }

    @Override
    public void history(int timeline, Consumer<List<HistoryLine>> to) {
        lanes.readers()
                .execute(
                        () -> {
                            List<HistoryLine> lines = history(timeline);
                            scheduler.execute(() -> to.accept(lines));
                        });
    }

    private List<HistoryLine> history(int timeline) {
        try {
            return HistoryFile.read(
                    installation.get().dataPath(), timeline, installation.get().memberName());
        } catch (IOException | IllegalArgumentException e) {
            log.warn(
                    "could not read the history file of timeline {}: {}",
                    timeline,
                    ErrorText.of(e));
            return List.of();
        }
    }

    @Override
    public Optional<String> connUrl() {
        return tracker.lastSeen()
                .map(server -> installation.get().config().connUrl()); // reads no disk
    }

    @Override
    public Optional<Map<String, Object>> appliedConfig() {
        return configuration.applied();
    }

    @Override
    public Set<String> slotsAwaitingRestart() {
        return slotCopies.waiting();
    }

    @Override
    public Set<String> restartReasons() {
        Set<String> reasons = new TreeSet<>(ObservationPort.super.restartReasons());
        recoveryPoint.restartReason().ifPresent(reasons::add);
        return reasons;
    }

    @Override
    public boolean needsRestartToStream() {
        return updatedStandby.needsRestart();
    }
}
