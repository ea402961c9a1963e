package io.matriarch.engine.codec;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.model.SyncState;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Scope;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Ticker;
import io.matriarch.spi.Value;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * What the REST server and the ctl ask of the store. Every call blocks for at most the budget and
 * throws {@link io.matriarch.spi.DcsException} if the store gave no answer. Safe for use by any
 * thread; it does not own the backend.
 */
public final class ClusterStore {
    private final Dcs dcs;
    private final Scope scope;
    private final Ticker ticker;
    private final Supplier<Duration> budget;
    private final AtomicLong changes = new AtomicLong();
    private Optional<Reading> latest = Optional.empty();

    /**
     * @param changes how many were known when it was begun
     */
    private record Reading(Snapshot snapshot, long changes) {}

    /**
     * @param scope the cluster that is read; writes go to the backend's own
     * @param budget of one call, asked for anew each time
     */
    public ClusterStore(Dcs dcs, Scope scope, Ticker ticker, Supplier<Duration> budget) {
        this.dcs = Objects.requireNonNull(dcs);
        this.scope = Objects.requireNonNull(scope);
        this.ticker = Objects.requireNonNull(ticker);
        this.budget = Objects.requireNonNull(budget);
    }

    /** Of the cluster's keys. */
    public String path() {
        return scope.path();
    }

    public ClusterView read() {
        return ClusterCodec.view(snapshot());
    }

    /** What {@link #read} makes a view of. */
    public Snapshot snapshot() {
        long known = changes.get();
        Snapshot snapshot = dcs.read(scope, deadline());
        remember(new Reading(snapshot, known));
        return snapshot;
    }

    /** Of two that were under way together the younger one stays, whichever ended first. */
    private synchronized void remember(Reading reading) {
        long sentAt = reading.snapshot().sentAt();
        if (latest.filter(other -> other.snapshot().sentAt() - sentAt > 0).isEmpty()) {
            latest = Optional.of(reading);
        }
    }

    /**
     * What {@link #snapshot} returned last, unless it is older than this or {@link #changed} was
     * called since it was begun. Does not ask the store.
     */
    public synchronized Optional<Snapshot> recent(Duration maxAge) {
        return latest.filter(reading -> reading.changes() == changes.get())
                .map(Reading::snapshot)
                .filter(snapshot -> ticker.nanos() - snapshot.sentAt() < maxAge.toNanos());
    }

    /** The store may hold something else than before; comes from any thread and never blocks. */
    public void changed() {
        changes.incrementAndGet();
    }

    public Outcome<Version> failover(FailoverRequest request, Guard guard) {
        return write(EntryKind.FAILOVER, ClusterCodec.failover(request), guard);
    }

    public Outcome<Version> clearFailover(Guard guard) {
        return write(EntryKind.FAILOVER, ClusterCodec.noFailover(), guard);
    }

    public Outcome<Version> config(Map<String, Object> document, Guard guard) {
        return write(EntryKind.CONFIG, ClusterCodec.config(document), guard);
    }

    /**
     * Replaces the config key if it is as in this view. Without a cluster, a key that has neither
     * settings nor a run is deleted, because it would take the place of {@code bootstrap.dcs}.
     */
    public boolean replaceConfig(ClusterView view, Map<String, Object> document) {
        boolean unused =
                view.initialize().isEmpty()
                        && MaintenanceRunCodec.without(document).isEmpty()
                        && MaintenanceRunCodec.read(document).isEmpty();
        return replace(
                view,
                EntryKind.CONFIG,
                unused ? Optional.empty() : Optional.of(ClusterCodec.config(document)));
    }

    /**
     * Rewrites the keys for a primary that a major upgrade or a restore is about to start. No other
     * member may be running a primary.
     *
     * @param view what the writes are conditional on
     * @return false if a key has changed since that view; then read again and repeat
     */
    public boolean prepareForPrimary(ClusterView view, String member, String systemId) {
        SyncState alone = new SyncState(Optional.of(member), List.of(), 0);
        if (!view.sync().isEmpty()
                && !view.sync().equals(alone)
                && !replace(view, EntryKind.SYNC, Optional.of(ClusterCodec.sync(alone)))) {
            return false;
        }
        if (view.failover().isPresent()
                && !replace(view, EntryKind.FAILOVER, Optional.of(ClusterCodec.noFailover()))) {
            return false;
        }
        // The system identifier comes last, so that a repetition still deletes the other keys.
        return view.systemId().equals(Optional.of(systemId))
                || replace(view, EntryKind.HISTORY, Optional.empty())
                        && replace(view, EntryKind.STATUS, Optional.empty())
                        && replace(
                                view,
                                EntryKind.INITIALIZE,
                                Optional.of(ClusterCodec.initialize(systemId)));
    }

    private boolean replace(ClusterView view, EntryKind kind, Optional<Value> value) {
        Optional<Guard> unchanged =
                view.snapshot().entry(kind).map(entry -> Guard.version(entry.version()));
        return unchanged.isEmpty() && value.isEmpty()
                || changing(
                                () ->
                                        dcs.write(
                                                kind,
                                                value,
                                                unchanged.orElseGet(Guard::absent),
                                                deadline()))
                        .isApplied();
    }

    /** Removes the whole cluster from the store. */
    public Outcome<Outcome.Done> purge() {
        return changing(() -> dcs.purge(deadline()));
    }

    private Outcome<Version> write(EntryKind kind, Value value, Guard guard) {
        return changing(() -> dcs.write(kind, Optional.of(value), guard, deadline()));
    }

    /** Also a call that failed may have changed something. */
    private <T> T changing(Supplier<T> call) {
        try {
            return call.get();
        } finally {
            changed();
        }
    }

    private Deadline deadline() {
        return Deadline.after(ticker, budget.get());
    }
}
