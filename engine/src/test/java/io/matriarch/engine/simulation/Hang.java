package io.matriarch.engine.simulation;

import io.matriarch.engine.model.HealthProbe;
import java.util.ArrayList;
import java.util.List;

/** A PostgreSQL server that makes no progress while its daemon and its guardian run. */
final class Hang {
    /** What is stuck. */
    enum Kind {
        NONE,
        /** All processes are stopped. They answer nothing, and SIGKILL ends them. */
        PROCESSES,
        /** Writes to the disks block. Queries work, and no signal ends the processes. */
        DISK
    }

    private final World world;
    private final Machine machine;
    private final List<Runnable> postponed = new ArrayList<>();
    private Kind kind = Kind.NONE;
    private long endedAt = Long.MIN_VALUE / 2;

    Hang(World world, Machine machine) {
        this.world = world;
        this.machine = machine;
    }

    void begin(Kind next) {
        if (!isOn()) {
            kind = next;
        }
    }

    void end() {
        endedAt = world.nanos();
        kind = Kind.NONE;
        postponed.forEach(step -> machine.after(0, step));
        postponed.clear();
    }

    /** The processes get SIGKILL, or have ended. */
    void killProcesses() {
        if (stopsProcesses()) {
            end();
        }
    }

    boolean isOn() {
        return kind != Kind.NONE;
    }

    boolean wasOnWithin(long nanos) {
        return isOn() || world.nanos() - endedAt < nanos;
    }

    boolean stopsProcesses() {
        return kind == Kind.PROCESSES;
    }

    boolean blocks(HealthProbe probe) {
        return kind == (probe == HealthProbe.CONNECTION ? Kind.PROCESSES : Kind.DISK);
    }

    /** Runs the step now, or when the hang has ended. */
    void afterwards(Runnable step) {
        if (isOn()) {
            postponed.add(step);
        } else {
            step.run();
        }
    }
}
