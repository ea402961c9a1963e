package io.matriarch.postgres;

import io.matriarch.engine.config.RestoreConfig;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.port.MemberReport;
import io.matriarch.postgres.procedure.HeldServer;
import io.matriarch.postgres.procedure.ProcedureCluster;
import io.matriarch.postgres.restore.BackupGuard;
import io.matriarch.postgres.restore.BackupMonitor;
import io.matriarch.postgres.restore.MemberRestore;
import io.matriarch.postgres.restore.RestoreCluster;
import io.matriarch.postgres.server.DcsCache;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.LifecycleView;
import io.matriarch.postgres.upgrade.MemberUpgrade;
import io.matriarch.postgres.upgrade.UpgradeCluster;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** This member's part in the procedures that can keep the HA loop from acting on PostgreSQL. */
public final class LocalProcedures {
    private final Supplier<Installation> installation;
    private final LifecycleView lifecycle;
    private final DcsCache dcs;
    private final Executor io;
    private final ProcedureHold hold;
    private final BiFunction<String, ProcedureCluster, HeldServer> heldServer;
    private volatile Optional<BackupGuard> backups = Optional.empty();

    /**
     * @param heldServer takes the name of the procedure
     */
    LocalProcedures(
            Supplier<Installation> installation,
            LifecycleView lifecycle,
            DcsCache dcs,
            Executor io,
            ProcedureHold hold,
            BiFunction<String, ProcedureCluster, HeldServer> heldServer) {
        this.installation = installation;
        this.lifecycle = lifecycle;
        this.dcs = dcs;
        this.io = io;
        this.hold = hold;
        this.heldServer = heldServer;
    }

    /** Reads no disk. */
    public boolean isHeld() {
        return hold.isHeld();
    }

    /** Says which procedure holds the member, and how to end that. */
    public Optional<String> hold() {
        return hold.reason();
    }

    /** Call once. */
    public MemberUpgrade upgrade(UpgradeCluster cluster) {
        hold.upgrade().completeRemoval();
        return new MemberUpgrade(
                installation,
                dcs,
                hold.upgrade(),
                heldServer.apply(MaintenanceRun.MAJOR_UPGRADE, cluster),
                cluster);
    }

    /**
     * Call once, before the HA loop starts.
     *
     * @param config the newest section {@code restore}; it is needed also without a server, to
     *     which the HA loop applies no configuration
     */
    public MemberRestore restore(RestoreCluster cluster, Supplier<Optional<RestoreConfig>> config) {
        backups = Optional.of(new BackupGuard(installation, lifecycle, dcs, config, io));
        return new MemberRestore(
                installation,
                hold.restore(),
                heldServer.apply(MaintenanceRun.RESTORE, cluster),
                cluster,
                config);
    }

    /** The caller closes it. */
    public BackupMonitor backupMonitor(
            Supplier<MemberReport> member, Supplier<Optional<RestoreConfig>> config) {
        return new BackupMonitor(installation, member, config, io);
    }

    Optional<String> objectionToBootstrap() {
        return backups.flatMap(BackupGuard::objection);
    }
}
