package io.matriarch.engine.simulation;

import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.replication.RestartAfterUpdate;

/** Models the probes of a standby whose programs were replaced, and runs the real decision. */
final class ModelUpdateCheck {
    private final Server server;
    private final DaemonLane lane;
    private RestartAfterUpdate decision = RestartAfterUpdate.INITIAL;
    private long probeAt;

    ModelUpdateCheck(Server server, DaemonLane lane) {
        this.server = server;
        this.lane = lane;
        this.probeAt = lane.nanos();
    }

    void run(Runnable wakeLoop) {
        if (!server.stalls().lacksReceiver()) {
            decision = RestartAfterUpdate.INITIAL;
        } else if (lane.nanos() - probeAt >= 0) {
            probeAt = lane.nanos() + RestartAfterUpdate.PROBE_INTERVAL.toNanos();
            decision =
                    decision.next(
                            new RestartAfterUpdate.Probe(
                                    lane.nanos(),
                                    server.hasUsableUpstream(),
                                    server.replayed() < server.position(),
                                    true,
                                    new Lsn(server.replayed())));
            if (needsRestart()) {
                lane.execute(wakeLoop);
            }
        }
    }

    boolean needsRestart() {
        return server.stalls().lacksReceiver() && decision.isDue(lane.nanos());
    }
}
