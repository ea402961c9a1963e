package io.matriarch.engine.replication;

import io.matriarch.engine.model.SlotSettings.Decoding;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;

/**
 * The result of the {@link SlotPlanner}.
 *
 * @param hasLogicalSlots the cluster has logical slots that must survive a failover
 * @param memory for the next plan
 */
public record SlotPlan(
        List<SlotAction> actions, Copies copies, boolean hasLogicalSlots, Memory memory) {

    /**
     * The copies of logical slots on a standby. It loads new ones only when it starts.
     *
     * @param present the copies that it has
     * @param missing the slots to fetch from the leader
     * @param awaited the slots that must be fetched before it restarts
     * @param young the slots that are not worth a restart yet, because they may soon be dropped
     * @param dropped the slots that their consumers have dropped since the last plan
     */
    public record Copies(
            Set<String> present,
            Map<String, Decoding> missing,
            Set<String> awaited,
            Set<String> young,
            Set<String> dropped) {
        public boolean justifyRestart(Set<String> fetched) {
            return !young.containsAll(fetched) && fetched.containsAll(awaited);
        }
    }

    /**
     * What a daemon keeps between two plans.
     *
     * @param claims on the slots that exist, or are being created
     * @param primaryTimeline as in the last facts; empty on a standby
     */
    public record Memory(
            Map<String, SlotClaim> claims, OptionalInt primaryTimeline, RestartSchedule schedule) {
        public static final Memory INITIAL =
                new Memory(Map.of(), OptionalInt.empty(), RestartSchedule.INITIAL);

        /** The same with the claims that this daemon or an earlier one has saved. */
        public Memory withSaved(Map<String, SlotClaim> saved) {
            Map<String, SlotClaim> all = new TreeMap<>(saved);
            all.putAll(claims);
            return new Memory(all, primaryTimeline, schedule);
        }
    }
}
