package io.matriarch.engine.replication;

import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.Settings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The input of the {@link SlotPlanner}.
 *
 * @param now monotonic nanoseconds
 * @param me the name of this member
 * @param primaryBranch empty unless the last observation has found a primary
 * @param timeline the server's timeline; zero if it is unknown
 * @param synchronizes PostgreSQL synchronizes failover slots to this member while it is a standby
 * @param holdsConsumersBack the daemon manages {@code synchronized_standby_slots}
 * @param busy slots with a running statement, which may create them after they were listed
 * @param listed the slots that the daemon puts into {@code synchronized_standby_slots}
 * @param broken slots whose {@link SlotAction.Advance} has failed for lack of WAL since the last
 *     plan
 * @param replaceable the checks that have succeeded since the last plan
 */
public record SlotFacts(
        long now,
        String me,
        Role role,
        Optional<Branch> primaryBranch,
        int timeline,
        boolean useSlots,
        boolean synchronizes,
        boolean holdsConsumersBack,
        Settings settings,
        ClusterView view,
        Set<String> busy,
        Map<String, ReplicationSlot> slots,
        List<String> listed,
        Set<String> broken,
        Set<SlotAction.CheckReplacement> replaceable) {

    /** Zero unless the last observation has found a primary. */
    public int primaryTimeline() {
        return primaryBranch.map(Branch::timeline).orElse(0);
    }

    /** False while the DCS has lost {@code /status}, which then says nothing about any slot. */
    boolean hasStatus() {
        return !view.status().optime().isZero() || !view.status().slots().isEmpty();
    }
}
