package io.matriarch.postgres;

import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.dynamic.EffectiveConfig;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.Settings.SynchronousMode;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.postgres.conf.ConfigFiles;
import io.matriarch.postgres.conf.Reloader;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.server.ArchiveHold;
import io.matriarch.postgres.server.Callbacks;
import io.matriarch.postgres.server.CurrentInstallation;
import io.matriarch.postgres.server.DynamicCache;
import io.matriarch.postgres.server.LifecycleView;
import io.matriarch.postgres.server.ParameterOverrides;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.server.WalFetchState;
import io.matriarch.spi.net.HostResolver;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the configuration to the running server. Any thread may call {@link #accept}, {@link
 * #requestReload} and {@link #applied}. The other methods are {@link RoutineDuties}.
 */
final class ServerConfiguration {
    private static final Logger LOG = LoggerFactory.getLogger(ServerConfiguration.class);

    /** What the configuration files of a running server depend on. */
    private record FileInputs(
            PostgresConfig config,
            Optional<ServerProcess> server,
            Role role,
            Optional<StandbyNames> awaited,
            boolean failoverSlots,
            boolean logicalSlots,
            Optional<List<String>> slotList,
            boolean holdsArchiver,
            boolean keepsSegments,
            boolean capturesArchiver,
            long dnsChanges) {}

    private final CurrentInstallation installation;
    private final PostmasterTracker tracker;
    private final LifecycleView lifecycle;
    private final ParameterOverrides overrides;
    private final Reloader reloader;
    private final WalFetchState walFetch;
    private final Callbacks callbacks;

    /** A requested reload is due only when the configuration that belongs to it has arrived. */
    private final AtomicBoolean reloadRequested = new AtomicBoolean();

    private final AtomicBoolean reloadDue = new AtomicBoolean();

    /** A server whose pending restarts are unknown until its next reload. */
    private Optional<ServerProcess> unreloaded;

    /** The files have changed or a reload was requested, and no SIGHUP has been sent since. */
    private boolean signalDue;

    private boolean writable;
    private Optional<FileInputs> loaded = Optional.empty();
    private Map<String, Object> cached = Map.of();
    private volatile Optional<Map<String, Object>> applied = Optional.empty();

    ServerConfiguration(
            CurrentInstallation installation,
            PostmasterTracker tracker,
            LifecycleView lifecycle,
            ParameterOverrides overrides,
            Reloader reloader,
            WalFetchState walFetch,
            Callbacks callbacks) {
        this.installation = installation;
        this.tracker = tracker;
        this.lifecycle = lifecycle;
        this.overrides = overrides;
        this.reloader = reloader;
        this.walFetch = walFetch;
        this.callbacks = callbacks;
        this.unreloaded = tracker.postmaster();
    }

    /** Takes the configuration of a cycle at once, so that the next action already has it. */
    void accept(EffectiveConfig config, Optional<ClusterView> view, boolean actionRuns) {
        installation.configure(config);
        if (reloadRequested.get()) {
            reloadDue.set(true);
            reloadRequested.set(false);
        }
        Settings settings = config.settings();
        boolean guarded = view.filter(seen -> !seen.sync().isEmpty()).isPresent();
        boolean standby =
                lifecycle.role() == Role.REPLICA || lifecycle.role() == Role.STANDBY_LEADER;
        overrides.failoverSlots().configure(settings);
        overrides.synchronousMode(settings.synchronousMode() != SynchronousMode.OFF);
        if (settings.synchronousMode() == SynchronousMode.OFF && view.isPresent() && !guarded) {
            overrides.awaitAsConfigured();
        } else if (standby && !actionRuns) {
            String name = installation.get().memberName();
            overrides.awaitAsStandby(
                    settings.synchronous(), view.filter(seen -> seen.isLeader(name)).isPresent());
        }
    }

    /** The next cycle reloads the server, even if no file has changed. */
    void requestReload() {
        reloadRequested.set(true);
    }

    /** The dynamic configuration that the server has loaded; empty while a reload is due. */
    Optional<Map<String, Object>> applied() {
        return reloadRequested.get() || reloadDue.get() ? Optional.empty() : applied;
    }

    void checkOwner(Duty.Cycle cycle) throws IOException {
        writable = tracker.postmaster().isPresent() && reloader.mayWrite(cycle.view());
    }

    /** Whether a server of this cluster is up, as far as {@link #checkOwner} last knew. */
    boolean isWritable() {
        return writable;
    }

    /**
     * For a server that accepts connections, but has never answered this daemon. Its configuration
     * may be what locks the daemon out.
     */
    void reloadWithoutSql() throws IOException {
        if (!reloader.isOwnServerReady()) {
            return;
        }
        boolean requested = reloadDue.getAndSet(false);
        ConfigFiles.Written written = reloader.write();
        if (written.changed() || requested || signalDue) {
            LOG.info("Reloading PostgreSQL configuration.");
            unreloaded = tracker.postmaster();
            loaded = Optional.empty();
            if (checkSent(reloader.signal())
                    && (written.changed() || written.failure().isEmpty())) {
                callbacks.call(Callbacks.Event.ON_RELOAD, lifecycle.role());
            }
        }
        written.check();
    }

    void cache(Duty.Cycle cycle) throws IOException {
        Map<String, Object> document = cycle.settings().document();
        if (!document.equals(cached)) {
            DynamicCache.write(installation.get(), document);
            cached = document;
        }
    }

    /** Writes the files once for each configuration, server and role, or until that has worked. */
    void writeAndReload(Duty.Cycle cycle) throws IOException {
        if (reloadDue.get()) {
            applied = Optional.empty();
        }
        boolean forced = reloadDue.getAndSet(false) | overrides.failoverSlots().takeMismatch();
        // If the source of fetched WAL has become the leader, no action restores the slot.
        boolean fetchEnded = hasOtherLeader(cycle.view()) && walFetch.end();
        EffectiveConfig config = installation.get().effective();
        FileInputs inputs = fileInputs(config);
        if (forced || fetchEnded || !loaded.equals(Optional.of(inputs))) {
            loaded = Optional.empty();
            ConfigFiles.Written written = reloader.write();
            boolean changed =
                    written.changed() || signalDue || forced && written.failure().isEmpty();
            boolean reloaded =
                    (changed || forced || inputs.server().equals(unreloaded))
                            && checkSent(reloader.reload());
            unreloaded = Optional.empty();
            if (reloaded && changed) {
                callbacks.call(Callbacks.Event.ON_RELOAD, lifecycle.role());
            }
            written.check();
            loaded = Optional.of(inputs);
        }
        applied = Optional.of(config.settings().document());
    }

    /** A server that has exited needs no signal, because its next start reads the files. */
    private boolean checkSent(boolean sent) throws IOException {
        signalDue = !sent && tracker.postmaster().isPresent();
        if (signalDue) {
            applied = Optional.empty();
            throw new IOException("could not signal PostgreSQL to reload its configuration");
        }
        return sent;
    }

    void readPendingRestart() throws SQLException {
        reloader.readPendingRestartIfUnknown();
    }

    private boolean hasOtherLeader(Optional<ClusterView> view) {
        return view.flatMap(ClusterView::leader)
                .filter(leader -> !leader.equals(installation.get().memberName()))
                .isPresent();
    }

    private FileInputs fileInputs(EffectiveConfig config) {
        return new FileInputs(
                config.postgresql(),
                tracker.postmaster(),
                lifecycle.role(),
                overrides.awaited(),
                overrides.failoverSlots().isOn(),
                overrides.failoverSlots().inUse(),
                overrides.failoverSlots().list(),
                ArchiveHold.isHeld(installation.get()),
                ArchiveHold.keepsSegments(installation.get()),
                overrides.archiverOutput().isCapturing(),
                HostResolver.system().changes());
    }
}
