package io.matriarch.engine.simulation;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * S6: no two members accept writes at the same time, unless an {@link Assumption} explains it.
 * Unlike I1 in {@link WriterChecks}, this check has no grace periods. It also holds after a deleted
 * leader key and after a restore of the DCS.
 */
final class SplitBrainCheck implements Observer, World.Watcher {
    private final Cluster cluster;
    private final Verdicts verdicts;
    private final UnfencedPrimaries unfenced;

    /** Primaries in failsafe mode that do not ask the candidate of a forced failover. */
    private List<Node> overruled = List.of();

    private boolean counted;

    SplitBrainCheck(Cluster cluster, Verdicts verdicts, UnfencedPrimaries unfenced) {
        this.cluster = cluster;
        this.verdicts = verdicts;
        this.unfenced = unfenced;
    }

    @Override
    public void atStore(Node node, StoreCall.Operation operation) {
        StoreService store = cluster.store();
        if (operation.verb() == StoreCall.Verb.ACQUIRE
                && operation.applied()
                && store.isForced(node.name())
                && !store.failsafe().contains(node.name())) {
            overruled =
                    writers().stream().filter(n -> store.failsafe().contains(n.name())).toList();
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
            return;
        }
        // The holder of the lease has the right to write. Only the others need an exemption.
        List<Assumption> reasons =
                writers.stream()
                        .filter(node -> !holdsLease(node) || node.isPeer())
                        .flatMap(node -> exemption(node).stream())
                        .toList();
        if (writers.size() - reasons.size() > 1) {
            String names = writers.stream().map(Node::name).collect(Collectors.joining(" and "));
            cluster.world().violated("S6", names + " accept writes at the same time");
        } else if (!counted) {
            counted = true;
            verdicts.assumed(reasons.get(0));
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

    private boolean holdsLease(Node node) {
        return cluster.store().holder().filter(node.name()::equals).isPresent();
    }

    private Optional<Assumption> exemption(Node node) {
        return overruled.contains(node)
                ? Optional.of(Assumption.FORCED_FAILOVER)
                : unfenced.reason(node);
    }
}
