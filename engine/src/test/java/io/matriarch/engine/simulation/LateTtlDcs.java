package io.matriarch.engine.simulation;

import io.matriarch.spi.Dcs;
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
import io.matriarch.spi.Snapshot;
import io.matriarch.spi.Value;
import io.matriarch.spi.Version;
import java.time.Duration;
import java.util.Optional;

/**
 * A DCS client that can apply or report a new ttl late, as etcd and ZooKeeper do until they have a
 * new session. The delays are those of the member's {@link StoreLink}.
 */
final class LateTtlDcs implements Dcs {
    private final Dcs dcs;
    private final World world;
    private final StoreLink link;
    private DcsSettings wanted;
    private DcsTraits earlier;
    private long appliedAt;
    private long reportedAt;

    LateTtlDcs(Dcs dcs, DcsSettings opened, World world, StoreLink link) {
        this.dcs = dcs;
        this.world = world;
        this.link = link;
        this.wanted = opened;
        this.earlier = dcs.traits();
    }

    /** What the daemon has configured last, whether or not it is in effect. */
    DcsSettings wanted() {
        return wanted;
    }

    @Override
    public void reconfigure(DcsSettings settings) {
        if (!settings.equals(wanted)) {
            earlier = traits();
            wanted = settings;
            appliedAt = world.nanos() + link.ttlDelay().toNanos();
            reportedAt = appliedAt + link.ttlReportDelay().toNanos();
        }
    }

    private Dcs current() {
        if (world.nanos() >= appliedAt) {
            dcs.reconfigure(wanted);
        }
        return dcs;
    }

    @Override
    public DcsTraits traits() {
        DcsTraits applied = current().traits();
        return world.nanos() >= reportedAt ? applied : earlier;
    }

    /** The next request may get the shorter ttl, so a lease is valid only for that long. */
    private Outcome<Lease> limited(Outcome<Lease> outcome) {
        Duration excess = dcs.traits().effectiveTtl().minus(wanted.ttl());
        if (!outcome.isApplied() || excess.isNegative()) {
            return outcome;
        }
        Lease lease = outcome.applied().orElseThrow();
        long until = lease.validUntil() - excess.toNanos();
        return Outcome.applied(new Lease(lease.member(), lease.epoch(), until, lease.version()));
    }

    @Override
    public Outcome<Lease> acquire(Snapshot judged, Deadline deadline) {
        return limited(current().acquire(judged, deadline));
    }

    @Override
    public Outcome<Lease> renew(Snapshot seen, LeaderUpdate update, Deadline deadline) {
        return limited(current().renew(seen, update, deadline));
    }

    @Override
    public Outcome<Outcome.Done> touch(MemberEntry me, Deadline deadline) {
        return current().touch(me, deadline);
    }

    @Override
    public Snapshot read(Scope scope, Deadline deadline) {
        return dcs.read(scope, deadline);
    }

    @Override
    public Outcome<Outcome.Done> release(Lease lease, Optional<Value> last, Deadline deadline) {
        return dcs.release(lease, last, deadline);
    }

    @Override
    public Outcome<Version> write(
            EntryKind kind, Optional<Value> value, Guard guard, Deadline deadline) {
        return dcs.write(kind, value, guard, deadline);
    }

    @Override
    public Outcome<Outcome.Done> purge(Deadline deadline) {
        return dcs.purge(deadline);
    }

    @Override
    public void close() {
        dcs.close();
    }
}
