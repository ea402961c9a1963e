package io.matriarch.postgres;

import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.Settings.SynchronousMode;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.server.Callbacks;
import io.matriarch.postgres.server.DynamicCache;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the configuration after a cycle of the HA loop, unless an action runs. Then it runs the
 * maintenance of the slots and the repair of a stalled standby, which the engine decides on.
 */
final class Applier {
    private static final Logger log = LoggerFactory.getLogger(Applier.class);

    private final PostgresWiring parts;

    private final AtomicBoolean reloadDue = new AtomicBoolean();
    private final AtomicReference<Optional<Request>> request =
            new AtomicReference<>(Optional.empty());

    /** A server whose pending restarts are unknown until its next reload. */
    private Optional<ServerProcess> unreloaded;

    private Optional<FileInputs> loaded = Optional.empty();
    private Map<String, Object> cached = Map.of();
    private volatile Map<String, Object> configuredBy = Map.of();
    private volatile Optional<Map<String, Object>> applied = Optional.empty();

    Applier(PostgresWiring parts) {
        this.parts = parts;
        this.unreloaded = parts.tracker.postmaster();
    }

    private record Request(Settings settings, Optional<ClusterView> view) {}

    /** What the configuration files of a running server depend on. */
    private record FileInputs(
            PostgresConfig config,
            Optional<ServerProcess> server,
            Role role,
            Optional<StandbyNames> awaited,
            boolean failoverSlots,
            Optional<List<String>> slotList,
            boolean capturesArchiver) {}

    /**
     * Only the newest request counts. The configuration itself is taken at once, so that an action
     * that is started next already has it.
     */
    void apply(Settings settings, Optional<ClusterView> view) {
        boolean guarded = view.filter(seen -> !seen.sync().isEmpty()).isPresent();
        boolean standby =
                parts.lifecycle.role() == Role.REPLICA
                        || parts.lifecycle.role() == Role.STANDBY_LEADER;
        parts.overrides.failoverSlots().configure(settings);
        parts.overrides.synchronousMode(settings.synchronousMode() != SynchronousMode.OFF);
        if (settings.synchronousMode() == SynchronousMode.OFF && view.isPresent() && !guarded) {
            parts.overrides.awaitAsConfigured();
        } else if (standby && !parts.isBusy()) {
            parts.overrides.awaitAsStandby(settings.synchronous());
        }
        // After a reload the member's own file may differ.
        boolean known = !reloadDue.get() && settings.document().equals(configuredBy);
        if (!parts.isBusy() && !known) {
            configure(settings.document());
        }
        request.set(Optional.of(new Request(settings, view)));
        again();
    }

    /** The next request reloads the server, even if no file has changed. */
    void reload() {
        reloadDue.set(true);
    }

    /** The dynamic configuration that the server has loaded; empty while a reload is due. */
    Optional<Map<String, Object>> applied() {
        return reloadDue.get() ? Optional.empty() : applied;
    }

    /** A request that meets a running action is carried out when the action has ended. */
    void again() {
        parts.lanes.applying().execute(this::applyNow);
    }

    private void applyNow() {
        if (parts.isBusy()) {
            return;
        }
        try {
            Optional<Request> next = request.getAndSet(Optional.empty());
            if (next.isPresent()) {
                apply(next.get());
            }
        } catch (IOException e) {
            log.error("could not apply the configuration: {}", ErrorText.of(e));
        } catch (RuntimeException e) {
            log.error("could not apply the configuration", e);
        }
    }

    private void apply(Request next) throws IOException {
        Map<String, Object> document = next.settings().document();
        configure(document);
        if (parts.tracker.postmaster().isEmpty() || !parts.reloader.mayWrite(next.view())) {
            return;
        }
        if (parts.lifecycle.state() != MemberState.RUNNING) {
            reloadWithoutSql();
            return;
        }
        if (reloadDue.get()) {
            applied = Optional.empty();
            parts.database.tryAgain();
        }
        parts.database.follow();
        parts.memberFiles.unfinished().external().claim();
        if (!document.equals(cached) && DynamicCache.write(parts.installation.get(), document)) {
            cached = document;
        }
        next.view().ifPresent(parts.reconnector::see);
        if (hasOtherLeader(next.view()) && parts.memberFiles.walFetch().end()) {
            // If the source of the WAL has become the leader, no action restores the slot.
            loaded = Optional.empty();
        }
        reloadIfChanged();
        if (document.equals(configuredBy)) {
            applied = Optional.of(document);
        }
        Optional<PostgresStatus> status = parts.observations.last().flatMap(LocalState::status);
        status.ifPresent(
                it ->
                        parts.repair.run(
                                next.settings(),
                                parts.reconnector.receiver().filter(ServerProcess::alive),
                                parts.heartbeat
                                        .activity()
                                        .filter(activity -> activity.walReceiver() != 0)
                                        .isPresent(),
                                it.replayPaused()));
        int timeline =
                status.filter(it -> !it.inRecovery()).map(PostgresStatus::timeline).orElse(0);
        next.view().ifPresent(view -> parts.slots.run(next.settings(), view, timeline));
    }

    /**
     * For a server that accepts connections, but has never answered this daemon. Its configuration
     * may be what locks the daemon out.
     */
    private void reloadWithoutSql() throws IOException {
        if (!parts.reloader.isOwnServerReady()) {
            return;
        }
        boolean requested = reloadDue.getAndSet(false);
        if (parts.reloader.write() || requested) {
            log.info("Reloading PostgreSQL configuration.");
            unreloaded = parts.tracker.postmaster();
            loaded = Optional.empty();
            if (parts.reloader.signal()) {
                parts.callbacks.call(Callbacks.Event.ON_RELOAD, parts.lifecycle.role());
            }
        }
    }

    private boolean hasOtherLeader(Optional<ClusterView> view) {
        return view.flatMap(ClusterView::leader)
                .filter(leader -> !leader.equals(parts.installation.get().memberName()))
                .isPresent();
    }

    private void configure(Map<String, Object> document) {
        try {
            parts.installation.configure(
                    parts.installation.get().setup().effective().apply(document));
            configuredBy = document;
        } catch (ConfigException e) {
            log.error(
                    "the new configuration is invalid, so the previous one stays in effect: {}",
                    e.getMessage());
        }
    }

    /** The files are written once per configuration, server and role, not at every call. */
    private void reloadIfChanged() throws IOException {
        Optional<ServerProcess> server = parts.tracker.postmaster();
        Optional<FileInputs> inputs =
                Optional.of(
                        new FileInputs(
                                parts.installation.get().configured(),
                                server,
                                parts.lifecycle.role(),
                                parts.overrides.awaited(),
                                parts.overrides.failoverSlots().isOn(),
                                parts.overrides.failoverSlots().list(),
                                parts.overrides.archiverOutput().isCapturing()));
        boolean anyway =
                reloadDue.getAndSet(false) | parts.overrides.failoverSlots().takeMismatch();
        if (!anyway && inputs.equals(loaded)) {
            return;
        }
        boolean changed = parts.reloader.write() || anyway;
        boolean reloaded = (changed || server.equals(unreloaded)) && parts.reloader.reload();
        unreloaded = Optional.empty();
        if (reloaded && changed) {
            parts.callbacks.call(Callbacks.Event.ON_RELOAD, parts.lifecycle.role());
        }
        loaded = inputs;
    }
}
