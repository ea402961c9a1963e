package io.matriarch.engine.simulation;

import io.matriarch.engine.model.Branch;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.LogicalSlots;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Role;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.model.SlotSettings;
import io.matriarch.engine.replication.ReplicationSlot;
import io.matriarch.engine.replication.SlotAction;
import io.matriarch.engine.replication.SlotFacts;
import io.matriarch.engine.replication.SlotPlan;
import io.matriarch.engine.replication.SlotPlanner;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Runs the real {@link SlotPlanner} for one daemon, once the cluster has a permanent slot. */
final class ModelSlotMaintenance {
    private static final long FRESH = Duration.ofMinutes(1).toNanos();

    /**
     * @param plugin empty for a physical slot
     */
    record SlotFile(Optional<String> plugin, Lsn position) {
        SlotFile at(Lsn next) {
            return new SlotFile(plugin, next);
        }
    }

    private final World world;
    private final Node node;
    private final Server server;
    private final PermanentSlots permanent;
    private final Set<SlotAction.CheckReplacement> replaceable = new HashSet<>();
    private final Map<String, SlotFile> fetched = new TreeMap<>();
    private long fetchedAt;
    private boolean mayRestart;
    private SlotPlan.Memory memory = SlotPlan.Memory.INITIAL;

    ModelSlotMaintenance(World world, Node node) {
        this.world = world;
        this.node = node;
        this.server = node.server();
        this.permanent = node.fleet().permanentSlots();
    }

    /** With managed failover slots, PostgreSQL does the copying: see {@link ModelSlot}. */
    void run(long now, Role role, Settings settings, ClusterView view) {
        if (!settings.document().containsKey("slots") || settings.managesFailoverSlots()) {
            return;
        }
        Optional<Branch> branch =
                role == Role.PRIMARY ? Optional.of(server.timeline().branch()) : Optional.empty();
        SlotPlan plan =
                SlotPlanner.plan(
                        memory,
                        new SlotFacts(
                                now,
                                node.name(),
                                role,
                                branch,
                                server.timeline().number(),
                                true,
                                false,
                                false,
                                settings,
                                view,
                                Set.of(),
                                list(),
                                List.of(),
                                Set.of(),
                                Set.copyOf(replaceable)));
        memory = plan.memory();
        replaceable.clear();
        Optional<Server> leader =
                view.leader()
                        .flatMap(
                                name ->
                                        node.fleet().servers().stream()
                                                .filter(it -> it.name().equals(name))
                                                .findFirst())
                        .filter(
                                it ->
                                        it.takesWrites()
                                                && node.fleet()
                                                        .network()
                                                        .talks(node.name(), it.name()));
        plan.actions().forEach(action -> carryOut(action, leader));

        if (role == Role.PRIMARY) {
            createLostSlots(settings, view);
        }

        fetched.clear();
        fetchedAt = world.nanos();
        plan.copies()
                .missing()
                .forEach(
                        (name, decoding) ->
                                find(leader, name, decoding)
                                        .ifPresent(slot -> fetched.put(name, slot)));
        mayRestart = plan.copies().justifyRestart(fetched.keySet());
        if (node.isServingPrimary()) {
            permanent.consume(server);
        }
    }

    /** The operator follows the remedy of {@code logical_slot_lost} at once. */
    private void createLostSlots(Settings settings, ClusterView view) {
        Map<String, SlotSettings.Permanent> slots =
                SlotSettings.of(settings.document()).permanent();
        LogicalSlots current =
                view.status()
                        .logicalSlots()
                        .next(server.timeline().number(), server.slotStatus(), settings);
        for (String name : current.lost()) {
            if (slots.containsKey(name) && permanent.canCreate()) {
                world.trace(node.name(), "the operator creates the lost slot " + name);
                server.slotFiles()
                        .put(
                                name,
                                new SlotFile(
                                        slots.get(name)
                                                .decoding()
                                                .map(SlotSettings.Decoding::plugin),
                                        new Lsn(server.replayed())));
                permanent.resynchronize(name, node);
            }
        }
    }

    private Map<String, ReplicationSlot> list() {
        Map<String, ReplicationSlot> slots = new TreeMap<>();
        server.slotFiles()
                .forEach(
                        (name, slot) ->
                                slots.put(
                                        name,
                                        new ReplicationSlot(
                                                slot.plugin().map(permanent::decoding),
                                                false,
                                                slot.position(),
                                                slot.position(),
                                                false,
                                                OptionalLong.empty(),
                                                false,
                                                false,
                                                false)));
        return slots;
    }

    private Optional<SlotFile> find(
            Optional<Server> leader, String name, SlotSettings.Decoding decoding) {
        return leader.map(it -> it.slotFiles().get(name))
                .filter(
                        slot ->
                                slot.plugin()
                                        .map(permanent::decoding)
                                        .equals(Optional.of(decoding)));
    }

    private void carryOut(SlotAction action, Optional<Server> leader) {
        String name = action.name();
        Lsn end = new Lsn(server.replayed());
        if (action instanceof SlotAction.Drop) {
            world.trace(node.name(), "drops slot " + name);
            server.slotFiles().remove(name);
        } else if (action instanceof SlotAction.CreatePhysical) {
            server.slotFiles().put(name, new SlotFile(Optional.empty(), end));
        } else if (action instanceof SlotAction.CreateLogical it && permanent.canCreate()) {
            world.trace(node.name(), "creates slot " + name);
            server.slotFiles().put(name, new SlotFile(Optional.of(it.decoding().plugin()), end));
        } else if (action instanceof SlotAction.Advance it) {
            Lsn target = server.tempo().advancesSlotsTooFar ? end : it.position().min(end);
            server.slotFiles().compute(name, (key, slot) -> slot.at(slot.position().max(target)));
        } else if (action instanceof SlotAction.CheckReplacement it) {
            if (find(leader, name, it.decoding()).isPresent()) {
                replaceable.add(it);
            }
        } else if (action instanceof SlotAction.Report it) {
            world.trace(node.name(), "reports slot " + name + ": " + it.notice());
            if (it.notice() == SlotAction.Notice.DIFFERS) {
                dropChangedSlot(name);
            } else if (it.notice() == SlotAction.Notice.NOT_INHERITED
                    || it.notice() == SlotAction.Notice.ABANDONED_TIMELINE) {
                permanent.resynchronize(name, node);
            }
        }
    }

    /** The operator follows the remedy of {@code slot_missing}, unless the database is renamed. */
    private void dropChangedSlot(String name) {
        if (server.tempo().dropsChangedSlots) {
            server.slotFiles().remove(name);
        } else if (permanent.canCreate()) {
            world.trace(node.name(), "the operator drops the changed slot " + name);
            server.slotFiles().remove(name);
            permanent.resynchronize(name, node);
        }
    }

    Set<String> awaitingRestart() {
        return mayRestart && isFresh() ? new TreeSet<>(fetched.keySet()) : Set.of();
    }

    /** Call this before a start. */
    void writeCopies() {
        if (isFresh()) {
            fetched.forEach(server.slotFiles()::putIfAbsent);
        }
        fetched.clear();
    }

    private boolean isFresh() {
        return world.nanos() - fetchedAt < FRESH;
    }
}
