package io.matriarch.engine.replication;

import io.matriarch.engine.model.ArchiveProgress;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.LogicalSlots;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.SlotName;
import io.matriarch.engine.model.SlotSettings;
import io.matriarch.engine.model.StandbyNames;
import io.matriarch.engine.replication.WantedSlots.Wanted;
import java.util.Map;
import java.util.TreeMap;

/** For one plan: which slots this member has claimed, and which of them it no longer needs. */
final class SlotOwnership {
    private final SlotFacts facts;
    private final SlotSettings configured;
    private final ClusterView view;
    private final LogicalSlots published;
    private final boolean primary;
    private final Map<String, Wanted> wanted;
    private final Map<String, SlotClaim> claims;

    SlotOwnership(SlotPlan.Memory memory, SlotFacts facts, Map<String, Wanted> wanted) {
        this.facts = facts;
        this.configured = SlotSettings.of(facts.settings().document());
        this.view = facts.view();
        this.published = view.status().logicalSlots();
        this.primary = facts.role() == Role.PRIMARY;
        this.wanted = wanted;
        this.claims = new TreeMap<>(memory.claims());
        claim(memory);
    }

    Map<String, SlotClaim> claims() {
        return claims;
    }

    void release(String name) {
        claims.remove(name);
    }

    private void claim(SlotPlan.Memory memory) {
        // The name of a dropped slot is forgotten, because a consumer may use it for another.
        claims.keySet()
                .removeIf(name -> !facts.slots().containsKey(name) && !facts.busy().contains(name));
        // A former primary may have got a slot just before its demotion.
        if (primary || memory.primaryTimeline().isPresent()) {
            facts.slots()
                    .forEach(
                            (name, slot) -> {
                                if (slot.decoding().isPresent()) {
                                    claims.putIfAbsent(name, SlotClaim.REPLICATED);
                                }
                            });
        }
        wanted.forEach(
                (name, goal) ->
                        claims.put(
                                name,
                                goal.decoding().isEmpty()
                                                || configured.permanent().containsKey(name)
                                        ? SlotClaim.CONFIGURED
                                        : SlotClaim.REPLICATED));
    }

    /** The local slots count too, because {@code /status} can be missing, or be Patroni's. */
    boolean hasLogicalSlots() {
        return !published.required().isEmpty()
                || facts.slots().entrySet().stream()
                        .filter(slot -> slot.getValue().decoding().isPresent())
                        .filter(slot -> claims.containsKey(slot.getKey()))
                        .anyMatch(
                                slot ->
                                        !configured.ignores(
                                                slot.getKey(), slot.getValue().decoding()));
    }

    boolean isObsolete(String name, ReplicationSlot slot) {
        boolean needed =
                slot.decoding().isPresent()
                        ? mayLeadAgain()
                        : slot.restart().isZero() && facts.listed().contains(name);
        if (needed
                || name.equals(ArchiveProgress.SLOT)
                || (facts.settings().pause() && !wanted.containsKey(name))) {
            return false;
        }
        return blocksSynchronization(name, slot)
                || (!wanted.containsKey(name) && isOursToDrop(name, slot));
    }

    /**
     * A primary needs its logical slots again if its demotion, or that of its cluster, is undone.
     */
    private boolean mayLeadAgain() {
        if (primary) {
            return facts.settings().otherSite().isPresent();
        }
        return !leads(facts.role())
                && view.leaderMember()
                        .filter(leader -> !leader.name().equals(facts.me()))
                        .flatMap(Member::role)
                        .filter(SlotOwnership::leads)
                        .isEmpty();
    }

    private static boolean leads(Role role) {
        return role == Role.PRIMARY || role == Role.STANDBY_LEADER;
    }

    /** PostgreSQL synchronizes no slot while a standby has its own slot with one of the names. */
    private boolean blocksSynchronization(String name, ReplicationSlot slot) {
        return facts.useSlots()
                && facts.role() == Role.REPLICA
                && slot.decoding().isPresent()
                && !slot.synced()
                && isLeftToPostgres(name, slot);
    }

    boolean isLeftToPostgres(String name, ReplicationSlot slot) {
        return published.failover().contains(name) || (slot.failover() && facts.synchronizes());
    }

    private boolean isOursToDrop(String name, ReplicationSlot slot) {
        if (configured.ignores(name, slot.decoding())) {
            return false;
        }
        if (slot.decoding().isEmpty() && (isOfMember(name) || name.equals(StandbyNames.NOBODY))) {
            return true;
        }
        if (!facts.useSlots() || !claims.containsKey(name) || (slot.synced() && !primary)) {
            return false;
        }
        return switch (claims.get(name)) {
            case CONFIGURED -> true;
            case REPLICATED -> !primary && facts.hasStatus();
        };
    }

    private boolean isOfMember(String name) {
        return view.status().retainSlots().contains(name)
                || view.members().keySet().stream().map(SlotName::of).anyMatch(name::equals);
    }
}
