package io.matriarch.engine.simulation;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * S6: no two members accept writes at the same time, unless an {@link Assumption} explains it. No
 * assumption explains a promotion beside a primary that the winner can reach.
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
            if (last && !winner.isPeer() && mustWaitFor(winner, former)) {
                cluster.world()
                        .violated(
                                "S6",
                                winner.name() + " is promoted beside the primary " + former.name());
            }
        }
    }

    /** An unreachable primary of maintenance mode yields only to a standby that it waits for. */
    private boolean mustWaitFor(Node winner, Node former) {
        boolean awaited = former.server().commits().names().haveAll(List.of(winner.name())) > 0;
        return canReach(winner, former)
                || unfenced.reason(former).equals(Optional.of(Assumption.MAINTENANCE_MODE))
                        && !awaited
                        && !elections.isForced(winner)
                        && cluster.store().rolledBackAt() < former.server().enteredAt();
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
