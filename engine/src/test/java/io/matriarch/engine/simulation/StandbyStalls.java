package io.matriarch.engine.simulation;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Settings;
import io.matriarch.engine.replication.StalledStandby;
import java.util.Set;

/** What keeps one standby from streaming or replaying. None of it ends by itself. */
final class StandbyStalls {
    private final World world;
    private final Server server;

    /** The connection on which the WAL receiver waits for the response to its login. */
    private Set<String> hungLogin = Set.of();

    private boolean limitsTooLow;
    private boolean walRemoved;

    /** The WAL receiver that runs is not affected, but no new one can start. */
    private boolean programsReplaced;

    StandbyStalls(World world, Server server) {
        this.world = world;
        this.server = server;
    }

    void hangReceiver() {
        hungLogin = Set.of("socket " + world.nanos());
    }

    void raiseLimits() {
        limitsTooLow = true;
        server.holdReplay();
    }

    void removeWal() {
        walRemoved = true;
    }

    void replacePrograms() {
        programsReplaced = true;
    }

    boolean blocksStreaming() {
        return walRemoved || !hungLogin.isEmpty() || lacksReceiver();
    }

    boolean lacksReceiver() {
        return programsReplaced && !server.isConnected();
    }

    boolean pausesReplay() {
        return limitsTooLow;
    }

    boolean lacksWal() {
        return walRemoved;
    }

    boolean isRepairable() {
        return limitsTooLow
                || !hungLogin.isEmpty()
                || lacksReceiver() && server.hasUsableUpstream();
    }

    /** The server has stopped, or was promoted. */
    void endOfRecovery() {
        hungLogin = Set.of();
        limitsTooLow = false;
        programsReplaced = false;
    }

    /** The data was replaced, or the server was promoted. */
    void needsNoOldWal() {
        walRemoved = false;
    }

    /** Runs the real decision, and carries it out. */
    StalledStandby repair(StalledStandby last, long now, Settings settings) {
        StalledStandby next =
                last.next(
                        new StalledStandby.Facts(
                                now,
                                settings,
                                server.isConnected(),
                                hungLogin,
                                false,
                                Lsn.ZERO,
                                Lsn.ZERO,
                                limitsTooLow));
        for (StalledStandby.Repair repair : next.repairs()) {
            world.trace(server.name(), "repair: " + repair);
            switch (repair) {
                case TERMINATE_RECEIVER -> hungLogin = Set.of();
                case DISCONNECT_WRONG_UPSTREAM ->
                        throw new AssertionError("the model's standby always follows its settings");
                case RESUME_REPLAY -> server.crash();
            }
        }
        return next;
    }
}
