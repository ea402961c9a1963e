package io.matriarch.daemon.wiring;

import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.model.Member;
import io.matriarch.spi.Dcs;
import io.matriarch.spi.DcsException;
import io.matriarch.spi.DcsSettings;
import io.matriarch.spi.DcsTraits;
import io.matriarch.spi.Deadline;
import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Guard;
import io.matriarch.spi.LeaderUpdate;
import io.matriarch.spi.Lease;
import io.matriarch.spi.MemberEntry;
import io.matriarch.spi.Outcome;
import io.matriarch.spi.Scope;
import io.matriarch.spi.Section;
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.StoreReport;
import io.matriarch.spi.Value;
import io.matriarch.spi.Version;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * The DCS, closed to this daemon until it is known that no other daemon runs under its name. The
 * first successful read makes that check. Before it has passed, no read returns and nothing is
 * written, so the member behaves as in a DCS outage. Thread-safe.
 */
final class NameCheckedDcs implements Dcs {
    private final Dcs dcs;
    private final String name;
    private final Predicate<String> isOtherDaemon;
    private final CompletableFuture<DcsException> rejection = new CompletableFuture<>();
    private final boolean managesServer;
    private volatile boolean passed;

    /**
     * @param isOtherDaemon whether another process responds at a REST API address
     * @param managesServer PostgreSQL was already running, so a misconfigured DCS is no rejection
     */
    NameCheckedDcs(Dcs dcs, String name, Predicate<String> isOtherDaemon, boolean managesServer) {
        this.dcs = dcs;
        this.name = name;
        this.isOtherDaemon = isOtherDaemon;
        this.managesServer = managesServer;
    }

    /** Completes if the daemon must exit, because the check cannot pass. */
    CompletableFuture<DcsException> rejection() {
        return rejection;
    }

    @Override
    public Snapshot read(Scope scope, Deadline deadline) {
        try {
            Snapshot snapshot = dcs.read(scope, deadline);
            if (!passed) {
                check(snapshot);
            }
            return snapshot;
        } catch (DcsException.Misconfigured e) {
            if (!passed && !managesServer) {
                rejection.complete(e);
            }
            throw e;
        }
    }

    private synchronized void check(Snapshot snapshot) {
        if (!passed && !rejection.isDone() && isNameTaken(snapshot)) {
            rejection.complete(
                    new DcsException.Misconfigured(
                            "Can't start; there is already a node named '" + name + "' running"));
        }
        if (rejection.isDone()) {
            throw rejection.join();
        }
        passed = true;
    }

    private boolean isNameTaken(Snapshot snapshot) {
        return Optional.ofNullable(ClusterCodec.view(snapshot).members().get(name))
                .flatMap(Member::apiUrl)
                .filter(isOtherDaemon)
                .isPresent();
    }

    private Dcs writable() {
        if (!passed) {
            throw new DcsException.NotApplied("this daemon has not joined the cluster");
        }
        return dcs;
    }

    @Override
    public Outcome<Lease> acquire(Snapshot judged, Deadline deadline) {
        return writable().acquire(judged, deadline);
    }

    @Override
    public Outcome<Lease> renew(Snapshot seen, LeaderUpdate update, Deadline deadline) {
        return writable().renew(seen, update, deadline);
    }

    @Override
    public Outcome<Outcome.Done> release(
            Lease lease, Optional<Value> lastStatus, Deadline deadline) {
        return writable().release(lease, lastStatus, deadline);
    }

    @Override
    public Outcome<Outcome.Done> touch(MemberEntry me, Deadline deadline) {
        return writable().touch(me, deadline);
    }

    @Override
    public Outcome<Version> write(
            EntryKind kind, Optional<Value> value, Guard guard, Deadline deadline) {
        return writable().write(kind, value, guard, deadline);
    }

    @Override
    public Outcome<Outcome.Done> purge(Deadline deadline) {
        return writable().purge(deadline);
    }

    @Override
    public DcsTraits traits() {
        return dcs.traits();
    }

    @Override
    public void reconfigure(DcsSettings settings) {
        dcs.reconfigure(settings);
    }

    @Override
    public Set<String> reload(Section inForce, Section wanted) {
        return dcs.reload(inForce, wanted);
    }

    @Override
    public StoreReport report(Deadline deadline) {
        return dcs.report(deadline);
    }

    @Override
    public void prepareToClose(Deadline deadline) {
        dcs.prepareToClose(deadline);
    }

    @Override
    public void close() {
        dcs.close();
    }
}
