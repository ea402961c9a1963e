package io.matriarch.engine.model;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The logical slots that the leader publishes.
 *
 * @param timeline the leader's timeline
 * @param required the slots that a successor needs
 * @param failover those of them that PostgreSQL synchronizes
 * @param lost failover slots that did not survive a promotion, and do not exist again yet
 */
public record LogicalSlots(
        int timeline, Set<String> required, Set<String> failover, Set<String> lost) {
    public static final LogicalSlots NONE = new LogicalSlots(0, Set.of(), Set.of(), Set.of());

    public LogicalSlots {
        required = Collections.unmodifiableSet(new TreeSet<>(required));
        failover = Collections.unmodifiableSet(new TreeSet<>(failover));
        lost = Collections.unmodifiableSet(new TreeSet<>(lost));
    }

    /** What a primary on this timeline publishes in place of this value. */
    public LogicalSlots next(int ownTimeline, SlotStatus local, Settings settings) {
        Set<String> synced = new TreeSet<>();
        Set<String> gone = new TreeSet<>();
        if (settings.managesFailoverSlots()) {
            synced.addAll(local.failover());
            gone.addAll(lost);
            // Without a promotion in between, a missing slot was dropped on purpose.
            if (ownTimeline != timeline) {
                gone.addAll(failover);
            }
            gone.removeAll(local.usable());
        }
        Set<String> needed = new TreeSet<>(local.usable());
        needed.removeIf(name -> !synced.contains(name) && !isPermanent(name, settings));
        return needed.isEmpty() && gone.isEmpty()
                ? NONE
                : new LogicalSlots(ownTimeline, needed, synced, gone);
    }

    private static boolean isPermanent(String name, Settings settings) {
        return SlotSettings.of(settings.document()).permanent().containsKey(name);
    }

    /** With a new slot in place of a lost one, the consumer would skip changes without an error. */
    public boolean mayCreate(String name) {
        return !failover.contains(name) && !lost.contains(name);
    }

    /** The required slots that are not among these. */
    public List<String> missingIn(Set<String> usable) {
        return required.stream().filter(name -> !usable.contains(name)).toList();
    }

    /** Empty also for a member that does not report its slots, such as Patroni. */
    public List<String> missingOn(PeerStatus member) {
        return member.election()
                .flatMap(ElectionReport::logicalSlots)
                .map(this::missingIn)
                .orElse(List.of());
    }

    /** Why a switchover to this member is refused, if it lacks a slot. */
    public Optional<Reason> switchoverRefusal(String name, PeerStatus member) {
        List<String> missing = missingOn(member);
        if (missing.isEmpty()) {
            return Optional.empty();
        }
        String text = lacking(name, missing) + ", so consumers would miss changes";
        return Optional.of(
                new Reason(
                        Reason.Kind.OTHER,
                        text,
                        text,
                        "wait until it has a copy, or accept the loss with matriarchctl failover --candidate "
                                + name));
    }

    /** For messages. */
    public static String lacking(String member, Collection<String> slots) {
        return member + " has no usable copy of " + describe(slots);
    }

    /** For messages: {@code logical slots "a", "b"}. */
    public static String describe(Collection<String> slots) {
        return (slots.size() == 1 ? "logical slot \"" : "logical slots \"")
                + String.join("\", \"", slots)
                + "\"";
    }
}
