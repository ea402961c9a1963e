package io.matriarch.engine.simulation;

import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.model.ClusterView;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Follows the last primary after a crash. In asynchronous mode, an election must wait for it. */
final class RecoveringLeader {
    /** The members start their waits at slightly different times. */
    private static final long MARGIN = Duration.ofSeconds(4).toNanos();

    private final Cluster cluster;
    private Optional<Node> last = Optional.empty();

    /** The limit of the wait counts from the last time with a lease or in maintenance mode. */
    private long limitFrom;

    /** Since when maintenance mode has kept the last primary from running, until it runs again. */
    private OptionalLong keptDownSince = OptionalLong.empty();

    private long notRecoveringAt;

    RecoveringLeader(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Call after each event. */
    void update() {
        long now = cluster.world().nanos();
        if (cluster.store().holder().isPresent()) {
            limitFrom = now;
            Optional<Node> primary = cluster.servingPrimary();
            if (primary.isPresent()) {
                last = primary;
            }
        }
        boolean paused = cluster.store().pausedWithin(0);
        if (paused) {
            limitFrom = now;
        }
        if (last.filter(RecoveringLeader::isDownOrStarting).isEmpty()) {
            keptDownSince = OptionalLong.empty();
        } else if (paused && keptDownSince.isEmpty()) {
            keptDownSince = OptionalLong.of(now);
        }
        if (last.filter(this::isRecovering).isEmpty()) {
            notRecoveringAt = now;
        }
    }

    private static boolean isDownOrStarting(Node node) {
        Server.Phase phase = node.server().phase();
        return phase == Server.Phase.DOWN || phase == Server.Phase.STARTING;
    }

    /** Its daemon starts PostgreSQL as soon as it reads that maintenance mode is over. */
    private boolean willStart(Node node) {
        return keptDownSince.isPresent()
                && node.server().hasData()
                && !node.wasReplacedSince(keptDownSince.getAsLong())
                && !node.isLeaving()
                && !node.mayNotReachStore(MARGIN)
                && cluster.store().state() == StoreService.State.HEALTHY;
    }

    private boolean isRecovering(Node node) {
        return node.isDaemonRunning()
                && (node.server().isRecoveringPrimary() || willStart(node))
                && !node.server().hang().isOn()
                && !hasFailedStart(node);
    }

    /** A start that ended together with the daemon, as in a power loss, has not failed. */
    private static boolean hasFailedStart(Node node) {
        return node.server().tempo().failsToStart
                || node.server().startFailedAt().stream().anyMatch(node::isOlderThan);
    }

    /** A leader that releases the lease only because of maintenance mode has not given up. */
    void released(Node node) {
        boolean crashedInPause =
                node.seesPause()
                        && last.equals(Optional.of(node))
                        && node.server().phase() == Server.Phase.DOWN
                        && ClusterCodec.view(cluster.store().snapshot()).failover().isEmpty();
        if (!crashedInPause) {
            forget();
        }
    }

    /** The last primary is no longer the last leader. */
    void forget() {
        last = Optional.empty();
    }

    /** The last leader, if it has been recovering since that time and the winner must wait. */
    Optional<Node> awaitedBy(Node winner, long since) {
        StoreService store = cluster.store();
        long limitBegan =
                cluster.world().nanos() + MARGIN - winner.setting("primary_start_timeout");
        boolean timeLeft = limitFrom > limitBegan || !winner.isOlderThan(limitBegan);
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
