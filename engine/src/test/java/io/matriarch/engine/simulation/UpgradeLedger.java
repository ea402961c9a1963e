package io.matriarch.engine.simulation;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.UpgradeState;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Checks U1 and U2 on the simulated servers: no acknowledged commit is lost, and no two members
 * accept writes.
 */
final class UpgradeLedger extends ProcedureLedger {
    boolean newVersionRefusesLogins;

    private final UpgradeSimulation simulation;
    private final boolean synchronous;

    /** For the first timeline of each new cluster, the WAL that pg_upgrade has converted. */
    private final Map<Timeline, WalEnd> converted = new HashMap<>();

    private Optional<String> lossAcceptedOn = Optional.empty();

    UpgradeLedger(UpgradeSimulation simulation, boolean synchronous) {
        super(simulation, "U2");
        this.simulation = simulation;
        this.synchronous = synchronous;
    }

    DataImage convert(DataImage old) {
        WalEnd wal = new WalEnd(Timeline.first(), old.wal().position() + (1 << 24));
        converted.put(wal.timeline(), old.wal());
        return new DataImage(
                Optional.of(simulation.cluster.fleet().newSystemId()),
                wal,
                1,
                "shut down",
                wal.position(),
                false,
                old.configuration(),
                old.daemonFiles());
    }

    /**
     * The operator has confirmed that a rollback to this member loses the commits since the
     * shutdown.
     */
    void acceptLoss(Optional<String> source) {
        lossAcceptedOn = source;
    }

    @Override
    void checkNewPrimary(Node node) {
        WalEnd wal = WalEnd.of(node.server());
        WalEnd before = converted.getOrDefault(wal.timeline().root(), wal);
        ModelUpgrade.Disk disk = simulation.disk(node.name());
        long shutdown =
                disk.state.flatMap(UpgradeState::checkpoint).map(Lsn::bytes).orElse(Long.MAX_VALUE);
        acknowledged.replaceAll(
                (branch, end) -> {
                    long kept = Math.max(wal.extentOn(branch), before.extentOn(branch));
                    boolean ordinaryFailover =
                            !synchronous
                                    && !disk.isHeld()
                                    && branch.root() == wal.timeline().root();
                    boolean accepted =
                            lossAcceptedOn.equals(Optional.of(node.name())) && end > shutdown;
                    if (kept < end && !ordinaryFailover && !accepted) {
                        simulation.world.violated(
                                "U1",
                                node.name() + " lacks the commits from " + kept + " to " + end);
                    }
                    return Math.min(kept, end);
                });
    }

    @Override
    boolean refusesClients(Server server) {
        return newVersionRefusesLogins && converted.containsKey(server.timeline().root());
    }
}
