package io.matriarch.engine.simulation;

import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.model.ClusterView;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Follows the last primary after a crash. In asynchronous mode, an election must wait for it. */
final class RecoveringLeader {
    /** The members start their waits at slightly different times. */
    private static final long MARGIN = Duration.ofSeconds(4).toNanos();

    private final Cluster cluster;
    private Optional<Node> last = Optional.empty();

    private long leaseHeldAt;
    private long notRecoveringAt;

    RecoveringLeader(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Call after each event. */
    void update() {
        long now = cluster.world().nanos();
        if (cluster.store().holder().isPresent()) {
            leaseHeldAt = now;
            Optional<Node> primary = cluster.servingPrimary();
            if (primary.isPresent()) {
                last = primary;
            }
        }
        if (last.filter(RecoveringLeader::isRecovering).isEmpty()) {
            notRecoveringAt = now;
        }
    }

    private static boolean isRecovering(Node node) {
        return node.isDaemonRunning()
                && node.server().isRecoveringPrimary()
                && !node.server().hang().isOn()
                && !hasFailedStart(node);
    }

    /** A start that ended together with the daemon, as in a power loss, has not failed. */
    private static boolean hasFailedStart(Node node) {
        return node.server().tempo().failsToStart
                || node.server().startCrashedAt().stream().anyMatch(node::isOlderThan);
    }

    /** The lease was released or acquired, so the last primary is no longer the last leader. */
    void forget() {
        last = Optional.empty();
    }

    /** The last leader, if it has been recovering since that time and the winner must wait. */
    Optional<Node> awaitedBy(Node winner, long since) {
        StoreService store = cluster.store();
        long limitBegan =
                cluster.world().nanos() + MARGIN - winner.setting("primary_start_timeout");
        boolean timeLeft = leaseHeldAt > limitBegan || !winner.isOlderThan(limitBegan);
        ClusterView view = ClusterCodec.view(store.snapshot());
        boolean waits =
                timeLeft
                        && notRecoveringAt < since
                        && winner.server().phase() == Server.Phase.STANDBY
                        && view.failover().isEmpty()
                        && !SynchronousPromise.isSynchronous(view.config().orElse(Map.of()));
        return last.filter(leader -> waits && leader != winner && !leader.isPeer());
    }
}
