package io.matriarch.engine.simulation;

import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.simulation.CommitLedger.Batch;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds the {@link Assumption} under which a primary may lack acknowledged commits. */
final class LossExemptions implements Observer {
    private final Cluster cluster;
    private final Elections elections;
    private final SynchronousPromise promise;
    private final Clients clients;
    private final RestoredSnapshots snapshots;

    /** Members that ran initdb without knowing of any member with data. */
    private final Set<Node> blindBootstraps = new HashSet<>();

    LossExemptions(
            Cluster cluster,
            Elections elections,
            SynchronousPromise promise,
            Clients clients,
            RestoredSnapshots snapshots) {
        this.cluster = cluster;
        this.elections = elections;
        this.promise = promise;
        this.clients = clients;
        this.snapshots = snapshots;
    }

    @Override
    public void starts(Node node, PostgresAction action, boolean busy) {
        if (action instanceof PostgresAction.Bootstrap
                && node.options().configuredMembers().isEmpty()
                && node.server().formerMembers().apiUrls().isEmpty()
                && cluster.nodes().stream()
                        .noneMatch(other -> other.server().hasData() && node.hasMet(other))) {
            blindBootstraps.add(node);
        }
    }

    Optional<Assumption> of(Loss loss) {
        Batch batch = loss.batch();
        Node primary = loss.primary();
        if (allCopiesDestroyed(loss)) {
            return Optional.of(Assumption.ALL_COPIES_DESTROYED);
        }
        if (loss.isOtherDatabase()) {
            return otherDatabaseExemption(primary);
        }
        if (elections.isForced(primary)) {
            return Optional.of(Assumption.FORCED_FAILOVER);
        }
        if (cluster.store().followedWithin(cluster.world().nanos() - batch.lastAt())) {
            return Optional.of(Assumption.STANDBY_CLUSTER);
        }
        if (primary.server().timeline().isMistakenFor(batch.branch)) {
            return Optional.of(Assumption.IDENTICAL_TIMELINES);
        }
        // Of two primaries that wrote at the same time, one must lose its commits. That is
        // never the one that had the lease and a synchronous standby.
        Optional<Assumption> splitBrain =
                batch.conditions
                        .unfenced()
                        .or(() -> splitBrainOf(loss).filter(any -> !isPromised(batch)));
        if (splitBrain.isPresent()) {
            return splitBrain;
        }
        return isPromised(batch) ? synchronousExemption(loss) : asynchronousExemption(loss);
    }

    private Optional<Assumption> otherDatabaseExemption(Node primary) {
        if (primary.isPeer()) {
            return Optional.of(Assumption.PATRONI_MEMBER);
        }
        Timeline database = primary.server().timeline().root();
        return blindBootstraps.stream().anyMatch(it -> it.server().timeline().root() == database)
                ? Optional.of(Assumption.UNKNOWN_MEMBERS)
                : Optional.empty();
    }

    /** Why the primary could go on writing while another one acknowledged these commits. */
    Optional<Assumption> splitBrainOf(Loss loss) {
        return clients.wroteUnfenced(loss.primary()).filter(any -> loss.isConcurrent());
    }

    private Optional<Assumption> synchronousExemption(Loss loss) {
        if (snapshots.explainsLoss(loss.batch(), loss.kept())) {
            return Optional.of(Assumption.RECENT_SNAPSHOT);
        }
        boolean undetectable =
                elections.isRollbackUndetectable(loss.primary(), loss.batch().firstAt)
                        || elections.wasRollbackUndetectableEarlier(loss.batch().firstAt)
                        || promise.isOverwrittenByStaleMember()
                                && asynchronousExemption(loss).isPresent();
        return Optional.of(Assumption.UNDETECTABLE_DCS_ROLLBACK).filter(any -> undetectable);
    }

    private Optional<Assumption> asynchronousExemption(Loss loss) {
        Node primary = loss.primary();
        Optional<Node> copy = reachableCopy(loss);
        if (copy.isEmpty()) {
            return Optional.of(Assumption.ASYNCHRONOUS_MODE);
        }
        if (elections.wasUnknownAtPromotion(primary, copy.get())) {
            return Optional.of(Assumption.UNKNOWN_ADDRESS);
        }
        if (elections.hasCatchUpTimedOut(primary)) {
            return Optional.of(Assumption.CATCH_UP_TIMED_OUT);
        }
        if (primary.isPeer()
                || elections.reportedTooLittle(copy.get())
                || reusesTimelineNumber(loss)) {
            return Optional.of(Assumption.PATRONI_MEMBER);
        }
        Timeline promoted = primary.server().timeline();
        return WalEnd.of(copy.get().server()).contains(new WalEnd(promoted, promoted.begins()))
                ? Optional.empty()
                : Optional.of(Assumption.DIVERGED_WINNER);
    }

    /** Patroni does not skip the timeline numbers that other members have used. */
    private static boolean reusesTimelineNumber(Loss loss) {
        Timeline winner = loss.primary().server().timeline();
        Batch batch = loss.batch();
        return batch.writer.isPeer()
                && winner.leftAt(batch.branch.number()).isPresent()
                && !winner.descendsFrom(batch.branch);
    }

    boolean isPromised(Batch batch) {
        return promise.current().isPresent()
                && promise.current().equals(batch.conditions.promise());
    }

    private boolean allCopiesDestroyed(Loss loss) {
        return cluster.nodes().stream().noneMatch(n -> loss.isPartlyIn(WalEnd.of(n.server())))
                && (loss.batch().writer.lostDiskSince(loss.batch().firstAt)
                        || loss.batch().writer.isReinitializeOrdered());
    }

    Optional<Node> reachableCopy(Loss loss) {
        return elections.reachableCopies(loss.primary()).entrySet().stream()
                .filter(standby -> loss.isPartlyIn(standby.getValue()))
                .filter(standby -> !elections.isAbandoned(standby.getValue().timeline()))
                .map(Map.Entry::getKey)
                // A copy at a known address comes first, because UNKNOWN_ADDRESS does not excuse
                // it.
                .min(
                        Comparator.comparing(
                                copy -> elections.wasUnknownAtPromotion(loss.primary(), copy)));
    }
}
