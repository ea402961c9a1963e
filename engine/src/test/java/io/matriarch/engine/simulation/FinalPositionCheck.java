package io.matriarch.engine.simulation;

import io.matriarch.engine.port.PostgresAction;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * S9: after a handover, no member is promoted without the WAL of the former leader, while that
 * leader responds and has its data. This lasts until a second member has that WAL.
 */
final class FinalPositionCheck implements Observer, World.Watcher {
    private final Cluster cluster;
    private final World world;
    private final Elections elections;

    /** When each member began to stop its primary, unless it has started another action since. */
    private final Map<Node, Long> stoppingSince = new HashMap<>();

    private Optional<Release> pending = Optional.empty();
    private boolean respondedAtElection;

    private record Release(Node leader, WalEnd end, long at) {}

    FinalPositionCheck(Cluster cluster, Elections elections) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.elections = elections;
    }

    /** The leader has released the lease for a successor that has its WAL up to this end. */
    void handedOver(Node leader, WalEnd end) {
        pending = Optional.of(new Release(leader, end, world.nanos()));
    }

    @Override
    public void until(long time) {
        // A primary changes only in an event.
    }

    @Override
    public void after() {
        if (pending.isPresent()) {
            cluster.servingPrimary()
                    .ifPresent(primary -> pending = pending.filter(it -> outlasts(it, primary)));
        }
    }

    private boolean outlasts(Release release, Node primary) {
        return primary != release.leader()
                && !primary.isPeer()
                && WalEnd.of(primary.server()).contains(release.end())
                && !hasSecondCopy(release, primary);
    }

    /** The former leader counts once it runs as a standby. */
    private boolean hasSecondCopy(Release release, Node first) {
        return cluster.nodes().stream()
                .filter(it -> it != release.leader() || it.server().phase() == Server.Phase.STANDBY)
                .anyMatch(it -> it != first && WalEnd.of(it.server()).contains(release.end()));
    }

    @Override
    public void starts(Node node, PostgresAction action, boolean busy) {
        if (action instanceof PostgresAction.Stop
                && node.server().phase() == Server.Phase.PRIMARY) {
            stoppingSince.put(node, world.nanos());
        } else {
            stoppingSince.remove(node);
        }
    }

    @Override
    public void atStore(Node node, StoreCall.Operation operation) {
        if (operation.verb() == StoreCall.Verb.RELEASE && operation.applied()) {
            released(node);
        } else if (operation.proves() > 0 && operation.holderBefore().isEmpty()) {
            respondedAtElection =
                    pending.filter(it -> elections.responds(node, it.leader())).isPresent();
        }
    }

    private void released(Node node) {
        pending = pending.filter(it -> !isPassedOnBy(node, it));
        WalEnd checkpoint = new WalEnd(node.server().timeline(), node.server().checkpoint());
        if (isCleanHandover(node) && hasSuccessor(node, checkpoint)) {
            handedOver(node, checkpoint);
        }
        stoppingSince.remove(node);
    }

    /** A later primary has given the WAL to its own successor. */
    private boolean isPassedOnBy(Node node, Release release) {
        return node != release.leader()
                && node.server().timeline().number() > release.end().timeline().number()
                && hasSecondCopy(release, node);
    }

    private boolean isCleanHandover(Node leader) {
        return !leader.isPeer()
                && stoppingSince.containsKey(leader)
                && leader.isOlderThan(stoppingSince.get(leader))
                && leader.server().control().equals("shut down")
                && !cluster.store().isForced();
    }

    private boolean hasSuccessor(Node leader, WalEnd end) {
        return cluster.nodes().stream()
                .filter(other -> other != leader && !other.options().tags().nofailover())
                .filter(other -> elections.responds(leader, other))
                .anyMatch(other -> WalEnd.of(other.server()).contains(end));
    }

    @Override
    public void wipes(Node node, PostgresAction action) {
        pending = pending.filter(it -> it.leader() != node);
    }

    @Override
    public void promotes(Node node) {
        pending.filter(it -> !WalEnd.of(node.server()).contains(it.end()))
                .filter(it -> isPromised(it, node))
                .ifPresent(
                        it ->
                                world.violated(
                                        "S9",
                                        "%s is promoted without the WAL that %s has handed over: %s"
                                                .formatted(
                                                        node.name(),
                                                        it.leader().name(),
                                                        cluster.fleet().describe())));
    }

    private boolean isPromised(Release release, Node winner) {
        return respondedAtElection
                && elections.responds(winner, release.leader())
                && isIntact(release.leader(), release.at())
                && !elections.isForced(winner)
                && !winner.isPeer();
    }

    /** Since that time, the leader has kept its data, and the cluster its DCS and its role. */
    boolean isIntact(Node leader, long since) {
        return !leader.wasReplacedSince(since)
                && cluster.store().rolledBackAt() < since
                && !cluster.store().followedWithin(world.nanos() - since);
    }
}
