package io.matriarch.engine.model;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How far one member is in a major upgrade. Decision 0040 describes the phases.
 *
 * @param oldBinDir the binaries that the member used before; empty text for the PATH
 * @param checkpoint the leader's shutdown checkpoint, if this member has stopped exactly there
 * @param cloneReason why this standby needs a base backup instead of links
 * @param done the steps that it has completed in this phase. A rollback keeps the one that has
 *     begun the outage.
 */
public record UpgradeState(
        UpgradePlan plan,
        Phase phase,
        String oldBinDir,
        Optional<Lsn> checkpoint,
        Optional<String> cloneReason,
        List<UpgradeStep> done) {

    /** The phases of an upgrade in their order, and then those of a rollback. */
    public enum Phase {
        PREPARED,
        STOPPED,
        BUILT,
        STARTED,
        RELEASED,
        REVERTED,
        RESTORING,
        ABANDONED;

        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }

        public boolean isRollback() {
            return compareTo(REVERTED) >= 0;
        }

        /** Whether the new version has never run on the files of the old data directory. */
        public boolean hasOldData() {
            return this != STARTED && this != RELEASED && this != ABANDONED;
        }

        public boolean isBefore(Phase other) {
            return compareTo(other) < 0;
        }
    }

    public static UpgradeState first(UpgradePlan plan, String oldBinDir) {
        return new UpgradeState(
                plan, Phase.PREPARED, oldBinDir, Optional.empty(), Optional.empty(), List.of());
    }

    public boolean hasDone(UpgradeStep step) {
        return done.contains(step);
    }

    /** Whether the upgrade has come this far on the member, and no rollback has begun. */
    public boolean hasReached(Phase other) {
        return !phase.isBefore(other) && !phase.isRollback();
    }

    /**
     * Whether its old data directory is usable, and has all commits up to the leader's shutdown.
     */
    public boolean hasAllOldData() {
        return phase.hasOldData() && checkpoint.isPresent() && cloneReason.isEmpty();
    }

    /** The leader begins the outage only when all members are held. */
    public boolean hasBegunOutage() {
        return checkpoint.isPresent() || hasDone(UpgradeStep.PAUSE_POOLERS);
    }

    public UpgradeState after(UpgradeStep step) {
        return new UpgradeState(
                plan,
                phase,
                oldBinDir,
                checkpoint,
                cloneReason,
                Stream.concat(done.stream(), Stream.of(step)).distinct().toList());
    }

    public UpgradeState in(Phase next) {
        return new UpgradeState(
                plan,
                next,
                oldBinDir,
                checkpoint,
                cloneReason,
                done.stream().filter(UpgradeStep.PAUSE_POOLERS::equals).toList());
    }

    public UpgradeState stoppedAt(Lsn location) {
        return new UpgradeState(
                plan, Phase.STOPPED, oldBinDir, Optional.of(location), cloneReason, List.of());
    }

    public UpgradeState needingClone(String reason) {
        return new UpgradeState(plan, phase, oldBinDir, checkpoint, Optional.of(reason), done);
    }
}
