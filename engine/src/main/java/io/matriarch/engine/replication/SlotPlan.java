package io.matriarch.engine.replication;

import io.matriarch.engine.model.SlotSettings.Decoding;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;

/**
 * The result of the {@link SlotPlanner}.
 *
 * @param memory for the next plan
 */
public record SlotPlan(List<SlotAction> actions, Copies copies, Memory memory) {

    /**
     * The permanent logical slots of a standby. It loads new ones only when it starts.
     *
     * @param present the copies that it has
     * @param missing the slots to fetch from the leader
     * @param awaited the slots that must be fetched before it restarts
     */
    public record Copies(Set<String> present, Map<String, Decoding> missing, Set<String> awaited) {
        public boolean justifyRestart(Set<String> fetched) {
            return !fetched.isEmpty() && fetched.containsAll(awaited);
        }
    }

    /**
     * What a daemon keeps between two plans.
     *
     * @param permanent logical slots that have been permanent since the daemon started
     * @param primaryTimeline as in the last facts; empty on a standby
     * @param missing the names of {@link Copies#missing}
     * @param missingSince when those have last changed
     */
    public record Memory(
            Set<String> permanent,
            OptionalInt primaryTimeline,
            Set<String> missing,
            long missingSince) {
        public static final Memory INITIAL = new Memory(Set.of(), OptionalInt.empty(), Set.of(), 0);
    }
}
