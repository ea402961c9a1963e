package io.matriarch.cli.upgrade;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * What the operator has chosen for an upgrade.
 *
 * @param binDir the binaries of the new version, on every member; only for {@code UPGRADE}
 * @param spare the standby that is to keep the old version; chosen automatically if empty
 * @param noSpare whether to upgrade all standbys at once
 * @param dropLogicalSlots whether to accept the loss of logical slots
 * @param skipped members that are down
 * @param stallTimeout how long a step may make no progress
 */
public record UpgradeOptions(
        Action action,
        String binDir,
        Optional<String> spare,
        boolean noSpare,
        boolean dropLogicalSlots,
        Set<String> skipped,
        Duration stallTimeout) {
    /** What the command is to do. */
    public enum Action {
        UPGRADE,
        FINISH,
        ROLLBACK
    }
}
