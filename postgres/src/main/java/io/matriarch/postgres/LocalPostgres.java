package io.matriarch.postgres;

import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.model.LoginRejection;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.port.Fault;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.ObservationPort;
import io.matriarch.engine.port.PostgresPorts;
import io.matriarch.engine.port.Scheduler;
import io.matriarch.engine.port.ServerDiagnostics;
import io.matriarch.postgres.conf.RestartCheck;
import io.matriarch.postgres.diagnostics.Diagnostics;
import io.matriarch.postgres.lifecycle.Guardian;
import io.matriarch.postgres.monitor.HealthProbes;
import io.matriarch.postgres.monitor.Observations;
import io.matriarch.postgres.server.LocalPostgresSetup;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The entry point of the module. PostgreSQL runs in a session of its own, and outlives the daemon.
 */
public final class LocalPostgres {
    /** For the rest of the daemon's start, and its first request to the DCS. */
    private static final Duration FIRST_ANSWER = Duration.ofSeconds(3);

    private static final Duration GENTLE_STOP = Duration.ofSeconds(2);

    private final PostgresWiring parts;

    /**
     * Looks for a data directory and a running server, and begins to watch them.
     *
     * @param scheduler the HA loop's thread, on which results and events arrive
     */
    public LocalPostgres(
            LocalPostgresSetup setup, Scheduler scheduler, ObservationPort.EventListener events) {
        this.parts = new PostgresWiring(setup, scheduler, events);
        parts.start();
    }

    public PostgresPorts ports() {
        return new PostgresPorts(
                new LocalObservation(parts),
                new LocalActions(parts),
                new LocalFencing(parts),
                new LocalStateFiles(parts));
    }

    /** The upgrade and the restore, which can keep the HA loop from acting on PostgreSQL. */
    public LocalProcedures procedures() {
        return parts.procedures;
    }

    /** See {@link Observations#next}. */
    public CompletableFuture<LocalState> look() {
        return parts.observations.next();
    }

    /** See {@link HealthProbes#stoppedSince}. */
    public Optional<Instant> stoppedSince() {
        return HealthProbes.stoppedSince(parts.installation.get(), parts.tracker);
    }

    /** See {@link Guardian#protects()}. */
    public Optional<Boolean> guardianProtects() {
        return parts.guardian.protects();
    }

    /** See {@link Diagnostics#diagnose}. */
    public void diagnose(List<Path> directories, Consumer<ServerDiagnostics> to) {
        Optional<Fault> slots =
                parts.slotExecutor.fault().filter(any -> parts.lifecycle.role() == Role.PRIMARY);
        List<Fault> faults = Stream.concat(slots.stream(), parts.applier.fault().stream()).toList();
        parts.diagnostics.diagnose(
                parts.archive.gap(), directories, found -> to.accept(found.plus(faults)));
    }

    /**
     * Fences a primary when the lease of the previous daemon ends, unless the HA loop has taken
     * over by then. If it has ended already, the DCS gets a moment to respond. Does nothing in
     * maintenance mode.
     */
    public void guardInherited() {
        if (parts.rememberedSettings().pause()) {
            return;
        }
        parts.note
                .inherited()
                .ifPresent(
                        end -> {
                            long soonest = System.nanoTime() + FIRST_ANSWER.toNanos();
                            long at = end - GENTLE_STOP.toNanos();
                            parts.deadman.set(at - soonest < 0 ? soonest : at, end);
                        });
    }

    /**
     * Why the installed server would reject a change of the dynamic configuration. This runs
     * programs and queries, so the HA loop must not call it.
     *
     * @throws ConfigException if the section {@code postgresql} is invalid
     */
    public List<String> problems(Map<String, Object> before, Map<String, Object> after) {
        PostgresConfig old = parts.installation.get().setup().effective().apply(before);
        PostgresConfig next = parts.installation.get().setup().effective().apply(after);
        List<String> problems = new ArrayList<>();
        parts.files
                .refusals(old, next)
                .forEach(
                        (name, why) ->
                                problems.add(
                                        "postgresql.parameters.%s is invalid: %s"
                                                .formatted(name, why)));
        problems.addAll(parts.files.invalidRules(Optional.of(old), next));
        if (!next.database().equals(old.database()) && parts.tracker.postmaster().isPresent()) {
            parts.database.refusal(next.database()).ifPresent(problems::add);
        }
        return problems;
    }

    /**
     * See {@link RestartCheck#error}. Empty if the server is down, because nothing is stopped then.
     */
    public Optional<String> restartError() {
        return parts.tracker
                .postmaster()
                .flatMap(
                        any ->
                                new RestartCheck(parts.installation.get(), parts.files.main())
                                        .error());
    }

    /** See {@link Diagnostics#rejectedLogins}. */
    public List<LoginRejection> rejectedLogins(Predicate<String> selected) {
        return parts.diagnostics.rejectedLogins(selected);
    }

    /** See {@link Diagnostics#isPrimaryWithoutArchiving}. */
    public boolean isPrimaryWithoutArchiving() {
        return parts.diagnostics.isPrimaryWithoutArchiving();
    }

    /** Ends the threads and closes the connections. PostgreSQL keeps running. */
    public void close() {
        parts.close();
    }
}
