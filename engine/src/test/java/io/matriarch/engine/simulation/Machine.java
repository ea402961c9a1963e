package io.matriarch.engine.simulation;

import java.util.ArrayList;
import java.util.List;

/**
 * The host of a member, which can be frozen like a paused virtual machine. While it is frozen,
 * neither PostgreSQL nor the guardian runs. Its clocks keep running.
 */
final class Machine {
    private final World world;
    private boolean off;
    private final List<Runnable> postponed = new ArrayList<>();
    private boolean frozen;
    private long thawedAt = Long.MIN_VALUE / 2;

    Machine(World world) {
        this.world = world;
    }

    /** Runs the task after this delay, or at the thaw if the machine is frozen then. */
    void after(long nanos, Runnable task) {
        world.after(nanos, () -> run(task));
    }

    private void run(Runnable task) {
        if (frozen) {
            postponed.add(task);
        } else {
            task.run();
        }
    }

    void freeze() {
        frozen = true;
    }

    void thaw() {
        frozen = false;
        thawedAt = world.nanos();
        postponed.forEach(task -> after(0, task));
        postponed.clear();
    }

    boolean isOff() {
        return off;
    }

    void setOff(boolean value) {
        off = value;
    }

    boolean isFrozen() {
        return frozen;
    }

    boolean thawedWithin(long nanos) {
        return world.nanos() - thawedAt < nanos;
    }
}
