package io.matriarch.engine.model;

import java.util.List;
import java.util.Optional;

/**
 * What all members of one major upgrade agree on.
 *
 * @param id distinguishes this upgrade from earlier attempts
 * @param leader the member that runs pg_upgrade
 * @param spare the standby that keeps the old version until the upgrade is finished
 * @param members all members that take part
 * @param binDir the binaries of the new version
 * @param oldSystemId the system identifier before the upgrade
 * @param from the old major version
 * @param to the new major version
 */
public record UpgradePlan(
        String id,
        String leader,
        Optional<String> spare,
        List<String> members,
        String binDir,
        String oldSystemId,
        int from,
        int to) {
    public UpgradePlan {
        members = List.copyOf(members);
    }

    /** Whether the DCS no longer has the system identifier of the old version. */
    public boolean hasSwitched(ClusterView view) {
        return !view.systemId().equals(Optional.of(oldSystemId));
    }
}
