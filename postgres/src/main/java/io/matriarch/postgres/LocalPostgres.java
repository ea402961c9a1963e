package io.matriarch.postgres;

import io.matriarch.engine.config.dynamic.EffectiveConfig;
import io.matriarch.engine.model.AlteredSettings;
import io.matriarch.engine.model.LoginRejection;
import io.matriarch.engine.port.Fault;
import io.matriarch.engine.port.HandoverWal;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.ObservationPort;
import io.matriarch.engine.port.PostgresPorts;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.engine.port.ServerDiagnostics;
import io.matriarch.postgres.archive.ArchiveOutbox;
import io.matriarch.postgres.diagnostics.Diagnostics;
import io.matriarch.postgres.lifecycle.Guardian;
import io.matriarch.postgres.monitor.HealthProbes;
import io.matriarch.postgres.monitor.Observations;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.LocalPostgresSetup;
import io.matriarch.postgres.server.PostmasterTracker;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The entry point of the module. PostgreSQL runs in a session of its own, and outlives the daemon.
 */
public final class LocalPostgres implements AutoCloseable {
    private final PostgresPorts ports;
    private final LocalProcedures procedures;
    private final HandoverWal handoverWal;
    private final ConfigChecks configChecks;
    private final Supplier<Installation> installation;
    private final PostmasterTracker tracker;
    private final Observations observations;
    private final Guardian guardian;
    private final Diagnostics diagnostics;
    private final ArchiveOutbox outbox;
    private final Supplier<List<Fault>> faults;
    private final List<Runnable> shutdown;

    /**
     * Looks for a data directory and a running server, and begins to watch them. A primary is
     * fenced when the lease of the previous daemon ends, unless the HA loop has taken over by then.
     *
     * @param config in effect until the HA loop applies another
     * @param scheduler the HA loop's thread, on which results and events arrive
     */
    public LocalPostgres(
            LocalPostgresSetup setup,
            EffectiveConfig config,
            Scheduler scheduler,
            ObservationPort.EventListener events) {
        PostgresWiring wiring =
                new PostgresWiring(
                        setup,
                        config,
                        scheduler,
                        why -> scheduler.execute(() -> events.changed(why)));
        ports = wiring.ports;
        procedures = wiring.procedures;
        handoverWal = wiring.offeredWal;
        configChecks = wiring.configChecks;
        installation = wiring.installation;
        tracker = wiring.tracker;
        observations = wiring.observations;
        guardian = wiring.guardian;
        diagnostics = wiring.diagnostics;
        outbox = wiring.outbox;
        faults = wiring.faults;
        shutdown = wiring.shutdown;
    }

    public PostgresPorts ports() {
        return ports;
    }

    /** The upgrade and the restore, which can keep the HA loop from acting on PostgreSQL. */
    public LocalProcedures procedures() {
        return procedures;
    }

    public HandoverWal handoverWal() {
        return handoverWal;
    }

    /** See {@link Observations#next}. */
    public CompletableFuture<LocalState> look() {
        return observations.next();
    }

    /** See {@link HealthProbes#stoppedSince}. */
    public Optional<Instant> stoppedSince() {
        return HealthProbes.stoppedSince(installation.get(), tracker);
    }

    /** See {@link Guardian#protects()}. */
    public Optional<Boolean> guardianProtects() {
        return guardian.protects();
    }

    /** See {@link Diagnostics#diagnose}. */
    public void diagnose(List<Path> directories, Consumer<ServerDiagnostics> to) {
        List<Fault> own = faults.get();
        diagnostics.diagnose(outbox.gap(), directories, found -> to.accept(found.plus(own)));
    }

    /** See {@link ConfigChecks#problems}. */
    public List<String> problems(Map<String, Object> before, Map<String, Object> after) {
        return configChecks.problems(before, after);
    }

    /** See {@link ConfigChecks#restartError}. */
    public Optional<String> restartError() {
        return configChecks.restartError();
    }

    /** See {@link Diagnostics#rejectedLogins}. */
    public List<LoginRejection> rejectedLogins(Predicate<String> selected) {
        return diagnostics.rejectedLogins(selected);
    }

    /** See {@link Diagnostics#alteredSettings}. */
    public Optional<AlteredSettings> alteredSettings() {
        return diagnostics.alteredSettings();
    }

    /** See {@link Diagnostics#primaryArchives}. */
    public Optional<Boolean> primaryArchives() {
        return diagnostics.primaryArchives();
    }

    /** Ends the threads and closes the connections. PostgreSQL keeps running. */
    @Override
    public void close() {
        shutdown.forEach(Runnable::run);
    }
}
