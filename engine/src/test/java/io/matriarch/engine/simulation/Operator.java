package io.matriarch.engine.simulation;

import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.config.dynamic.DynamicConfig;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Settings;
import io.matriarch.spi.EntryKind;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Reads the logs of a cluster without a primary, and runs the remedy that a member prints. */
final class Operator {
    /** A member that retries an action prints other lines in between. */
    private static final Duration READING = Duration.ofSeconds(5);

    /** A failed promotion, or a first remedy, can make another remedy necessary. */
    private static final int ATTEMPTS = 3;

    private static final String FAILOVER = "matriarchctl failover sim --candidate ";
    private static final String STOP_OTHER_CLUSTER = "stop PostgreSQL in the demoted cluster";
    private static final String REMOVE_TAG = "remove the tag";

    private final Cluster cluster;
    private final Verdicts verdicts;

    Operator(Cluster cluster, Verdicts verdicts) {
        this.cluster = cluster;
        this.verdicts = verdicts;
    }

    /** Returns whether there is a primary in the end. Each remedy gets this long to work. */
    boolean restoreService(Duration limit) {
        for (int i = 0; i < ATTEMPTS && (runPrintedRemedy() || helpPatroni()); i++) {
            if (cluster.world().runUntil(() -> cluster.servingPrimary().isPresent(), limit)) {
                return true;
            }
        }
        return cluster.servingPrimary().isPresent();
    }

    /** Whether no running member has the cluster's data, so that only a backup helps. */
    boolean needsBackup() {
        boolean needed = byWal().isEmpty();
        if (needed) {
            verdicts.neededOperator(OperatorCause.NO_DATA);
        }
        return needed;
    }

    /** The members that have the cluster's data, the most advanced one first. */
    private List<Node> byWal() {
        return cluster.nodes().stream()
                .filter(n -> !n.isLost() && n.server().hasData() && !cluster.isForeign(n))
                .sorted(
                        Comparator.comparingLong((Node n) -> -n.server().position())
                                .thenComparing(Node::isPeer))
                .toList();
    }

    private boolean runPrintedRemedy() {
        Map<Node, String> printed = readLogs();
        for (String remedy : List.of(STOP_OTHER_CLUSTER, FAILOVER, REMOVE_TAG)) {
            Predicate<Node> prints = node -> printed.getOrDefault(node, "").contains(remedy);
            Optional<Node> member = byWal().stream().filter(prints).findFirst();
            if (member.isPresent()) {
                verdicts.neededOperator(OperatorCause.of(printed.get(member.get())).orElseThrow());
                run(remedy, member.get());
                return true;
            }
        }
        return false;
    }

    /** The last line of each member that has a cause which the manual lists. */
    private Map<Node, String> readLogs() {
        Map<Node, String> lines = new HashMap<>();
        cluster.world()
                .runUntil(
                        () -> {
                            for (Node node : cluster.nodes()) {
                                node.control()
                                        .map(control -> control.report().message())
                                        .filter(line -> OperatorCause.of(line).isPresent())
                                        .ifPresent(line -> lines.put(node, line));
                            }
                            return false;
                        },
                        READING);
        return cluster.servingPrimary().isPresent() ? Map.of() : lines;
    }

    private void run(String remedy, Node member) {
        cluster.world().trace("##", "the operator follows " + member.name() + ": " + remedy);
        switch (remedy) {
            case STOP_OTHER_CLUSTER -> cluster.fleet().elsewhere().orElseThrow().crash();
            case REMOVE_TAG -> member.allowFailover();
            default ->
                    cluster.store()
                            .put(EntryKind.FAILOVER, "{\"member\":\"" + member.name() + "\"}");
        }
    }

    /**
     * Patroni prints no remedy. It waits forever for a member with more WAL that cannot lead, and
     * if it lags by more than {@code maximum_lag_on_failover}.
     */
    boolean patroniWaits() {
        return cluster.store().holder().isEmpty()
                && candidates().stream()
                        .filter(node -> cluster.voters().contains(node.name()))
                        .findFirst()
                        .filter(best -> best.isPeer() && isBehind(best))
                        .isPresent();
    }

    /**
     * Patroni also waits if {@code /failsafe} does not list it. No healthy cluster is like that.
     */
    private boolean hasOnlyUnlistedPatroniMembers() {
        return !candidates().isEmpty()
                && candidates().stream()
                        .allMatch(node -> node.isPeer() && !cluster.voters().contains(node.name()));
    }

    private boolean isBehind(Node member) {
        long position = member.server().position();
        ClusterView view = ClusterCodec.view(cluster.store().snapshot());
        Settings settings = DynamicConfig.settings(view.config().orElse(Map.of())).settings();
        return position < byWal().get(0).server().position()
                || view.status().optime().bytes() - position > settings.maximumLagOnFailover();
    }

    private List<Node> candidates() {
        return byWal().stream().filter(node -> !node.options().tags().nofailover()).toList();
    }

    private boolean helpPatroni() {
        boolean waits = patroniWaits() || hasOnlyUnlistedPatroniMembers();
        if (waits) {
            verdicts.neededOperator(OperatorCause.PATRONI_WAITS);
            run(FAILOVER, candidates().get(0));
        }
        return waits;
    }
}
