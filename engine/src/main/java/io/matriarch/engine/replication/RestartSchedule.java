package io.matriarch.engine.replication;

import io.matriarch.engine.model.SlotSettings;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * When the logical slots that a standby lacks are worth a restart. A consumer's slot must reach a
 * minimum age. That is a few seconds, and grows with each restart for a slot that was soon dropped,
 * so that a tool with short-lived slots does not restart the standby again and again.
 *
 * @param firstSeen when each published slot of a consumer appeared; empty before the first status
 *     of a leader
 * @param shortLivedAt when a short-lived slot was last dropped
 * @param missing the names of {@link SlotPlan.Copies#missing}
 * @param missingSince when those have last changed
 */
public record RestartSchedule(
        Optional<Map<String, Long>> firstSeen,
        Duration minimumAge,
        long shortLivedAt,
        Set<String> missing,
        long missingSince) {

    /** Meanwhile the leader turns the slot's failover option on, so that the copy has it too. */
    private static final Duration USUAL_AGE = Duration.ofSeconds(5);

    /** A slot that is dropped sooner is short-lived. The minimum age never exceeds this. */
    private static final Duration LASTING = Duration.ofMinutes(5);

    private static final int GROWTH = 4;

    /** After this long without a short-lived slot, the usual age applies again. */
    private static final Duration QUIET = Duration.ofHours(1);

    /**
     * One cycle each: the leader creates a slot, it publishes the slot, and a standby reads that.
     */
    private static final int COPY_WAIT_CYCLES = 3;

    private static final Duration CREATION_TIME = Duration.ofSeconds(10);

    static final RestartSchedule INITIAL =
            new RestartSchedule(Optional.empty(), USUAL_AGE, 0, Set.of(), 0);

    RestartSchedule next(SlotFacts facts, Set<String> nowMissing) {
        long now = facts.now();
        Optional<Map<String, Long>> seen = facts.hasStatus() ? Optional.of(see(facts)) : firstSeen;
        Optional<Duration> longestShortLife =
                seenBefore().entrySet().stream()
                        .filter(slot -> !seen.orElseThrow().containsKey(slot.getKey()))
                        .filter(slot -> !permanent(facts).contains(slot.getKey()))
                        .map(slot -> Duration.ofNanos(now - slot.getValue()))
                        .filter(life -> life.compareTo(LASTING) < 0)
                        .max(Duration::compareTo);

        Duration age = now - shortLivedAt < QUIET.toNanos() ? minimumAge : USUAL_AGE;
        if (longestShortLife.isPresent() && longestShortLife.get().compareTo(age) > 0) {
            age = Duration.ofNanos(Math.min(age.toNanos() * GROWTH, LASTING.toNanos()));
        }
        return new RestartSchedule(
                seen,
                age,
                longestShortLife.isPresent() ? now : shortLivedAt,
                nowMissing,
                nowMissing.equals(missing) ? missingSince : now);
    }

    /** The slots that a new daemon finds are of unknown age, and count as lasting. */
    private Map<String, Long> see(SlotFacts facts) {
        long ofNewSlot = facts.now() - (firstSeen.isEmpty() ? LASTING.toNanos() : 0);
        Map<String, Long> seen = new TreeMap<>();
        for (String name : facts.view().status().logicalSlots().consumers().keySet()) {
            seen.put(name, seenBefore().getOrDefault(name, ofNewSlot));
        }
        return seen;
    }

    private Map<String, Long> seenBefore() {
        return firstSeen.orElse(Map.of());
    }

    /** The slots of consumers that are below the minimum age. */
    Set<String> young(SlotFacts facts) {
        Set<String> young = new TreeSet<>(seenBefore().keySet());
        young.removeIf(name -> facts.now() - seenBefore().get(name) >= minimumAge.toNanos());
        young.removeAll(permanent(facts));
        return young;
    }

    private static Set<String> permanent(SlotFacts facts) {
        return SlotSettings.of(facts.settings().document()).permanent().keySet();
    }

    /** The slots of consumers that the next schedule no longer has. */
    Set<String> droppedIn(RestartSchedule next) {
        Set<String> dropped = new TreeSet<>(seenBefore().keySet());
        dropped.removeAll(next.seenBefore().keySet());
        return dropped;
    }

    /** A restart waits for all new slots, but only while more of them become available. */
    boolean waitsForMoreSlots(SlotFacts facts) {
        Duration limit =
                facts.settings().loopWait().multipliedBy(COPY_WAIT_CYCLES).plus(CREATION_TIME);
        return facts.now() - missingSince < limit.toNanos();
    }
}
