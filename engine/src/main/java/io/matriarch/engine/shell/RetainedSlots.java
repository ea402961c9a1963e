package io.matriarch.engine.shell;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.SlotName;
import io.matriarch.engine.model.SlotSettings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The slots of members, each until its member has been away for {@code member_slots_ttl}. Every
 * member counts, so that a change of the leader begins no new term. Lives on the decision lane.
 */
final class RetainedSlots {
    private static final Logger LOG = LoggerFactory.getLogger(RetainedSlots.class);

    /** Slot name to the time when its member was last seen. */
    private final Map<String, Long> seen = new TreeMap<>();

    private List<String> names = List.of();
    private long lookedAt;

    void see(ClusterView view, Settings settings, long now) {
        long unseen = now - lookedAt;
        lookedAt = now;
        if (unseen > settings.ttl().toNanos()) {
            // While the store was silent nobody could be seen.
            seen.replaceAll((name, at) -> at + unseen);
        }
        Set<String> permanent = SlotSettings.of(settings.document()).permanent().keySet();
        for (Member member : view.members().values()) {
            if (!member.tags().nostream()) {
                seen.put(SlotName.of(member.name()), now);
            }
        }
        // Their members were gone before this process could see them.
        view.status().retainSlots().forEach(name -> seen.putIfAbsent(name, now));
        seen.keySet().removeAll(permanent);
        long ttl = settings.memberSlotsTtl().toNanos();
        List<String> kept =
                seen.entrySet().stream()
                        .filter(slot -> now - slot.getValue() < ttl)
                        .map(Map.Entry::getKey)
                        .toList();
        names.stream()
                .filter(name -> seen.containsKey(name) && !kept.contains(name) && ttl > 0)
                .forEach(
                        name ->
                                LOG.info(
                                        "Replication slot '{}' for absent cluster member is expired"
                                                + " after {} sec.",
                                        name,
                                        (now - seen.get(name)) / 1_000_000_000));
        names = kept;
        // What the store still shows would else be taken for a slot that was never seen.
        seen.keySet().removeIf(n -> !kept.contains(n) && !view.status().retainSlots().contains(n));
    }

    List<String> names() {
        return names;
    }

    /**
     * The view as it will be when the leader has published what it keeps. While nobody leads that
     * may be this member: a store that has just come back lacks records, and its status may be old
     * or gone.
     */
    ClusterView shownTo(String me, ClusterView view) {
        if (!view.isUnlocked() && !view.isLeader(me)) {
            return view;
        }
        return view.withStatus(view.status().withRetainSlots(names));
    }
}
