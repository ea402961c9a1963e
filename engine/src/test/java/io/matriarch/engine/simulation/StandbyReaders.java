package io.matriarch.engine.simulation;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.replication.BlockedReplay;
import io.matriarch.engine.replication.ReplayConflict;
import io.matriarch.engine.replication.ReplayConflict.Kind;
import io.matriarch.engine.replication.ReplayConflict.Session;
import io.matriarch.engine.replication.ReplayConflict.SessionId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The open transactions of one standby, three of which block its replay one after the other. The
 * model is pessimistic: PostgreSQL resolves none of the conflicts by itself.
 */
final class StandbyReaders {
    private static final long DATABASE = 5;

    /** Shortly before the wraparound, so a newer snapshot has a smaller number. */
    private static final long HORIZON = 0xFFFF_FFF0L;

    private static final long NEWER = 100;

    private static final List<Session> HARMLESS =
            List.of(
                    new Session(new SessionId(1, ""), DATABASE, false, 0, 0, false),
                    new Session(new SessionId(2, "2/1"), DATABASE, true, NEWER, 0, false),
                    new Session(new SessionId(3, "3/1"), DATABASE + 1, true, HORIZON, 0, false));

    private final World world;
    private final Server server;
    private final List<Blocker> blockers = new ArrayList<>();

    /** A planted bug: the daemon forgets its previous poll. */
    boolean forgetsPolls;

    /** A planted bug: the daemon does not read the database from the WAL record. */
    boolean ignoresDatabase;

    private record Blocker(Kind kind, SessionId id, long xmin, boolean active) {}

    StandbyReaders(World world, Server server) {
        this.world = world;
        this.server = server;
    }

    void blockReplay() {
        if (isBlocking() || server.isBeingPromoted()) {
            return;
        }
        RandomStream noise = server.noise("readers");
        for (Kind kind : List.of(Kind.LOCK, Kind.SNAPSHOT, Kind.BUFFER_PIN)) {
            SessionId id = new SessionId(10 + blockers.size(), "4/" + world.nanos());
            blockers.add(
                    new Blocker(
                            kind, id, kind == Kind.SNAPSHOT ? HORIZON : NEWER, noise.chance(0.5)));
        }
        Collections.rotate(blockers, (int) noise.between(0, 3));
        server.holdReplay();
    }

    boolean isBlocking() {
        return !blockers.isEmpty();
    }

    /** The transactions end by themselves. */
    void finish() {
        List.copyOf(blockers).forEach(this::exit);
    }

    void serverStopped() {
        blockers.clear();
    }

    /** Runs the real decision, and carries it out. */
    void poll(BlockedReplay decisions, long now) {
        BlockedReplay used = forgetsPolls ? new BlockedReplay() : decisions;
        for (BlockedReplay.Signal signal : used.next(now, conflict()).signals()) {
            world.trace(server.name(), "reader " + signal.session().pid() + ": " + signal.action());
            Blocker first = blockers.get(0);
            if (signal.session().equals(first.id())) {
                world.after(server.noise("readers").millis(1, 200), () -> exit(first));
            } else {
                world.violated(
                        "P14", server.name() + " ended a reader that did not block its replay");
            }
        }
    }

    private ReplayConflict conflict() {
        Blocker first = blockers.get(0);
        List<Session> sessions = new ArrayList<>(HARMLESS);
        for (Blocker it : blockers) {
            sessions.add(
                    new Session(it.id(), DATABASE, it.active(), it.xmin(), 0, it.equals(first)));
        }
        return new ReplayConflict(
                new Lsn(server.replayed()),
                first.kind(),
                ignoresDatabase ? 0 : DATABASE,
                first.kind() == Kind.SNAPSHOT ? HORIZON : 0,
                sessions);
    }

    private void exit(Blocker blocker) {
        if (blockers.remove(blocker) && blockers.isEmpty()) {
            world.trace(server.name(), "no reader blocks replay any more");
            server.unblockReplay();
        }
    }
}
