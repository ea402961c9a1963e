package io.matriarch.engine.simulation;

import io.matriarch.spi.EntryKind;
import io.matriarch.spi.Snapshot;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;

/**
 * S1: whoever leads in synchronous mode has every commit that was acknowledged, whoever led when it
 * was.
 */
final class CommitChecks implements Observer, World.Watcher {
    private final Cluster cluster;
    private final World world;
    private final Leases leases;
    private final Map<Timeline, Long> acknowledged = new IdentityHashMap<>();
    private final Set<Timeline> judged = Collections.newSetFromMap(new IdentityHashMap<>());

    /** When a request of the operator, who named no leader, last stood for each candidate. */
    private final Map<String, Long> namedAt = new HashMap<>();

    private long acknowledgedAt;

    // Few events change the store.
    private Snapshot read = Snapshot.empty(0);
    private boolean synchronous;

    CommitChecks(Cluster cluster, Leases leases) {
        this.leases = leases;
        this.cluster = cluster;
        this.world = cluster.world();
    }

    @Override
    public void until(long time) {
        // Judged when something has happened.
    }

    @Override
    public void after() {
        noteNamed();
        if (!isPromised() || isLedByNamed()) {
            acknowledged.clear();
            return;
        }
        if (cluster.store().followsFor(0)) {
            return; // what a site still acknowledges then counts nowhere
        }
        for (Node node : cluster.nodes()) {
            Server server = node.server();
            // A primary whose daemon is dead leads nobody any more.
            boolean leads =
                    server.phase() == Server.Phase.PRIMARY
                            && !server.isBootstrapping()
                            && (cluster.store().holder().filter(node.name()::equals).isPresent()
                                    || leadsWithoutStore(node));
            if (leads) {
                if (judged.add(server.timeline())) {
                    if (wroteOnInPause(node)) {
                        acknowledged.clear();
                    }
                    judge(server);
                }
                acknowledgedAt = world.nanos();
                long position = server.acknowledged();
                acknowledged.merge(server.timeline().writtenOn(position), position, Math::max);
            }
        }
    }

    /** Beside the last leader, which had slept through that mode: one of the two loses its rows. */
    private boolean wroteOnInPause(Node node) {
        return node.server().enteredAt() < acknowledgedAt
                && node.sawPauseWithin(Checks.RESUME_GRACE);
    }

    /** By the word of all members: what it acknowledges counts as well. In pause it asks nobody. */
    private boolean leadsWithoutStore(Node node) {
        return cluster.store().holder().isEmpty()
                && leases.agreedUntil(node, cluster.store().failsafe()) > world.nanos()
                && node.isDaemonRunning()
                && !node.seesPause();
    }

    /** The mode is on, and the leader has written whom it waits for. */
    private boolean isPromised() {
        Snapshot snapshot = cluster.store().snapshot();
        if (snapshot != read) {
            read = snapshot;
            synchronous =
                    has(EntryKind.CONFIG, "\"synchronous_mode\":")
                            && has(EntryKind.SYNC, "leader")
                            && !cluster.store().isSyncOutdated();
        }
        return synchronous;
    }

    private void noteNamed() {
        if (cluster.store().awaitsForcedLeader()) {
            cluster.nodes().stream()
                    .map(Node::name)
                    .filter(cluster.store()::isForced)
                    .forEach(name -> namedAt.put(name, world.nanos()));
        }
    }

    /** An operator who names a member and no leader accepts the loss of what that one lacks. */
    private boolean isLedByNamed() {
        return cluster.store()
                .holder()
                .map(namedAt::get)
                .filter(at -> world.nanos() - at <= Checks.PAUSE_GRACE)
                .isPresent();
    }

    private boolean has(EntryKind kind, String word) {
        return read.entry(kind).filter(entry -> entry.text().contains(word)).isPresent();
    }

    private void judge(Server leader) {
        acknowledged.forEach(
                (timeline, position) -> {
                    // Without clients there are only checkpoints, and twins agree to the byte.
                    boolean idle =
                            cluster.fleet().bytesPerSecond() == 0 && leader.position() >= position;
                    if (!idle
                            && !leader.timeline()
                                    .continues(timeline, position, leader.position())) {
                        world.violated(
                                "S1",
                                leader.describe()
                                        + " leads without what was acknowledged up to "
                                        + position
                                        + " on timeline "
                                        + timeline.number());
                    }
                });
    }
}
