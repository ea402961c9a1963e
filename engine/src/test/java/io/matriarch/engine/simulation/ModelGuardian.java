package io.matriarch.engine.simulation;

import io.matriarch.engine.port.StopMode;

/**
 * Ends a server whose lease nobody proves in time. It outlives every daemon of its node, and counts
 * true time.
 */
final class ModelGuardian {
    private final World world;
    private final String name;
    private final Server server;
    private boolean there = true;
    private boolean armed;
    private long proofs;

    ModelGuardian(World world, Server server) {
        this.world = world;
        this.name = server.name();
        this.server = server;
    }

    /** The program is missing on this machine. */
    void remove() {
        there = false;
    }

    boolean isInstalled() {
        return there;
    }

    /** A daemon has given it a date, whether the program is there or not. */
    boolean isArmed() {
        return armed;
    }

    /** It is missing, or maintenance mode stopped it, or there never was a lease. */
    boolean isOff() {
        return !there || !armed;
    }

    /** Until when the lease is proven; the stop begins before. */
    void arm(long stopAt, long endAt) {
        if (endAt <= world.nanos()) {
            return; // a lease of the past proves nothing
        }
        armed = true;
        long mine = ++proofs;
        at(mine, stopAt, StopMode.FAST);
        at(mine, endAt - (endAt - stopAt) / 4, StopMode.KILL);
    }

    private void at(long mine, long time, StopMode mode) {
        server.machine()
                .after(
                        Math.max(0, time - world.nanos()),
                        () -> {
                            if (there && mine == proofs && server.isAlive()) {
                                // It is a process among others.
                                server.machine()
                                        .after(
                                                server.noise("guardian").millis(0, 10),
                                                () -> end(mine, mode));
                            }
                        });
    }

    private void end(long mine, StopMode mode) {
        if (mine == proofs) {
            world.trace(name, "the guardian acts");
            server.stop(mode, () -> {});
        }
    }

    /** The server has ended, or maintenance mode leaves it to the operator. */
    void release() {
        proofs++;
        armed = false;
    }
}
