package io.matriarch.engine.replication;

import io.matriarch.engine.model.Cascade;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.SlotName;
import io.matriarch.engine.model.SlotSettings;
import io.matriarch.engine.model.SlotSettings.Decoding;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Which slots this node shall have: a pure function of the cluster. */
public final class WantedSlots {
    private final String me;
    private final boolean leader;
    private final Settings settings;
    private final ClusterView view;
    private final Map<String, Wanted> slots = new TreeMap<>();

    private WantedSlots(String me, Role role, Settings settings, ClusterView view) {
        this.me = me;
        this.leader = role == Role.PRIMARY || role == Role.STANDBY_LEADER;
        this.settings = settings;
        this.view = view;
    }

    /**
     * @param decoding of a logical slot; empty = physical
     * @param inUse somebody streams through it here, or will when it is back
     * @param position to which an unused slot is moved; zero = unknown
     */
    public record Wanted(Optional<Decoding> decoding, boolean inUse, Lsn position) {}

    public static Map<String, Wanted> of(
            String me, Role role, Settings settings, ClusterView view) {
        WantedSlots wanted = new WantedSlots(me, role, settings, view);
        // A leader that got the tag meanwhile is still needed by all who stream from it.
        boolean nofailover =
                !wanted.leader
                        && Optional.ofNullable(view.members().get(me))
                                .filter(member -> member.tags().nofailover())
                                .isPresent();
        wanted.ofMembers(nofailover);
        if (!nofailover) {
            wanted.ofAbsentMembers();
            wanted.ofConsumers(); // The leader's actual slot goes before a changed entry.
            wanted.permanent();
        }
        return wanted.slots;
    }

    private void ofMembers(boolean nofailover) {
        boolean retention = !settings.memberSlotsTtl().isZero();
        for (Member member : view.members().values()) {
            if (member.name().equals(me) || member.tags().nostream()) {
                continue;
            }
            Optional<String> from = member.tags().replicatefrom();
            boolean fromMe = from.filter(me::equals).isPresent();
            boolean attached = attached(member, fromMe);
            boolean mayReturn = fromMe && !view.isLeader(member.name());
            if (retention ? !nofailover || fromMe : attached || mayReturn) {
                String slot = SlotName.of(member.name());
                slots.put(slot, physical(attached, position(member, slot, from)));
            }
        }
    }

    /**
     * The leader holds WAL for a replica as soon as its upstream fails. The upstream does so until
     * the replica has left, because the replica first waits for it.
     */
    private boolean attached(Member member, boolean fromMe) {
        if (leader) {
            return fromMe || Cascade.upstream(view, member).isEmpty();
        }
        return fromMe
                && !view.isLeader(member.name())
                && !Cascade.isInCycle(view, member.name(), member.tags())
                && !Cascade.isBypassed(view.members().getOrDefault(me, Member.named(me)), member);
    }

    private Lsn position(Member member, String slot, Optional<String> from) {
        Lsn published = published(slot);
        return from.isPresent() ? published.max(member.position().orElse(Lsn.ZERO)) : published;
    }

    private Lsn published(String slot) {
        return view.status().slots().getOrDefault(slot, Lsn.ZERO);
    }

    /** The leader keeps what they lack; the others keep no more than the leader does. */
    private void ofAbsentMembers() {
        for (String name : view.status().retainSlots()) {
            if (!name.equals(SlotName.of(me))) {
                slots.putIfAbsent(name, physical(leader, published(name)));
            }
        }
    }

    private void permanent() {
        boolean standbyCluster = settings.otherSite().isPresent();
        SlotSettings.of(settings.document())
                .permanent()
                .forEach(
                        (name, slot) -> {
                            if (!name.equals(SlotName.of(me)) && slot.belongsTo(standbyCluster)) {
                                slots.putIfAbsent(
                                        name, new Wanted(slot.decoding(), leader, published(name)));
                            }
                        });
    }

    /** A standby copies the slots that consumers have created. The leader never creates them. */
    private void ofConsumers() {
        if (!leader) {
            view.status()
                    .logicalSlots()
                    .consumers()
                    .forEach(
                            (name, decoding) ->
                                    slots.putIfAbsent(
                                            name,
                                            new Wanted(
                                                    Optional.of(decoding),
                                                    false,
                                                    published(name))));
        }
    }

    private static Wanted physical(boolean inUse, Lsn position) {
        return new Wanted(Optional.empty(), inUse, position);
    }
}
