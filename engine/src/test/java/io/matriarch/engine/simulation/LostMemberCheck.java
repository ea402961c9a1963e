package io.matriarch.engine.simulation;

import io.matriarch.spi.EntryKind;
import java.util.Optional;

import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.SyncState;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** P9: the cluster gets a primary although a member, usually the old primary, never returns. */
final class LostMemberCheck {
    /** The election and the promotion, and operations that were slow when the faults ended. */
    private static final Duration TAKEOVER = Duration.ofSeconds(60);

    /** The maximum_lag_on_failover of {@link Timing}. */
    private static final long MAXIMUM_LAG = 1_048_576;

    private final Cluster cluster;
    private final World world;
    private final Verdicts verdicts;
    private final Duration bound;

    LostMemberCheck(Cluster cluster, Verdicts verdicts, Timing timing) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.verdicts = verdicts;
        // The lease expires, and candidates wait up to two more leases for a better member.
        this.bound = TAKEOVER.plusSeconds(3L * timing.ttl() + timing.loopWait());
    }

    /**
     * Kills the primary of a healthy cluster and demands a failover. No key in the DCS excuses a
     * failure here, because the leader had time to prepare for it.
     */
    void losePrimary() {
        Node primary = cluster.servingPrimary().orElseThrow();
        boolean possible = candidates().stream().anyMatch(node -> node.server().isStreaming());
        primary.loseMachine();
        if (!awaitPrimary()) {
            conclude(possible);
        }
    }

    /** Demands a primary after all other faults have ended, if a member is still lost. */
    void checkAfterFaults() {
        if (cluster.nodes().stream().anyMatch(Node::isLost) && !awaitPrimary()) {
            ClusterView view = ClusterCodec.view(cluster.store().snapshot());
            conclude(candidates().stream().anyMatch(node -> isEligible(node, view)));
        }
    }

    private boolean awaitPrimary() {
        return world.runUntil(() -> cluster.servingPrimary().isPresent(), bound);
    }

    private void conclude(boolean possible) {
        if (world.violation().isPresent()) {
            return;
        }
        if (!possible) {
            verdicts.assumed(Assumption.NO_ELIGIBLE_SURVIVOR);
        } else if (cluster.nodes().stream().anyMatch(this::mayWriteUnfenced)) {
            verdicts.assumed(Assumption.MAINTENANCE_MODE);
        } else if (candidates().stream().anyMatch(Node::isPeer)) {
            verdicts.assumed(Assumption.PATRONI_MEMBER);
        } else {
            world.violated(
                    "P9",
                    "no primary within %s while a member stays dead: %s"
                            .formatted(bound, cluster.fleet().describe()));
        }
    }

    /**
     * No survivor can tell a leader that was lost in maintenance mode from one that still writes. The same holds if that mode began after its last renewal. Only for the synchronous standby of {@code synchronous_mode: on} does that not matter.
     */
    private boolean mayWriteUnfenced(Node node) {
        StoreService store = cluster.store();
        boolean paused = node.hasLed() && store.pausedWithin(world.nanos() - node.ledAt()) || node.hasLed() && Boolean.TRUE.equals(node.server().remembered().get("pause"));
        SyncState sync = ClusterCodec.view(store.snapshot()).sync();
        boolean blocked = store.text(EntryKind.CONFIG).orElse("").contains("\"synchronous_mode\":true") && sync.leader().equals(Optional.of(node.name())) && sync.quorum() == 0 && candidates().stream().anyMatch(other -> sync.isVoter(other.name()));
        return node.isLost() && paused && !blocked;
    }

    private List<Node> candidates() {
        return cluster.nodes().stream()
                .filter(node -> !node.isLost() && !node.options().tags().nofailover())
                .filter(node -> node.server().hasData() && !node.server().hasFailedRewind())
                .filter(node -> !cluster.isForeign(node))
                .toList();
    }

    /** What failsafe mode, synchronous mode and maximum_lag_on_failover allow. */
    private boolean isEligible(Node node, ClusterView view) {
        SyncState sync = view.sync();
        if (sync.leader().filter(node.name()::equals).isPresent()) {
            return true;
        }
        if (!cluster.voters().contains(node.name())) {
            return false;
        }
        if (sync.isEmpty()) {
            return view.status().optime().bytes() - node.server().position() <= MAXIMUM_LAG;
        }
        List<Node> voters =
                cluster.nodes().stream()
                        .filter(n -> !n.isLost() && n.server().hasData() && sync.isVoter(n.name()))
                        .toList();
        return voters.contains(node) && voters.size() > sync.quorum();
    }
}
