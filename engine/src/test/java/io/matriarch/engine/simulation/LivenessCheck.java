package io.matriarch.engine.simulation;

import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.model.ClusterView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * P1 and P9: after the faults there is a primary, or the members print a remedy that works. The
 * check does not repeat the election. It only forbids the operator where none may be needed.
 */
final class LivenessCheck implements Observer {
    /** An election with a catch-up, a promotion, and what was slow when the faults ended. */
    private static final Duration TAKEOVER = Duration.ofSeconds(60);

    /** In this time, the leader records a new standby and that standby reads the term. */
    private static final long STEADY = Duration.ofSeconds(25).toNanos();

    /** Half of the maximum_lag_on_failover of {@link Timing}. */
    private static final long SMALL_LAG = 524_288;

    private final Cluster cluster;
    private final World world;
    private final Timing timing;
    private final Operator operator;

    /** When a machine was lost from a healthy cluster. */
    private Optional<Long> lostWhileHealthy = Optional.empty();

    LivenessCheck(Cluster cluster, Verdicts verdicts, Timing timing) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.timing = timing;
        this.operator = new Operator(cluster, verdicts);
        cluster.observe(this);
    }

    @Override
    public void losesMachine(Node lost) {
        lostWhileHealthy =
                cluster.servingPrimary()
                        .filter(primary -> cluster.nodes().stream().noneMatch(Node::isLost))
                        .filter(primary -> primary != lost || looksHealthy(primary))
                        .map(any -> world.nanos());
    }

    /** What an operator would see: a fenced primary, a candidate, and the listed standbys. */
    private boolean looksHealthy(Node primary) {
        ClusterView view = ClusterCodec.view(cluster.store().snapshot());
        List<String> listed = view.sync().voters();
        List<Node> standbys =
                cluster.nodes().stream().filter(node -> isFollowing(node, primary)).toList();
        boolean synchronous = SynchronousPromise.isSynchronous(view.config().orElse(Map.of()));
        return !cluster.store().pausedWithin(STEADY)
                && primary.guardian().isArmed()
                && isConnected(primary)
                && synchronous != listed.isEmpty()
                && standbys.stream().map(Node::name).toList().containsAll(listed)
                && standbys.stream().anyMatch(node -> isCandidate(node, primary));
    }

    private boolean isConnected(Node node) {
        return node.isDaemonRunning()
                && !node.isLeaving()
                && cluster.store().state() == StoreService.State.HEALTHY
                && !node.mayNotReachStore(0);
    }

    private boolean isFollowing(Node node, Node primary) {
        Server server = node.server();
        return server.streamsFrom(primary.server())
                && !server.tempo().mute
                && !server.isStalled()
                && !server.isSetBack()
                && isConnected(node);
    }

    private boolean isCandidate(Node node, Node primary) {
        return !node.options().tags().nofailover()
                && !node.server().connectedWithin(STEADY)
                && cluster.voters().contains(node.name())
                && primary.server().received() - node.server().received() < SMALL_LAG;
    }

    /** P9 while a machine stays lost, then P1 with all members. False if all data is lost. */
    boolean checkAfterFaults() {
        if (cluster.nodes().stream().anyMatch(Node::isLost)) {
            if (!awaitPrimary() && !operator.needsBackup()) {
                callOperator(
                        "P9",
                        lostWhileHealthy
                                .filter(at -> hasKeptItsDataSince(at) && !hasMissedPartOfPause(at))
                                .isPresent());
            }
            cluster.nodes().stream().filter(Node::isLost).forEach(Node::repairMachine);
        }
        if (cluster.servingPrimary().isEmpty() && operator.needsBackup()) {
            return false;
        }
        if (!awaitPrimary() || world.isSetBack() && !hasPrimaryAfterNextCycle()) {
            callOperator("P1", true);
        }
        return true;
    }

    /** A restored DCS can name a deposed primary, which finds that out in its next cycle. */
    private boolean hasPrimaryAfterNextCycle() {
        world.runFor(Duration.ofSeconds(2L * timing.longestLoopWait(cluster)));
        return awaitPrimary();
    }

    private boolean hasKeptItsDataSince(long time) {
        return !cluster.store().followedWithin(world.nanos() - time + STEADY)
                && cluster.nodes().stream()
                        .noneMatch(
                                n ->
                                        n.wasReplacedSince(time - STEADY)
                                                || n.server().hasFailedRewind());
    }

    /** A daemon that was down cannot know whether the lost leader turned its fencing off. */
    private boolean hasMissedPartOfPause(long lostAt) {
        return cluster.store().pausedWithin(world.nanos() - lostAt)
                && cluster.nodes().stream().anyMatch(node -> node.hasDaemonStartedSince(lostAt));
    }

    private void callOperator(String check, boolean forbidden) {
        String state = cluster.fleet().describe();
        if (forbidden && !world.isSetBack() && !operator.patroniWaits()) {
            world.violated(check, "no primary without the operator: " + state);
        } else if (!operator.restoreService(limit())) {
            world.violated(check, "no primary, and no remedy that works: " + state);
        }
    }

    /** P9: the healed cluster survives the loss of its primary, whatever happened before. */
    void losePrimary() {
        Node primary = cluster.servingPrimary().orElseThrow();
        List<Node> standbys =
                cluster.nodes().stream()
                        .filter(node -> node.server().streamsFrom(primary.server()))
                        .toList();
        boolean asynchronous = ClusterCodec.view(cluster.store().snapshot()).sync().isEmpty();
        if (standbys.stream().anyMatch(node -> !node.options().tags().nofailover())
                && (asynchronous
                        || standbys.stream()
                                .anyMatch(node -> CrossSiteCheck.mayAcknowledge(primary, node)))) {
            primary.loseMachine();
            if (!awaitPrimary() && !(operator.patroniWaits() && operator.restoreService(limit()))) {
                world.violated(
                        "P9", "no failover in a healthy cluster: " + cluster.fleet().describe());
            }
        }
    }

    private boolean awaitPrimary() {
        return world.runUntil(() -> cluster.servingPrimary().isPresent(), limit());
    }

    /** The lease expires, and a candidate waits up to two more leases for a better member. */
    private Duration limit() {
        return TAKEOVER.plusSeconds(
                3L * timing.longestTtl(cluster) + timing.longestLoopWait(cluster));
    }
}
