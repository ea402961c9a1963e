package io.matriarch.engine.simulation;

import io.matriarch.engine.model.SlotName;
import io.matriarch.engine.model.SlotStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A server's copy of the consumer's failover slot. It has no position, because a copy is never
 * ahead of the original.
 */
final class ModelSlot {
    static final String NAME = "orders";

    /** A planted bug: the daemon reports a copy that is still temporary as usable. */
    boolean reportsTemporary;

    /** A planted bug: synchronized_standby_slots is not set. */
    boolean lacksList;

    private enum State {
        ABSENT,
        TEMPORARY,
        SYNCED,
        ORIGINAL
    }

    private final World world;
    private final Server server;
    private State state = State.ABSENT;
    private long usableChangedAt;
    private long persistsAt;
    private boolean stalled;

    ModelSlot(World world, Server server) {
        this.world = world;
        this.server = server;
    }

    boolean isUsable() {
        return state == State.SYNCED || state == State.ORIGINAL;
    }

    /** Whether {@link #isUsable} has not changed for this long. */
    boolean isSteadyFor(long nanos) {
        return world.nanos() - usableChangedAt > nanos;
    }

    SlotStatus status() {
        return isUsable() || reportsTemporary && state == State.TEMPORARY
                ? new SlotStatus(Set.of(NAME), Set.of(NAME), List.of(), Map.of(), false)
                : SlotStatus.NONE;
    }

    void create() {
        enter(State.ORIGINAL);
    }

    /** Neither a base backup nor a rewind keeps a slot. */
    void remove() {
        enter(State.ABSENT);
    }

    /** A standby's copy is invalidated, and the next one stays temporary. */
    void stall(boolean on) {
        stalled = on;
        if (on && server.phase() == Server.Phase.STANDBY) {
            remove();
        }
    }

    /** One round of the slot sync worker, on a standby that streams from the primary. */
    void synchronizeWith(ModelSlot primary) {
        if (!primary.isUsable() || state == State.ORIGINAL) {
            remove();
        } else if (state == State.ABSENT) {
            persistsAt = world.nanos() + server.noise("slot sync").millis(200, 15_000);
            enter(State.TEMPORARY);
        } else if (!stalled && world.nanos() >= persistsAt) {
            enter(State.SYNCED);
        }
    }

    /** How far synchronized_standby_slots lets this primary send changes. */
    long sendableUpTo() {
        Map<String, Long> flushed = new HashMap<>();
        server.standbys().stream()
                .filter(standby -> !standby.isSetBack())
                .forEach(standby -> flushed.put(SlotName.of(standby.name()), standby.received()));
        List<String> list = lacksList ? List.of() : server.commits().names().slots();
        return list.stream()
                .mapToLong(slot -> flushed.getOrDefault(slot, 0L))
                .reduce(server.received(), Math::min);
    }

    private void enter(State next) {
        boolean before = isUsable();
        state = next;
        if (before != isUsable()) {
            usableChangedAt = world.nanos();
            world.trace(
                    server.name(), before ? "loses the failover slot" : "has the failover slot");
        }
    }
}
