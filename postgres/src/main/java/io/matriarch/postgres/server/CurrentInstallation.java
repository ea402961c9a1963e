package io.matriarch.postgres.server;

import io.matriarch.engine.config.PostgresConfig;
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
    private Optional<Reach> reach = Optional.empty();
    private Map<String, PendingChange> pendingRestart = Map.of();
    private Map<String, PendingChange> raisedAtStart = Map.of();

    public CurrentInstallation(LocalPostgresSetup setup, Commands commands, PostgresConfig config) {
        current =
                new Installation(
                        setup,
                        config,
                        config,
                        config.binDir(),
                        commands,
                        new ServerFiles(commands.hasPrefix()),
                        new ControlDataCache(this));
        binaries = new BinDirOverride(this);
        configure(config);
    }

    @Override
    public Installation get() {
        return current;
    }

    public synchronized void configure(PostgresConfig next) {
        current =
                new Installation(
                        current.setup(),
                        next,
                        reach.map(it -> it.in(next)).orElse(next),
                        binaries.directory(next.binDir()),
                        current.commands(),
                        current.files(),
                        current.controlCache());
    }

    /** A server runs at these addresses. The database that was found to work stays in use. */
    synchronized void reached(Reach next) {
        reach = Optional.of(reach.map(before -> next.with(before.database())).orElse(next));
        configure(current.configured());
    }

    /** The daemon's own connections use this database from now on. */
    public synchronized void useDatabase(String name) {
        reach = Optional.of(reach.orElseGet(() -> Reach.of(current.configured())).with(name));
        configure(current.configured());
    }

    /** See {@link BinDirOverride#use}. The lock is not held while this waits for the disk. */
    public void useBinaries(String directory) throws IOException {
        binaries.use(directory);
        synchronized (this) {
            configure(current.configured());
        }
    }

    /**
     * @param raised the parameters for which this start uses a higher value than the configured one
     */
    public synchronized void started(Map<String, PendingChange> raised) {
        pendingRestart = Map.of();
        raisedAtStart = Map.copyOf(raised);
        reached(Reach.of(current.configured()));
    }

    public synchronized Map<String, PendingChange> pendingRestart() {
        Map<String, PendingChange> all = new TreeMap<>(raisedAtStart);
        all.putAll(pendingRestart);
        return all;
    }

    public synchronized void pendingRestart(Map<String, PendingChange> next) {
        pendingRestart = Map.copyOf(next);
    }
}
