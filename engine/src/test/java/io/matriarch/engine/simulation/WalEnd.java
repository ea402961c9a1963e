package io.matriarch.engine.simulation;

/** The end of a server's WAL. The timeline object identifies the whole history that leads to it. */
record WalEnd(Timeline timeline, long position) {
    /** Does not advance replication, so a check can call it without changing the run. */
    static WalEnd of(Server server) {
        return new WalEnd(server.timeline(), server.hasData() ? server.received() : 0);
    }

    /** How far this WAL contains what was written on the branch; 0 if it contains nothing of it. */
    long extentOn(Timeline branch) {
        return timeline.extentOf(branch, position);
    }

    /** Whether this WAL has every record of the other. */
    boolean contains(WalEnd other) {
        return extentOn(other.timeline.writtenOn(other.position)) >= other.position;
    }
}
