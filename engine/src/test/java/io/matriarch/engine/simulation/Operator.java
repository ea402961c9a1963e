package io.matriarch.engine.simulation;

import io.matriarch.spi.EntryKind;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** What the manual tells an operator to do if a cluster has no leader after all faults ended. */
final class Operator {
    private final Cluster cluster;
    private final Verdicts verdicts;
    private final Survivors survivors;

    Operator(Cluster cluster, Verdicts verdicts, Survivors survivors) {
        this.survivors = survivors;
        this.cluster = cluster;
        this.verdicts = verdicts;
    }

    /** Disk failures have left no member that could lead. */
    boolean needsBackup() {
        boolean needed = manualCandidate().isEmpty() && hasLostALeadersDisk();
        if (needed) {
            verdicts.assumed(Assumption.NO_ELIGIBLE_SURVIVOR);
        }
        return needed;
    }

    /**
     * Patroni waits for ever for a member that has more WAL and is not in the failsafe key. If the
     * best listed member runs Patroni, the operator has to name the other one.
     */
    boolean helpPatroni() {
        List<Node> ranked =
                cluster.nodes().stream()
                        .filter(n -> n.server().isUp() && !n.options().tags().nofailover())
                        .sorted(
                                Comparator.comparingLong((Node n) -> -n.server().position())
                                        .thenComparing(Node::isPeer))
                        .toList();
        boolean waits =
                ranked.stream()
                        .filter(n -> cluster.voters().contains(n.name()))
                        .findFirst()
                        .filter(
                                n ->
                                        n.isPeer()
                                                && n.server().position()
                                                        < ranked.get(0).server().position())
                        .isPresent();
        if (waits) {
            cluster.store()
                    .put(EntryKind.FAILOVER, "{\"member\":\"" + ranked.get(0).name() + "\"}");
        }
        return waits;
    }

    /**
     * The operator names the member with the most WAL, if an assumption says why that is needed.
     */
    boolean failOverManually(boolean moved) {
        Optional<Assumption> reason = reasonForManualFailover(moved);
        Optional<Node> candidate = manualCandidate().filter(any -> reason.isPresent());
        candidate.ifPresent(
                node -> {
                    verdicts.assumed(reason.orElseThrow());
                    cluster.world().trace("##", "operator fails over to " + node.name());
                    cluster.store().put(EntryKind.FAILOVER, "{\"member\":\"" + node.name() + "\"}");
                });
        return candidate.isPresent();
    }

    private Optional<Assumption> reasonForManualFailover(boolean moved) {
        if (hasLostALeadersDisk() && !survivors.hasEligibleMember()) {
            return Optional.of(Assumption.NO_ELIGIBLE_SURVIVOR);
        }
        if (moved && cluster.store().isSyncOutdated()) {
            return Optional.of(Assumption.STANDBY_CLUSTER);
        }
        // A promotion that could not know of an earlier one has left commits on two branches.
        return Optional.of(Assumption.UNDETECTABLE_DCS_ROLLBACK)
                .filter(
                        used ->
                                verdicts.assumptions().containsKey(used)
                                        || cluster.store().rolledBackAt() > 0
                                                && hasRivalBranches());
    }

    private boolean hasRivalBranches() {
        List<Timeline> led =
                cluster.nodes().stream()
                        .filter(
                                node ->
                                        node.hasLed()
                                                && node.server().hasData()
                                                && !cluster.isForeign(node))
                        .map(node -> node.server().timeline())
                        .toList();
        return led.stream()
                .anyMatch(
                        a -> led.stream().anyMatch(b -> !a.descendsFrom(b) && !b.descendsFrom(a)));
    }

    private boolean hasLostALeadersDisk() {
        return cluster.nodes().stream()
                .filter(Node::hasLed)
                .anyMatch(node -> !node.server().hasData() || node.server().isSetBack());
    }

    private Optional<Node> manualCandidate() {
        return cluster.nodes().stream()
                .filter(node -> node.server().hasData() && !cluster.isForeign(node))
                .filter(node -> !node.options().tags().nofailover())
                .max(Comparator.comparingLong(node -> node.server().position()));
    }
}
