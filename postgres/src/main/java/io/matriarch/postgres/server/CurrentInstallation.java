package io.matriarch.postgres.server;

import io.matriarch.engine.config.PostgresConfig;
import io.matriarch.engine.config.dynamic.EffectiveConfig;
import io.matriarch.engine.model.PendingChange;
import io.matriarch.postgres.os.Commands;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Holds the {@link Installation} in effect, and the changes that wait for a restart. Thread-safe.
 */
public final class CurrentInstallation implements Supplier<Installation> {
    private final BinDirOverride binaries;
    private volatile Installation current;
    private EffectiveConfig newest;
    private boolean frozen;
    private Optional<Reach> reach = Optional.empty();
    private Map<String, PendingChange> pendingRestart = Map.of();

    public CurrentInstallation(LocalPostgresSetup setup, Commands commands, EffectiveConfig first) {
        newest = first;
        current =
                new Installation(
                        setup,
                        first,
                        first.postgresql(),
                        first.postgresql().binDir(),
                        commands,
                        new ServerFiles(commands.hasPrefix()),
                        new ControlDataCache(this));
        binaries = new BinDirOverride(this);
        rebuild(first);
    }

    @Override
    public Installation get() {
        return current;
    }

    /** Ignores an older configuration. While an action runs, it takes effect at its end. */
    public synchronized void configure(EffectiveConfig next) {
        if (next.number() > newest.number()) {
            newest = next;
            if (!frozen) {
                rebuild(next);
            }
        }
    }

    /** Runs an action that sees one configuration throughout. Only one thread may call this. */
    public <T> T withFrozenConfig(Supplier<T> action) {
        freeze(true);
        try {
            return action.get();
        } finally {
            freeze(false);
        }
    }

    private synchronized void freeze(boolean on) {
        frozen = on;
        rebuild(newest);
    }

    private synchronized void rebuild(EffectiveConfig effective) {
        PostgresConfig next = effective.postgresql();
        current =
                new Installation(
                        current.setup(),
                        effective,
                        reach.map(it -> it.in(next)).orElse(next),
                        binaries.directory(next.binDir()),
                        current.commands(),
                        current.files(),
                        current.controlCache());
    }

    /** A server runs at these addresses. The database that was found to work stays in use. */
    synchronized void reached(Reach next) {
        reach = Optional.of(reach.map(before -> next.with(before.database())).orElse(next));
        rebuild(current.effective());
    }

    /** The daemon's own connections use this database from now on. */
    public synchronized void useDatabase(String name) {
        reach = Optional.of(reach.orElseGet(() -> Reach.of(current.configured())).with(name));
        rebuild(current.effective());
    }

    /** See {@link BinDirOverride#use}. The lock is not held while this waits for the disk. */
    public void useBinaries(String directory) throws IOException {
        binaries.use(directory);
        synchronized (this) {
            rebuild(current.effective());
        }
    }

    /**
     * @param raised the parameters for which this start uses a higher value than the configured
     *     one. PostgreSQL itself reports them after a reload.
     */
    public synchronized void started(Map<String, PendingChange> raised) {
        pendingRestart = Map.copyOf(raised);
        reached(Reach.of(current.configured()));
    }

    public synchronized Map<String, PendingChange> pendingRestart() {
        return new TreeMap<>(pendingRestart);
    }

    public synchronized void pendingRestart(Map<String, PendingChange> next) {
        pendingRestart = Map.copyOf(next);
    }
}
