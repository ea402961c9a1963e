package io.matriarch.engine.simulation;

import io.matriarch.engine.codec.ClusterCodec;
import io.matriarch.engine.decide.election.RecordedState;
import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.SyncState;
import io.matriarch.engine.model.Term;
import io.matriarch.spi.EntryKind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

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
     * No survivor can tell a leader that was lost in maintenance mode from one that still writes.
     * The same holds if that mode began while its key was still there, or if a restore brought the
     * key back in that mode. Only for the synchronous standby of {@code synchronous_mode: on} does
     * that not matter.
     */
    private boolean mayWriteUnfenced(Node node) {
        StoreService store = cluster.store();
        boolean paused =
                node.hasLed() && store.pausedWithin(world.nanos() - node.ledAt())
                        || node.ledInPauseWhileLost()
                        || node.hasLed()
                                && Boolean.TRUE.equals(node.server().remembered().get("pause"));
        List<SyncState> sets = recorded().syncSets();
        boolean blocked =
                store.text(EntryKind.CONFIG).orElse("").contains("\"synchronous_mode\":true")
                        && !sets.isEmpty()
                        && sets.stream()
                                .allMatch(
                                        set ->
                                                set.leader().equals(Optional.of(node.name()))
                                                        && set.quorum() == 0)
                        && candidates().stream()
                                .anyMatch(
                                        other ->
                                                sets.stream()
                                                        .allMatch(
                                                                set -> set.isVoter(other.name())));
        return node.isLost() && paused && !blocked;
    }

    private List<Node> candidates() {
        return cluster.nodes().stream()
                .filter(node -> !node.isLost() && !node.options().tags().nofailover())
                .filter(node -> node.server().hasData() && !node.server().hasFailedRewind())
                .filter(node -> !cluster.isForeign(node))
                .toList();
    }

    /** What the DCS and the term files of the survivors say. */
    private RecordedState recorded() {
        ClusterView view = ClusterCodec.view(cluster.store().snapshot());
        Optional<Term> newest =
                survivors().stream()
                        .flatMap(node -> node.server().termFile().stream())
                        .map(Server.TermFile::term)
                        .reduce((a, b) -> b.isNewerThan(a) ? b : a);
        return new RecordedState(
                newest,
                view.history().map(Branch::ofHistoryKey),
                view.sync(),
                cluster.store().failsafe());
    }

    private List<Node> survivors() {
        return cluster.nodes().stream()
                .filter(
                        node ->
                                !node.isLost()
                                        && node.server().hasData()
                                        && !cluster.isForeign(node))
                .toList();
    }

    /** What the branch, failsafe mode, synchronous mode and maximum_lag_on_failover allow. */
    private boolean isEligible(Node node, ClusterView view) {
        RecordedState recorded = recorded();
        Optional<Lsn> share = recorded.branch().orElse(Branch.FIRST).shareOf(node.server().wal());
        boolean synchronous =
                cluster.store().text(EntryKind.CONFIG).orElse("").contains("\"synchronous_mode\":");
        List<SyncState> sets = synchronous ? recorded.syncSets() : List.of();
        boolean ledLast = sets.stream().anyMatch(set -> isLeader(set, node));
        if (share.isEmpty() || !ledLast && !recorded.isInFailsafeSet(node.name())) {
            return false;
        }
        return sets.isEmpty()
                ? view.status().optime().minus(share.get()) <= MAXIMUM_LAG
                : sets.stream().allMatch(this::hasSurvivingQuorum);
    }

    private boolean hasSurvivingQuorum(SyncState set) {
        return survivors().stream().anyMatch(node -> isLeader(set, node))
                || survivors().stream().filter(node -> set.isVoter(node.name())).count()
                        > set.quorum();
    }

    private static boolean isLeader(SyncState set, Node node) {
        return set.leader().equals(Optional.of(node.name()));
    }
}
