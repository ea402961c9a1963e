package io.matriarch.engine.replication;

import io.matriarch.engine.model.ArchiveProgress;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.LogicalSlots;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.SlotSettings;
import io.matriarch.engine.replication.WantedSlots.Wanted;
import java.util.Map;
import java.util.Optional;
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
        facts.slots().forEach(this::leaveToConsumer);
        wanted.forEach(this::claim);
    }

    /** A physical copy stops being one when a consumer reads it. */
    private void leaveToConsumer(String name, ReplicationSlot slot) {
        if (slot.decoding().isPresent()
                || view.isDaemonSlot(name)
                || claims.get(name) == SlotClaim.CONFIGURED) {
            return;
        }
        if (slot.active()) {
            claims.remove(name);
        }
        if (facts.role().leads()) {
            claims.putIfAbsent(name, SlotClaim.ORIGINAL);
        }
    }

    private void claim(String name, Wanted goal) {
        if (!goal.ofConsumer()) {
            claims.put(name, SlotClaim.CONFIGURED);
        } else if (goal.decoding().isPresent()) {
            claims.put(
                    name,
                    configured.permanent().containsKey(name)
                            ? SlotClaim.CONFIGURED
                            : SlotClaim.REPLICATED);
        } else if (!facts.role().leads()
                && (!facts.slots().containsKey(name) || claims.get(name) == SlotClaim.ORIGINAL)) {
            claims.put(name, SlotClaim.REPLICATED);
        }
    }

    /** False for a wanted copy whose name belongs to a consumer's own slot on this member. */
    boolean mayChange(String name) {
        return claims.getOrDefault(name, SlotClaim.ORIGINAL) != SlotClaim.ORIGINAL;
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
                        : (slot.restart().isZero() && facts.listed().contains(name))
                                || (claims.get(name) == SlotClaim.REPLICATED
                                        && !knowsLeadersSlots());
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
        return !facts.role().leads() && otherLeader().isEmpty();
    }

    /** A member key without a WAL position names no slots. */
    private boolean knowsLeadersSlots() {
        return otherLeader().flatMap(Member::position).isPresent();
    }

    private Optional<Member> otherLeader() {
        return view.leaderMember()
                .filter(leader -> !facts.role().leads() && !leader.name().equals(facts.me()))
                .filter(leader -> leader.role().filter(Role::leads).isPresent());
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
        if (slot.decoding().isEmpty() && view.isDaemonSlot(name)) {
            return true;
        }
        if (!facts.useSlots() || !claims.containsKey(name) || (slot.synced() && !primary)) {
            return false;
        }
        return switch (claims.get(name)) {
            case CONFIGURED -> true;
            case REPLICATED -> !primary && facts.hasStatus();
            case ORIGINAL -> false;
        };
    }
}
