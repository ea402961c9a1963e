package io.matriarch.engine.simulation;

import java.time.Duration;
import java.util.Set;

/** I16: the guardian is given no later date than is proven, and has one while writes are taken. */
final class GuardianChecks implements Observer, World.Watcher {
    private static final long SAMPLE = Duration.ofMillis(100).toNanos();

    private final Cluster cluster;
    private final Leases leases;
    private long sampledAt;

    GuardianChecks(Cluster cluster, Leases leases) {
        this.cluster = cluster;
        this.leases = leases;
    }

    @Override
    public void feeds(Node node, long until) {
        if (until <= leases.toldUntil(node)
                || until <= leases.backedUntil(node, cluster.voters())) {
            return;
        }
        // The members that were asked are those of the key as this one knows it.
        Set<String> known = node.server().failsafe().keySet();
        if (until > leases.agreedUntil(node, known)
                && until > node.server().notedLease().orElse(0)) {
            cluster.world()
                    .violated(
                            "I16",
                            node.name()
                                    + " lets its guardian wait until "
                                    + Trace.time(until).trim()
                                    + ", which nothing proves");
        }
    }

    @Override
    public void until(long time) {
        if (time - sampledAt < SAMPLE) {
            return;
        }
        sampledAt = time;
        for (Node node : cluster.nodes()) {
            if (node.server().takesWrites() && !node.guardian().isArmed() && !isExcused(node)) {
                cluster.world().violated("I16", node.name() + " takes writes without its guardian");
            }
        }
    }

    private boolean isExcused(Node node) {
        return node.control().isEmpty()
                || node.server().isBootstrapping()
                || Checks.helpless(node)
                || mayBeInPause(node);
    }

    /** A leader must arm its guardian before its member key says that the pause has ended. */
    private boolean mayBeInPause(Node node) {
        boolean resumed = node.announcesFencing() && hasLease(node);
        return !resumed
                && (cluster.store().pausedWithin(Checks.PAUSE_GRACE)
                        || node.sawPauseWithin(Checks.RESUME_GRACE));
    }

    /** A member ignores a renewal that was under way when its lease expired in maintenance mode. */
    private boolean hasLease(Node node) {
        return leases.toldUntil(node) > cluster.world().nanos()
                && node.control().orElseThrow().report().holdsLease();
    }

    @Override
    public void after() {
        // Only what lasts is judged.
    }
}
