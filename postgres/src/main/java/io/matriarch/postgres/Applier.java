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
import io.matriarch.postgres.conf.Reloader;
import io.matriarch.postgres.monitor.Heartbeat;
import io.matriarch.postgres.monitor.Observations;
import io.matriarch.postgres.os.Exits;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.replication.Reconnector;
import io.matriarch.postgres.replication.StandbyRepair;
import io.matriarch.postgres.server.Callbacks;
import io.matriarch.postgres.server.DynamicCache;
import io.matriarch.postgres.server.Instance;
import io.matriarch.postgres.server.OwnDatabase;
import io.matriarch.postgres.slots.SlotMaintenance;
import io.matriarch.spi.ErrorText;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Brings the instance to what the dynamic configuration and the cluster ask for. */
final class Applier {
    private static final Logger log = LoggerFactory.getLogger(Applier.class);

    private final Instance instance;
    private final Executor lane;
    private final Reloader reloader;
    private final Callbacks callbacks;
    private final SlotMaintenance slots;
    private final Observations observations;
    private final Heartbeat heartbeat;
    private final Reconnector reconnector;
    private final OwnDatabase database;
    private final StandbyRepair repair;
    private final BooleanSupplier busy;

    private final AtomicBoolean asked = new AtomicBoolean();
    private final AtomicReference<Optional<Wish>> wish = new AtomicReference<>(Optional.empty());

    /** One that an earlier daemon left says only after a reload what waits for its restart. */
    private Optional<ServerProcess> unheard;

    private Optional<FileInputs> loaded = Optional.empty();
    private Map<String, Object> cached = Map.of();
    private volatile Map<String, Object> configuredBy = Map.of();
    private volatile Optional<Map<String, Object>> applied = Optional.empty();

    /**
     * @param exits tells that a standby has lost its upstream
     * @param busy whether an action runs, which nothing here may disturb
     * @param streams wakes the HA loop when the standby has found its upstream, or may restart for
     *     its slots
     */
    Applier(
            Instance instance,
            Exits exits,
            Executor lane,
            Reloader reloader,
            Callbacks callbacks,
            SlotMaintenance slots,
            Observations observations,
            Heartbeat heartbeat,
            BooleanSupplier busy,
            Runnable streams) {
        this.instance = instance;
        this.lane = lane;
        this.reloader = reloader;
        this.callbacks = callbacks;
        this.slots = slots;
        this.reconnector = new Reconnector(instance, exits, lane, reloader::upstream, streams);
        this.database = new OwnDatabase(instance);
        this.repair = new StandbyRepair(instance);
        this.observations = observations;
        this.heartbeat = heartbeat;
        this.busy = busy;

        this.unheard = instance.postmaster();
    }

    private record Wish(Settings settings, Optional<ClusterView> view) {}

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
     * Only the newest wish counts. The configuration itself is taken at once, so that an action
     * that is started next already has it.
     */
    void apply(Settings settings, Optional<ClusterView> view) {
        boolean guarded = view.filter(seen -> !seen.sync().isEmpty()).isPresent();
        boolean standby = instance.role() == Role.REPLICA || instance.role() == Role.STANDBY_LEADER;
        instance.failoverSlots().configure(settings);
        instance.synchronousMode(settings.synchronousMode() != SynchronousMode.OFF);
        if (settings.synchronousMode() == SynchronousMode.OFF && view.isPresent() && !guarded) {
            instance.awaitAsConfigured();
        } else if (standby && !busy.getAsBoolean()) {
            instance.awaitAsStandby(settings.synchronous());
        }
        // After a reload the member's own file may differ.
        boolean known = !asked.get() && settings.document().equals(configuredBy);
        if (!busy.getAsBoolean() && !known) {
            configure(settings.document());
        }
        wish.set(Optional.of(new Wish(settings, view)));
        again();
    }

    /** With the next wish the server reads its files, changed or not. */
    void reload() {
        asked.set(true);
    }

    /** The dynamic configuration that the server has loaded; empty while a reload is due. */
    Optional<Map<String, Object>> applied() {
        return asked.get() ? Optional.empty() : applied;
    }

    /** A wish that meets a running action is carried out when the action has ended. */
    void again() {
        lane.execute(this::applyNow);
    }

    void close() {
        lane.execute(slots::close);
    }

    private void applyNow() {
        if (busy.getAsBoolean()) {
            return;
        }
        try {
            Optional<Wish> next = wish.getAndSet(Optional.empty());
            if (next.isPresent()) {
                apply(next.get());
            }
        } catch (IOException e) {
            log.error("could not apply the configuration: {}", ErrorText.of(e));
        } catch (RuntimeException e) {
            log.error("could not apply the configuration", e); // top of the lane
        }
    }

    private void apply(Wish next) throws IOException {
        Map<String, Object> document = next.settings().document();
        configure(document);
        if (instance.postmaster().isEmpty() || !reloader.mayWrite(next.view())) {
            return;
        }
        if (instance.state() != MemberState.RUNNING) {
            reloadWithoutSql();
            return;
        }
        if (asked.get()) {
            applied = Optional.empty();
            database.tryAgain();
        }
        database.follow();
        instance.unfinished().external().claim();
        if (!document.equals(cached) && DynamicCache.write(instance, document)) {
            cached = document;
        }
        next.view().ifPresent(reconnector::see);
        if (hasOtherLeader(next.view()) && instance.walFetch().end()) {
            // If the source of the WAL has become the leader, no action restores the slot.
            loaded = Optional.empty();
        }
        reloadIfChanged();
        if (document.equals(configuredBy)) {
            applied = Optional.of(document);
        }
        Optional<PostgresStatus> status = observations.last().flatMap(LocalState::status);
        status.ifPresent(
                it ->
                        repair.run(
                                next.settings(),
                                reconnector.receiver().filter(ServerProcess::alive),
                                heartbeat
                                        .activity()
                                        .filter(activity -> activity.walReceiver() != 0)
                                        .isPresent(),
                                it.replayPaused()));
        int timeline =
                status.filter(it -> !it.inRecovery()).map(PostgresStatus::timeline).orElse(0);
        next.view().ifPresent(view -> slots.run(next.settings(), view, timeline));
    }

    /**
     * For a server that accepts connections, but has never answered this daemon. Its configuration
     * may be what locks the daemon out.
     */
    private void reloadWithoutSql() throws IOException {
        if (!reloader.isOwnServerReady()) {
            return;
        }
        boolean requested = asked.getAndSet(false);
        if (reloader.write() || requested) {
            log.info("Reloading PostgreSQL configuration.");
            unheard = instance.postmaster();
            loaded = Optional.empty();
            if (reloader.signal()) {
                callbacks.call(Callbacks.Event.ON_RELOAD, instance.role());
            }
        }
    }

    private boolean hasOtherLeader(Optional<ClusterView> view) {
        return view.flatMap(ClusterView::leader)
                .filter(leader -> !leader.equals(instance.setup().memberName()))
                .isPresent();
    }

    private void configure(Map<String, Object> document) {
        try {
            instance.configure(instance.setup().effective().apply(document));
            configuredBy = document;
        } catch (ConfigException e) {
            log.error(
                    "the new configuration is invalid, so the previous one stays in effect: {}",
                    e.getMessage());
        }
    }

    /** Files are looked at once per configuration, server and role, not at every call. */
    private void reloadIfChanged() throws IOException {
        Optional<ServerProcess> server = instance.postmaster();
        Optional<FileInputs> inputs =
                Optional.of(
                        new FileInputs(
                                instance.configured(),
                                server,
                                instance.role(),
                                instance.awaited(),
                                instance.failoverSlots().isOn(),
                                instance.failoverSlots().list(),
                                instance.archiverOutput().isCapturing()));
        boolean anyway = asked.getAndSet(false) | instance.failoverSlots().takeMismatch();
        if (!anyway && inputs.equals(loaded)) {
            return;
        }
        boolean changed = reloader.write() || anyway;
        boolean told = (changed || server.equals(unheard)) && reloader.reload();
        unheard = Optional.empty();
        if (told && changed) {
            callbacks.call(Callbacks.Event.ON_RELOAD, instance.role());
        }
        loaded = inputs;
    }
}
