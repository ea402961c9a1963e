package io.matriarch.postgres.server;

import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.StandbyNames;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The parameters that the daemon sets in place of the configured ones. A change takes effect when
 * the configuration files are written next. Thread-safe.
 */
public final class ParameterOverrides {
    private final FailoverSlots failoverSlots;
    private final ArchiverOutput archiverOutput;
    private volatile Optional<StandbyNames> awaited = Optional.empty();
    private long awaitSwitches;
    private volatile boolean synchronousMode;
    private volatile boolean writesHeld;
    private volatile boolean autovacuumHeld;

    public ParameterOverrides(Supplier<Installation> installation) {
        this.failoverSlots = new FailoverSlots(installation, this);
        this.archiverOutput = new ArchiverOutput(installation);
    }

    public FailoverSlots failoverSlots() {
        return failoverSlots;
    }

    public ArchiverOutput archiverOutput() {
        return archiverOutput;
    }

    /** The value of {@code synchronous_standby_names}; empty if the configured one applies. */
    public Optional<StandbyNames> awaited() {
        return awaited;
    }

    /**
     * Whether the daemon relies on commits waiting for a standby. In synchronous mode it keeps the
     * user's own value if that names the right standbys.
     */
    public boolean awaitsStandbys() {
        return awaited.map(names -> names.count() > 0).orElse(synchronousMode);
    }

    public void synchronousMode(boolean on) {
        synchronousMode = on;
    }

    /** How often a new value has changed {@link #awaitsStandbys}. */
    public synchronized long awaitSwitches() {
        return awaitSwitches;
    }

    public void await(StandbyNames names) {
        setAwaited(Optional.of(names));
    }

    /** Takes over the value that the server already has, unless the daemon has set one. */
    synchronized void adoptAwaited(StandbyNames names) {
        if (awaited.isEmpty()) {
            await(names);
        }
    }

    public void awaitAsConfigured() {
        setAwaited(Optional.empty());
    }

    /** See {@link StandbyNames#onStandby}. */
    public synchronized void awaitAsStandby(Settings.Synchronous settings, boolean leads) {
        StandbyNames before = awaited.orElse(StandbyNames.OFF);
        StandbyNames next = before.onStandby(settings, leads);
        if (!next.equals(before)) {
            await(next);
        }
    }

    private synchronized void setAwaited(Optional<StandbyNames> next) {
        boolean before = awaitsStandbys();
        awaited = next;
        if (awaitsStandbys() != before) {
            awaitSwitches++;
        }
    }

    /** Whether clients may only read, whatever the server's role. */
    public boolean writesHeld() {
        return writesHeld;
    }

    public void holdWrites(boolean now) {
        writesHeld = now;
    }

    public boolean autovacuumHeld() {
        return autovacuumHeld;
    }

    /** Turns autovacuum off in the configuration files that are written from now on. */
    public void holdAutovacuum(boolean held) {
        autovacuumHeld = held;
    }
}
