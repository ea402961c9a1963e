package io.matriarch.engine.simulation;

import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.simulation.CommitLedger.Batch;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Compares each new primary, and the last one of a run, with the {@link CommitLedger}. A commit
 * that the primary lacks is either exempt under an {@link Assumption} or violates one of these:
 *
 * <ul>
 *   <li>S3: in synchronous mode, no acknowledged commit is lost.
 *   <li>S4: in any mode, a failover keeps the commits that a reachable standby has, or the last
 *       leader while it recovers from a crash.
 *   <li>S5: in any mode, another database does not replace the one that has the commits.
 *   <li>S8: no rewind or reinitialization by the daemon destroys the last copy of a synchronous
 *       commit.
 * </ul>
 */
final class LedgerChecks implements Observer, World.Watcher {
    private final Cluster cluster;
    private final World world;
    private final Verdicts verdicts;
    private final CommitLedger ledger;
    private final SynchronousPromise promise;
    private final Elections elections;
    private final UnfencedPrimaries unfenced;
    private final Clients clients;
    private final SlotChecks slots;
    private final LogicalConsumer consumer;
    private final RestoredSnapshots snapshots;

    /** Members that ran initdb without knowing of any member with data. */
    private final Set<Node> blindBootstraps = new HashSet<>();

    private Optional<Node> serving = Optional.empty();
    private Optional<Node> lastGranted = Optional.empty();

    LedgerChecks(
            Cluster cluster, Verdicts verdicts, Elections elections, UnfencedPrimaries unfenced) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.verdicts = verdicts;
        this.elections = elections;
        this.unfenced = unfenced;
        this.ledger = new CommitLedger(world);
        this.promise = new SynchronousPromise(cluster);
        this.slots = new SlotChecks(cluster, elections, verdicts);
        this.consumer = new LogicalConsumer(cluster, slots);
        this.clients = new Clients(cluster, ledger, promise, unfenced, consumer);
        this.snapshots = new RestoredSnapshots(cluster, ledger);
    }

    void install() {
        cluster.observe(this);
        cluster.observe(promise);
        cluster.observe(clients);
        cluster.observe(slots);
        cluster.observe(snapshots);
        cluster.fleet().afterSettling(clients::collectAcknowledgements);
        world.watch(this);
    }

    @Override
    public void until(long time) {
        // A primary changes only in an event.
    }

    @Override
    public void after() {
        promise.update();
        elections.update();
        unfenced.update();
        slots.update();
        Optional<Node> before = serving;
        serving = cluster.servingPrimary().filter(this::isOpenToClients);
        snapshots.update(serving);
        for (Node node : cluster.nodes()) {
            boolean tookLease = !serving.equals(before) && serving.equals(Optional.of(node));
            // Beside the lease holder, a second primary replaces nothing. It violates S6.
            boolean opened = clients.connectIfNewPrimary(node) && serving.isEmpty();
            if (opened || tookLease) {
                judge(node, false);
                elections.concluded(node);
            }
        }
    }

    /** A restored key can name a primary that has not asked for the lease again. */
    private boolean isOpenToClients(Node node) {
        return !node.server().isBootstrapping() && lastGranted.equals(Optional.of(node));
    }

    @Override
    public void atStore(Node node, StoreCall.Operation operation) {
        if (operation.proves() > 0) {
            lastGranted = Optional.of(node);
        }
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

    @Override
    public void discardsWal(Node node, Server source) {
        for (Batch batch : ledger.batches()) {
            long kept =
                    cluster.nodes().stream()
                            .filter(other -> other != node)
                            .mapToLong(
                                    other ->
                                            batch.missingIn(WalEnd.of(other.server()))
                                                    .orElse(Long.MAX_VALUE))
                            .max()
                            .orElse(0);
            Optional<Loss> loss =
                    cluster.find(source.name())
                            .map(primary -> new Loss(primary, batch, kept))
                            .filter(
                                    it ->
                                            isPromised(batch)
                                                    && it.isPartlyIn(WalEnd.of(node.server())));
            if (loss.isPresent()) {
                exemption(loss.get())
                        .ifPresentOrElse(
                                verdicts::assumed,
                                () ->
                                        world.violated(
                                                "S8",
                                                node.name()
                                                        + " discards the last copy of commits: "
                                                        + describe(loss.get())));
                batch.lostAfter(kept);
            }
        }
    }

    /** Judges the last primary, which may lack what another primary acknowledged beside it. */
    void finish() {
        serving.ifPresent(primary -> judge(primary, true));
    }

    private void judge(Node primary, boolean last) {
        WalEnd wal = WalEnd.of(primary.server());
        Set<Assumption> used = EnumSet.noneOf(Assumption.class);
        for (Batch batch : ledger.batches()) {
            batch.missingIn(wal)
                    .map(kept -> new Loss(primary, batch, kept))
                    // A deposed primary that renews a restored key is about to stop. If it does
                    // not, S8 or the last judgement fails.
                    .filter(
                            loss ->
                                    last
                                            || !isPromised(batch)
                                            || splitBrainOf(loss).isEmpty()
                                            || exemption(loss).isPresent())
                    .ifPresent(
                            loss -> {
                                exemption(loss).ifPresentOrElse(used::add, () -> report(loss));
                                batch.lostAfter(loss.kept());
                            });
        }
        used.forEach(verdicts::assumed);
        consumer.judge(primary, !used.isEmpty());
        snapshots.judged(wal);
    }

    /** The primary lacks the commits of the batch that follow the position {@code kept}. */
    private record Loss(Node primary, Batch batch, long kept) {
        boolean isPartlyIn(WalEnd wal) {
            return wal.extentOn(batch.branch) > kept;
        }

        /** The primary was already running when another one acknowledged these commits. */
        boolean isConcurrent() {
            return primary.server().enteredAt() < batch.lastAt();
        }

        boolean isOtherDatabase() {
            return primary.server().timeline().root() != batch.branch.root();
        }
    }

    private Optional<Assumption> exemption(Loss loss) {
        Batch batch = loss.batch();
        Node primary = loss.primary();
        if (allCopiesDestroyed(loss)) {
            return Optional.of(Assumption.ALL_COPIES_DESTROYED);
        }
        if (loss.isOtherDatabase()) {
            return primary.isPeer()
                    ? Optional.of(Assumption.PATRONI_MEMBER)
                    : Optional.of(Assumption.UNKNOWN_MEMBERS)
                            .filter(
                                    any ->
                                            blindBootstraps.stream()
                                                    .anyMatch(
                                                            it ->
                                                                    it.server().timeline().root()
                                                                            == primary.server()
                                                                                    .timeline()
                                                                                    .root()));
        }
        if (elections.isForced(primary)) {
            return Optional.of(Assumption.FORCED_FAILOVER);
        }
        if (cluster.store().followedWithin(world.nanos() - batch.firstAt)) {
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

    /** Why the primary could go on writing while another one acknowledged these commits. */
    private Optional<Assumption> splitBrainOf(Loss loss) {
        return clients.wroteUnfenced(loss.primary()).filter(any -> loss.isConcurrent());
    }

    private Optional<Assumption> synchronousExemption(Loss loss) {
        if (snapshots.explainsLoss(loss.batch(), loss.kept())) {
            return Optional.of(Assumption.RECENT_SNAPSHOT);
        }
        boolean undetectable =
                elections.isRollbackUndetectable(loss.primary(), loss.batch().firstAt)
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
        if (elections.hasCatchUpTimedOut(primary)) {
            return Optional.of(Assumption.CATCH_UP_TIMED_OUT);
        }
        return Optional.of(Assumption.PATRONI_MEMBER)
                .filter(
                        any ->
                                primary.isPeer()
                                        || elections.reportedTooLittle(copy.get())
                                        || reusesTimelineNumber(loss));
    }

    /** Patroni does not skip the timeline numbers that other members have used. */
    private static boolean reusesTimelineNumber(Loss loss) {
        Timeline winner = loss.primary().server().timeline();
        Batch batch = loss.batch();
        return batch.writer.isPeer()
                && winner.leftAt(batch.branch.number()).isPresent()
                && !winner.descendsFrom(batch.branch);
    }

    private boolean isPromised(Batch batch) {
        return promise.current().isPresent()
                && promise.current().equals(batch.conditions.promise());
    }

    private boolean allCopiesDestroyed(Loss loss) {
        return cluster.nodes().stream().noneMatch(n -> loss.isPartlyIn(WalEnd.of(n.server())))
                && (loss.batch().writer.lostDiskSince(loss.batch().firstAt)
                        || loss.batch().writer.isReinitializeOrdered());
    }

    private Optional<Node> reachableCopy(Loss loss) {
        return elections.reachableCopies(loss.primary()).entrySet().stream()
                .filter(standby -> loss.isPartlyIn(standby.getValue()))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private static String describe(Loss loss) {
        Batch batch = loss.batch();
        return "%s lacks the commits from %d to %d that %s acknowledged on timeline %d from %d"
                .formatted(
                        loss.primary().server().describe(),
                        loss.kept(),
                        batch.owedTo(),
                        batch.writer.name(),
                        batch.branch.number(),
                        batch.branch.begins());
    }

    private void report(Loss loss) {
        if (loss.isOtherDatabase()) {
            world.violated("S5", describe(loss) + "; it serves another database");
        } else if (!isPromised(loss.batch())) {
            world.violated(
                    "S4",
                    describe(loss)
                            + "; it could reach "
                            + reachableCopy(loss).orElseThrow().name());
        } else {
            world.violated("S3", describe(loss));
        }
    }
}
