package io.matriarch.postgres;

import io.matriarch.engine.config.RestoreConfig;
import io.matriarch.engine.model.MaintenanceRun;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.postgres.os.Cancellation;
import io.matriarch.postgres.restore.BackupGuard;
import io.matriarch.postgres.restore.MemberRestore;
import io.matriarch.postgres.restore.RestoreCluster;
import io.matriarch.postgres.restore.RestoreDirectory;
import io.matriarch.postgres.upgrade.MemberUpgrade;
import io.matriarch.postgres.upgrade.UpgradeCluster;
import io.matriarch.postgres.upgrade.UpgradeDirectory;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** This member's part in the procedures that can keep the HA loop from acting on PostgreSQL. */
public final class LocalProcedures {
    private final PostgresWiring parts;
    private final UpgradeDirectory upgrade;
    private final RestoreDirectory restore;
    private volatile Optional<BackupGuard> backups = Optional.empty();

    LocalProcedures(PostgresWiring parts) {
        this.parts = parts;
        this.upgrade = new UpgradeDirectory(parts.installation);
        this.restore = new RestoreDirectory(parts.installation, parts.memberFiles);
    }

    /** Reads no disk. */
    public boolean isHeld() {
        return upgrade.isHeld() || restore.isHeld();
    }

    /** Says which procedure holds the member, and how to end that. */
    public Optional<String> hold() {
        if (upgrade.isHeld()) {
            return Optional.of(
                    "a major upgrade is in progress on this member; finish it or roll it back with matriarchctl upgrade");
        }
        return Optional.of(
                        "a restore is in progress on this member; finish it or roll it back with matriarchctl restore")
                .filter(any -> restore.isHeld());
    }

    /** The wait keeps the HA loop from requesting the action again in a busy loop. */
    ActionResult refuse(Cancellation cancellation) {
        ActionResult refusal =
                hold().<ActionResult>map(ActionResult.Failed::new)
                        .orElseGet(ActionResult.Cancelled::new);
        cancellation.pause(Duration.ofSeconds(1));
        return refusal;
    }

    /** Call once. */
    public MemberUpgrade upgrade(UpgradeCluster cluster) {
        upgrade.completeRemoval();
        return new MemberUpgrade(
                parts.installation,
                parts.dcs,
                upgrade,
                parts.heldServer(MaintenanceRun.MAJOR_UPGRADE, cluster),
                cluster);
    }

    /** Call once, before the HA loop starts. */
    public MemberRestore restore(RestoreCluster cluster, Supplier<Optional<RestoreConfig>> config) {
        backups =
                Optional.of(
                        new BackupGuard(
                                parts.installation,
                                parts.lifecycle,
                                parts.dcs,
                                config,
                                parts.lanes.readers()));
        return new MemberRestore(
                parts.installation,
                restore,
                parts.heldServer(MaintenanceRun.RESTORE, cluster),
                cluster,
                config);
    }

    Optional<String> objectionToBootstrap() {
        return backups.flatMap(BackupGuard::objection);
    }
}
