package io.matriarch.engine.simulation;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.FailoverRequest;
import io.matriarch.engine.port.PostgresAction;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * C2: the consumer misses no change. A member without its slot is not accepted for a switchover,
 * and does not take a free lease without waiting for a member that has the slot.
 */
final class SlotChecks implements Observer {
    private static final long STEADY = Duration.ofSeconds(5).toNanos();

    /** Less than the shortest wait for a member that ranks higher. */
    private static final long WAIT = Duration.ofSeconds(9).toNanos();

    /** More than it takes a leader to notice and publish a slot, and the members to read that. */
    private static final long PUBLICATION = Duration.ofSeconds(30).toNanos();

    private final Cluster cluster;
    private final World world;
    private final Elections elections;
    private final Verdicts verdicts;

    /** For each member, the rival with the slot that it did not wait for in its last election. */
    private final Map<Node, Node> passedOver = new HashMap<>();

    private long servedAt;
    private long renewedAt;
    private long renewedWithoutSlotAt;

    SlotChecks(Cluster cluster, Elections elections, Verdicts verdicts) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.elections = elections;
        this.verdicts = verdicts;
    }

    /** This member has become the primary without the slot. */
    void lostBy(Node primary) {
        Node rival = passedOver.remove(primary);
        if (elections.isForced(primary)) {
            verdicts.assumed(Assumption.FORCED_FAILOVER);
        } else if (rival == null) {
            verdicts.assumed(Assumption.NO_USABLE_SLOT);
        } else {
            world.violated(
                    "C2",
                    "%s leads without the consumer's slot, although %s has it"
                            .formatted(primary.name(), rival.name()));
        }
    }

    @Override
    public void starts(Node node, PostgresAction action, boolean busy) {
        if (action instanceof PostgresAction.Stop
                && action.title().contains("switchover")
                && has(node, true)) {
            node.control()
                    .flatMap(control -> control.report().view())
                    .flatMap(ClusterView::failover)
                    .flatMap(FailoverRequest::candidate)
                    .flatMap(cluster::find)
                    .filter(candidate -> has(candidate, false))
                    .ifPresent(
                            candidate ->
                                    world.violated(
                                            "C2",
                                            "%s switches over to %s, which lacks the consumer's slot"
                                                    .formatted(node.name(), candidate.name())));
        }
    }

    @Override
    public void atStore(Node node, StoreCall.Operation operation) {
        if (operation.proves() > 0 && node.server().phase() == Server.Phase.PRIMARY) {
            renewedAt = world.nanos();
            renewedWithoutSlotAt = has(node, true) ? renewedWithoutSlotAt : renewedAt;
        } else if (operation.proves() > 0 && operation.holderBefore().isEmpty()) {
            passedOver.remove(node);
            if (has(node, false)
                    && isPublished()
                    && world.nanos() - servedAt < WAIT
                    && !hasRequest(node)) {
                elections.reachableCopies(node).keySet().stream()
                        .filter(other -> !elections.wasUnknownAtElection(node, other))
                        .filter(other -> has(other, true) && canLead(other))
                        .findFirst()
                        .ifPresent(rival -> passedOver.put(node, rival));
            }
        }
    }

    /** Call after each event. */
    void update() {
        if (cluster.store()
                .holder()
                .flatMap(cluster::find)
                .filter(holder -> holder.server().isOrWasPrimary())
                .isPresent()) {
            servedAt = world.nanos();
        }
    }

    private boolean isPublished() {
        return renewedAt - renewedWithoutSlotAt > PUBLICATION;
    }

    /** The operator's request ranks above the slots. */
    private static boolean hasRequest(Node node) {
        return node.control()
                .flatMap(control -> control.report().lastView())
                .flatMap(ClusterView::failover)
                .isPresent();
    }

    private boolean canLead(Node node) {
        Set<String> failsafe = cluster.store().failsafe();
        return node.server().phase() == Server.Phase.STANDBY
                && !node.options().tags().nofailover()
                && (failsafe.isEmpty() || failsafe.contains(node.name()))
                && node.control()
                        .flatMap(control -> control.report().election())
                        .filter(report -> !report.abstains() && !report.diverged())
                        .isPresent();
    }

    private static boolean has(Node node, boolean slot) {
        return node.server().slot().isUsable() == slot && node.server().slot().isSteadyFor(STEADY);
    }
}
