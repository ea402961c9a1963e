package io.matriarch.engine.simulation;

import io.matriarch.engine.simulation.CommitLedger.Batch;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * Compares each new primary, and the last one of a run, with the {@link CommitLedger}. A commit
 * that the primary lacks is either exempt under an {@link Assumption} or violates one of these:
 *
 * <ul>
 *   <li>S3: in synchronous mode, no acknowledged commit is lost.
 *   <li>S4: in any mode, a failover keeps the commits that a reachable standby of the current
 *       branch has, or the last leader while it recovers from a crash.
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
    private final LossExemptions exemptions;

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
        this.exemptions = new LossExemptions(cluster, elections, promise, clients, snapshots);
    }

    void install() {
        cluster.observe(this);
        cluster.observe(exemptions);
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
                                            exemptions.isPromised(batch)
                                                    && it.isPartlyIn(WalEnd.of(node.server())));
            if (loss.isPresent()) {
                exemptions
                        .of(loss.get())
                        .ifPresentOrElse(
                                verdicts::assumed,
                                () ->
                                        world.violated(
                                                "S8",
                                                node.name()
                                                        + " discards the last copy of commits: "
                                                        + loss.get().describe()));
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
        boolean deposed = !last && unfenced.isDeposed(primary);
        for (Batch batch : ledger.batches()) {
            batch.missingIn(wal)
                    .map(kept -> new Loss(primary, batch, kept))
                    // A deposed primary that renews a restored key is about to stop. If it does
                    // not, S8 or the last judgement fails.
                    .filter(
                            loss ->
                                    last
                                            || !exemptions.isPromised(batch)
                                            || !isDeposedOrHung(loss)
                                            || exemptions.of(loss).isPresent())
                    .ifPresent(
                            loss -> {
                                exemptions.of(loss).ifPresentOrElse(used::add, () -> report(loss));
                                batch.lostAfter(loss.kept());
                            });
        }
        used.forEach(verdicts::assumed);
        if (!deposed) {
            consumer.judge(primary, !used.isEmpty());
        }
        snapshots.judged(wal);
    }

    /** A deposed primary that hangs has written nothing beside its successor. */
    private boolean isDeposedOrHung(Loss loss) {
        return exemptions.splitBrainOf(loss).isPresent()
                || isDeposed(loss)
                || !loss.primary().server().takesWrites();
    }

    /** Such a primary can restart, which begins a new session but replaces nothing. */
    private boolean isDeposed(Loss loss) {
        return unfenced.isDeposed(loss.primary())
                && loss.primary().server().timeline().number() < loss.batch().branch.number();
    }

    private void report(Loss loss) {
        if (loss.isOtherDatabase()) {
            world.violated("S5", loss.describe() + "; it serves another database");
        } else if (!exemptions.isPromised(loss.batch())) {
            world.violated(
                    "S4",
                    loss.describe()
                            + "; it could reach "
                            + exemptions.reachableCopy(loss).orElseThrow().name());
        } else {
            world.violated("S3", loss.describe());
        }
    }
}
