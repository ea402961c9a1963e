package io.matriarch.postgres;

import io.matriarch.engine.model.HealthProbe;
import io.matriarch.engine.model.HistoryLine;
import io.matriarch.engine.model.ServerState;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.ObservationPort;
import io.matriarch.postgres.monitor.ServerProbe;
import io.matriarch.postgres.wal.HistoryFile;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the observations of the HA loop to the threads that may wait for PostgreSQL. */
record LocalObservation(PostgresWiring parts) implements ObservationPort {
    private static final Logger log = LoggerFactory.getLogger(LocalObservation.class);

    @Override
    public void observe(Consumer<LocalState> to) {
        // This is the only call of each cycle. A standby needs the file also without the DCS.
        parts.lanes.applying().execute(parts.memberFiles.passwords()::restore);
        parts.observations.ask(state -> parts.scheduler.execute(() -> to.accept(state)));
    }

    @Override
    public void probe(HealthProbe probe, Runnable responded) {
        parts.lanes
                .readers()
                .execute(
                        () -> {
                            try {
                                parts.probes.run(probe);
                            } finally {
                                parts.scheduler.execute(responded);
                            }
                        });
    }

    @Override
    public void probeServer(String connUrl, Duration budget, Consumer<ServerState> to) {
        new ServerProbe(parts.installation, parts.lanes.readers())
                .probe(connUrl, budget)
                .thenAccept(state -> parts.scheduler.execute(() -> to.accept(state)));
    }

    @Override
    public void history(int timeline, Consumer<List<HistoryLine>> to) {
        parts.lanes
                .readers()
                .execute(
                        () -> {
                            List<HistoryLine> lines = history(timeline);
                            parts.scheduler.execute(() -> to.accept(lines));
                        });
    }

    private List<HistoryLine> history(int timeline) {
        try {
            return HistoryFile.read(
                    parts.installation.get().dataPath(),
                    timeline,
                    parts.installation.get().memberName());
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
        return parts.tracker
                .lastSeen()
                .map(server -> parts.installation.get().config().connUrl()); // reads no disk
    }

    @Override
    public Optional<Map<String, Object>> appliedConfig() {
        return parts.configuration.applied();
    }

    @Override
    public Set<String> slotsAwaitingRestart() {
        return parts.slotCopies.waiting();
    }
}
