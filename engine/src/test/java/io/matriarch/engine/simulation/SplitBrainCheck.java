package io.matriarch.engine.simulation;

import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.model.SyncState;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * S6: no two members accept writes at the same time, unless an {@link Assumption} explains it. Only
 * its synchronous standby may be promoted beside a primary that the winner can reach.
 */
final class SplitBrainCheck implements Observer, World.Watcher {
    /** A primary counts as reachable only if it was so for this long before the election. */
    private static final long STEADY = Duration.ofSeconds(4).toNanos();

    /** For two primaries of maintenance mode to learn of each other, and for one to stop. */
    private static final long AFTER_MAINTENANCE = Duration.ofSeconds(1).toNanos();

    private long maintenanceOverlapEnds;
    private final Cluster cluster;
    private final Elections elections;
    private final Leases leases;
    private final Verdicts verdicts;
    private final UnfencedPrimaries unfenced;

    /** Primaries in failsafe mode that do not ask the candidate of a forced failover. */
    private List<Node> overruled = List.of();

    /** Primaries beside which the lease holder has written. A restored key does not undo that. */
    private final Set<Node> replaced = new HashSet<>();

    /** The leader whose synchronous standby the last winner was, by the DCS and by its own term. */
    private Optional<String> winnerListedBy = Optional.empty();

    private boolean counted;
    private long acquiredAt;
    private long helplessOverlapNanos;

    SplitBrainCheck(
            Cluster cluster,
            Verdicts verdicts,
            Elections elections,
            UnfencedPrimaries unfenced,
            Leases leases) {
        this.elections = elections;
        this.leases = leases;
        this.cluster = cluster;
        this.verdicts = verdicts;
        this.unfenced = unfenced;
    }

    @Override
    public void atStore(Node node, StoreCall.Operation operation) {
        StoreService store = cluster.store();
        if (operation.proves() > 0) {
            replaced.remove(node);
        }
        if (operation.proves() > 0 && operation.holderBefore().isEmpty()) {
            acquiredAt = operation.sentAt();
            winnerListedBy = leaderThatLists(node);
        }
        if (operation.verb() == StoreCall.Verb.ACQUIRE
                && operation.applied()
                && store.isForced(node.name())
                && !store.failsafe().contains(node.name())) {
            // A hung primary accepts writes again when the hang ends.
            overruled =
                    cluster.nodes().stream()
                            .filter(
                                    n ->
                                            n.server().phase() == Server.Phase.PRIMARY
                                                    || n.server().takesWrites())
                            .filter(n -> store.failsafe().contains(n.name()))
                            .toList();
        }
    }

    @Override
    public void until(long time) {
        if (time == cluster.world().nanos()) {
            return;
        }
        if (!overruled.isEmpty()) {
            overruled = overruled.stream().filter(n -> n.server().isAlive()).toList();
        }
        List<Node> writers = cluster.fleet().writers() < 2 ? List.of() : writers();
        if (writers.size() < 2) {
            counted = false;
            maintenanceOverlapEnds = 0;
            return;
        }
        if (writers.stream().anyMatch(this::holdsLease)) {
            writers.stream().filter(node -> !holdsLease(node)).forEach(replaced::add);
        }
        // The holder of the lease has the right to write. Only the others need an exemption.
        List<Assumption> reasons =
                writers.stream()
                        .filter(node -> !holdsLease(node) || node.isPeer())
                        .flatMap(node -> exemption(node).stream())
                        .toList();
        if (writers.size() - reasons.size() > 1) {
            if (time <= maintenanceOverlapEnds) {
                return;
            }
            String names = writers.stream().map(Node::name).collect(Collectors.joining(" and "));
            cluster.world().violated("S6", names + " accept writes at the same time");
        } else if (!counted) {
            counted = true;
            verdicts.assumed(reasons.get(0));
        }
        if (reasons.contains(Assumption.MAINTENANCE_MODE)) {
            maintenanceOverlapEnds = time + AFTER_MAINTENANCE;
        }
        if (reasons.contains(Assumption.NO_GUARDIAN)) {
            helplessOverlapNanos += time - cluster.world().nanos();
        }
    }

    @Override
    public void after() {
        // Only an overlap that lasts is judged.
    }

    private List<Node> writers() {
        return cluster.nodes().stream()
                .filter(node -> node.server().takesWrites() && !node.server().isBootstrapping())
                .toList();
    }

    /** A key that a restore has brought back gives its holder no right. */
    private boolean holdsLease(Node node) {
        return cluster.store().holder().filter(node.name()::equals).isPresent()
                && leases.toldUntil(node) > cluster.world().nanos();
    }

    @Override
    public void promotes(Node winner) {
        for (Node former : writers()) {
            boolean last = former.isLastPrimary() && !replaced.contains(former);
            if (!last || winner.isPeer() || !mustWaitFor(winner, former)) {
                continue;
            }
            if (reliesOnRestoredSyncKey(winner, former)) {
                verdicts.assumed(Assumption.UNDETECTABLE_DCS_ROLLBACK);
            } else {
                cluster.world()
                        .violated(
                                "S6",
                                winner.name() + " is promoted beside the primary " + former.name());
            }
        }
    }

    /** After maintenance mode, only a standby for which each commit waits may take over. */
    private boolean mustWaitFor(Node winner, Node former) {
        StandbyNames names = former.server().commits().names();
        boolean awaited = names.haveAll(List.of(winner.name())) > 0;
        if (unfenced.reason(former).filter(Assumption.MAINTENANCE_MODE::equals).isEmpty()) {
            // /status shows the pause until the leader can query its server again after the resume.
            boolean recorded =
                    winner.server()
                            .termFile()
                            .filter(file -> file.term().unfenced().contains(former.name()))
                            .isPresent();
            long steady = cluster.world().nanos() - acquiredAt + STEADY;
            boolean daemonUnresponsive = former.isHelpless(steady, steady);
            return !(awaited && recorded && daemonUnresponsive) && canReach(winner, former);
        }
        return !awaited
                && (canReach(winner, former)
                        || !elections.isForced(winner)
                                && cluster.store().rolledBackAt() < former.server().enteredAt());
    }

    /** The winner cannot know that it is no longer the synchronous standby of that primary. */
    private boolean reliesOnRestoredSyncKey(Node winner, Node former) {
        return unfenced.reason(former).equals(Optional.of(Assumption.MAINTENANCE_MODE))
                && winnerListedBy.equals(Optional.of(former.name()))
                && elections.isLostRevisionUndetectable(winner);
    }

    private Optional<String> leaderThatLists(Node member) {
        SyncState key = ClusterCodec.view(cluster.store().snapshot()).sync();
        Optional<SyncState> inTerm = member.server().termFile().map(file -> file.term().sync());
        boolean listed =
                Stream.concat(Stream.of(key), inTerm.stream())
                        .allMatch(set -> set.isVoter(member.name()) && set.quorum() == 0);
        return key.leader().filter(any -> listed);
    }

    private boolean canReach(Node winner, Node former) {
        Server server = former.server();
        long steady = cluster.world().nanos() - acquiredAt + STEADY;
        return server.phase() == Server.Phase.PRIMARY
                && server.enteredAt() < acquiredAt - STEADY
                && !server.machine().thawedWithin(steady)
                && !server.hang().wasOnWithin(steady)
                && cluster.network().talksFor(winner.name(), former.name(), steady)
                && winner.server()
                        .termFile()
                        .map(file -> file.term().members().get(former.name()))
                        .filter(known -> server.listensAt(known.connUrl()))
                        .isPresent();
    }

    /** It is in failsafe mode, and does not ask the candidate of a forced failover. */
    boolean isOverruled(Node node) {
        return overruled.contains(node);
    }

    /**
     * Time in which two members accepted writes because one had neither a daemon nor a guardian.
     */
    long helplessOverlapNanos() {
        return helplessOverlapNanos;
    }

    private Optional<Assumption> exemption(Node node) {
        return overruled.contains(node)
                ? Optional.of(Assumption.FORCED_FAILOVER)
                : unfenced.reason(node);
    }
}
