package io.matriarch.engine.simulation;

import io.matriarch.engine.model.StandbyNames;
import java.util.Arrays;
import java.util.List;

/** What the clients of a server were told: up to where it has acknowledged their commits. */
final class Commits {
    private final World world;
    private final RandomStream reloads;
    private StandbyNames names = StandbyNames.OFF;

    /** Sessions hear of a change one after the other. */
    private StandbyNames before = StandbyNames.OFF;

    private long heardByAllAt;
    private long acknowledged;

    /** Whether the checkpointer has turned the waiting on. It cannot while it is busy. */
    private boolean waiting;

    private long checkpointEndsAt;
    private boolean checkpointerStalled;

    Commits(World world, RandomStream reloads) {
        this.world = world;
        this.reloads = reloads;
    }

    /** The value that a session is shown. */
    StandbyNames names() {
        return names;
    }

    void await(StandbyNames next) {
        waiting = waits();
        before = names;
        names = next;
        heardByAllAt = world.nanos() + reloads.millis(0, 80);
    }

    /** Whether a probe would find that commits wait by {@link #names}. */
    boolean enforced() {
        return names.count() > 0 && waits() && world.nanos() >= heardByAllAt;
    }

    void beginCheckpoint(long nanos) {
        waiting = waits();
        checkpointEndsAt = world.nanos() + nanos;
    }

    void stallCheckpointer(boolean stalled) {
        waiting = waits();
        checkpointerStalled = stalled;
    }

    /** The names are set, but commits do not wait, because the checkpointer is stalled. */
    boolean awaitsStalledCheckpointer() {
        return checkpointerStalled && names.count() > 0 && !waits();
    }

    private boolean waits() {
        boolean busy = checkpointerStalled || world.nanos() < checkpointEndsAt;
        return names.count() > 0 && (waiting || !busy);
    }

    /** It came up as a standby: whom it waits for when it leads again is decided then. */
    void forgetNames() {
        names = StandbyNames.OFF;
        before = StandbyNames.OFF;
    }

    /** A new life of the server: nothing was promised yet on what it is now. */
    void begin(long position) {
        acknowledged = Math.min(acknowledged, position);
    }

    long acknowledged() {
        return acknowledged;
    }

    /**
     * @param position of the primary
     * @param streaming its standbys
     */
    void settle(long position, List<Server> streaming) {
        acknowledged = Math.max(acknowledged, confirmedNow(position, streaming));
    }

    /** The position up to which a commit needs to wait no longer. */
    long confirmedNow(long position, List<Server> streaming) {
        if (!waits()) {
            return position;
        }
        long now = confirmed(names, position, streaming);
        if (world.nanos() < heardByAllAt) {
            now = Math.max(now, confirmed(before, position, streaming));
        }
        return now;
    }

    private static long confirmed(StandbyNames by, long position, List<Server> streaming) {
        if (by.count() == 0) {
            return position;
        }
        // Asked after each event, where a stream costs more than the event.
        long[] received = new long[streaming.size()];
        for (int i = 0; i < received.length; i++) {
            Server standby = streaming.get(i);
            boolean counts = by.names().contains(standby.name()) && !standby.isSetBack();
            received[i] = counts ? standby.received() : 0;
        }
        Arrays.sort(received);
        return received.length < by.count() ? 0 : received[received.length - by.count()];
    }
}
