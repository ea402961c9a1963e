package io.matriarch.engine.model;

import java.util.List;

/**
 * The result of one member's check before a major upgrade.
 *
 * @param from the major version of its data directory
 * @param to the major version of the new binaries; 0 if they are missing
 * @param checksums whether its data directory has data checksums
 * @param obstacles what prevents the upgrade, each with its remedy
 * @param notes what the operator should know before the upgrade
 * @param awaitedSlots its synchronized_standby_slots
 */
public record UpgradeFindings(
        int from,
        int to,
        boolean checksums,
        List<String> obstacles,
        List<String> notes,
        List<String> awaitedSlots) {
    public UpgradeFindings {
        obstacles = List.copyOf(obstacles);
        notes = List.copyOf(notes);
        awaitedSlots = List.copyOf(awaitedSlots);
    }
}
