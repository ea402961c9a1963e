package io.matriarch.engine.replication;

import io.matriarch.engine.model.Lsn;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides whether a standby needs a restart to stream again, after a package update has replaced
 * its programs. Each new WAL receiver loads the new {@code libpqwalreceiver.so} into the old
 * server, which can fail for ever.
 *
 * <p>An instance is the result of the probes since the standby stopped streaming. The HA loop
 * decides whether a restart is safe. Times are monotonic nanoseconds.
 *
 * @param first the first of the successive probes that found no other cause
 * @param last the last of them
 */
public record RestartAfterUpdate(Optional<Probe> first, Optional<Probe> last) {
    public static final RestartAfterUpdate INITIAL =
            new RestartAfterUpdate(Optional.empty(), Optional.empty());

    /** The least time between two probes. */
    public static final Duration PROBE_INTERVAL = Duration.ofSeconds(2);

    /** PostgreSQL starts a WAL receiver every 5 s, and most updates do not break it. */
    private static final Duration GRACE = Duration.ofSeconds(7);

    /** A leader that has failed since the probe still has its lease, and an election follows. */
    private static final Duration VALIDITY = Duration.ofSeconds(3);

    /**
     * What was found for a standby that does not stream, and whose programs were replaced.
     *
     * @param upstreamUsable the upstream has just accepted a login, and has the WAL that is needed
     * @param backlog there is WAL to replay, and PostgreSQL starts no WAL receiver before that
     * @param canStart the installed programs were checked, and can start this server
     */
    public record Probe(
            long now, boolean upstreamUsable, boolean backlog, boolean canStart, Lsn replayed) {}

    public RestartAfterUpdate next(Probe probe) {
        if (!probe.upstreamUsable() || probe.backlog() || !probe.canStart()) {
            return INITIAL;
        }
        // A standby that replays WAL from the archive does not try to stream.
        Probe since = first.filter(it -> it.replayed().equals(probe.replayed())).orElse(probe);
        return new RestartAfterUpdate(Optional.of(since), Optional.of(probe));
    }

    public boolean isDue(long now) {
        return last.filter(it -> now - it.now() <= VALIDITY.toNanos())
                .filter(it -> it.now() - first.orElseThrow().now() >= GRACE.toNanos())
                .isPresent();
    }
}
