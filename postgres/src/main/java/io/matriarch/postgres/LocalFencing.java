package io.matriarch.postgres;

import io.matriarch.engine.port.FencingPort;
import io.matriarch.engine.port.StopMode;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * From the end of the lease to the end of the server, nothing waits for a disk, a pipe or another
 * process than the server. Nor does it wait for a lock whose holder does. Logging comes afterwards.
 */
record LocalFencing(PostgresWiring parts) implements FencingPort {

    @Override
    public void fence(StopMode mode, Duration budget, Runnable done) {
        parts.fencing.fence(mode, budget, done);
    }

    @Override
    public void arm(long at, long writesEndAt) {
        parts.deadman.set(at, writesEndAt);
        parts.guardian.proven(at, writesEndAt);
        parts.note.proven(writesEndAt);
    }

    @Override
    public void guard(long at, long writesEndAt) {
        parts.deadman.set(at, writesEndAt);
    }

    @Override
    public void disarm() {
        parts.deadman.cancel();
        parts.note.gone();
    }

    @Override
    public void relieve() {
        disarm();
        parts.guardian.suspend();
    }

    @Override
    public OptionalLong inheritedLease() {
        return parts.note.inherited();
    }
}
