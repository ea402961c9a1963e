package io.matriarch.postgres.diagnostics;

import io.matriarch.engine.model.MemberState;
import io.matriarch.engine.port.LocalState;
import io.matriarch.engine.port.PostgresStatus;
import io.matriarch.engine.port.ServerDiagnostics.ReplicationFailure;
import io.matriarch.engine.port.ServerDiagnostics.ReplicationFailure.Cause;
import io.matriarch.postgres.conf.ConfigFiles;
import io.matriarch.postgres.monitor.Activity;
import io.matriarch.postgres.os.ProcFs;
import io.matriarch.postgres.os.ServerProcess;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.MessageCatalogs;
import io.matriarch.postgres.server.PostmasterTracker;
import io.matriarch.postgres.server.ServerLog;
import io.matriarch.postgres.sql.SqlErrors;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;

/** Finds out why a standby does not stream, and keeps that result until it streams again. */
final class ReplicationCheck {
    private final Supplier<Installation> installation;
    private final PostmasterTracker tracker;
    private final ConfigFiles files;
    private final MessageCatalogs catalogs;
    private Optional<Link> link = Optional.empty();
    private ProbeSchedule schedule = new ProbeSchedule();
    private StandbyWal wal;
    private Optional<StandbyWal.Position> probedAt = Optional.empty();
    private Optional<ReplicationFailure> failure = Optional.empty();

    /** One run of the standby with one upstream. */
    private record Link(ServerProcess postmaster, String connUrl) {}

    ReplicationCheck(
            Supplier<Installation> installation,
            PostmasterTracker tracker,
            ConfigFiles files,
            MessageCatalogs catalogs) {
        this.installation = installation;
        this.tracker = tracker;
        this.files = files;
        this.catalogs = catalogs;
        this.wal = new StandbyWal(installation);
    }

    Optional<ReplicationFailure> run(LocalState state, Optional<Activity> activity)
            throws IOException {
        Optional<Link> now = link(state);
        if (!now.equals(link)) {
            link = now;
            schedule = new ProbeSchedule();
            wal = new StandbyWal(installation);
            probedAt = Optional.empty();
            failure = Optional.empty();
        }
        if (link.isPresent()) {
            failure =
                    switch (schedule.next(streamingReceiver(state, activity), System.nanoTime())) {
                        case CLEAR -> Optional.empty();
                        case KEEP -> failure;
                        case PROBE -> probe(state, link.get().connUrl());
                    };
        }
        return failure;
    }

    private Optional<Link> link(LocalState state) {
        boolean standby =
                state.status().map(PostgresStatus::inRecovery).orElse(state.standbyConfigured());
        if (!standby || state.state() == MemberState.STOPPING) {
            return Optional.empty();
        }
        return tracker.lastSeen()
                .flatMap(server -> state.upstream().map(from -> new Link(server, from.connUrl())));
    }

    private Optional<Long> streamingReceiver(LocalState state, Optional<Activity> activity) {
        if (state.status().isEmpty()) {
            // A standby that is not consistent yet accepts no queries, but may well stream.
            return ChildProcesses.walReceiver(tracker)
                    .filter(pid -> ProcFs.title(pid).contains(" streaming "));
        }
        PostgresStatus status = state.status().get();
        // The WAL receiver of a diverged standby retries without exiting, but receives nothing.
        boolean stillDiverged =
                failure.filter(last -> last.cause() == Cause.DIVERGED).isPresent()
                        && probedAt.filter(last -> last.replayed().equals(status.replayed()))
                                .isPresent();
        return activity.map(Activity::walReceiver)
                .filter(pid -> status.streaming() && !stillDiverged);
    }

    private Optional<ReplicationFailure> probe(LocalState state, String connUrl)
            throws IOException {
        StandbyWal.Position position = wal.find(state.status());
        boolean advancing = !probedAt.equals(Optional.of(position));
        probedAt = Optional.of(position);
        Optional<String> slot = files.written("primary_slot_name").filter(s -> !s.isEmpty());
        Optional<ReplicationFailure> found =
                new UpstreamProbe(installation, tracker, connUrl)
                        .run(state.systemId(), position, slot);
        boolean removed = found.filter(each -> each.cause() == Cause.WAL_REMOVED).isPresent();
        // The archive may have what the upstream has removed, until replay runs out of WAL.
        if (removed && usesArchive(state) && (advancing || wal.hasBacklog(position))) {
            return Optional.empty();
        }
        // A standby that has WAL to replay starts no WAL receiver, so an error would be old.
        return found.isPresent() || wal.hasBacklog(position) ? found : loggedError();
    }

    private Optional<ReplicationFailure> loggedError() {
        return ServerLog.ofServer(installation.get().dataPath(), tracker)
                .filter(log -> !log.lines().isEmpty())
                .flatMap(log -> log.receiverError(catalogs.translations()))
                .map(error -> "the last error of the WAL receiver is " + SqlErrors.oneLine(error))
                .map(error -> new ReplicationFailure(Cause.WAL_RECEIVER, error));
    }

    private boolean usesArchive(LocalState state) {
        return state.status()
                .map(PostgresStatus::archiveRecovery)
                .orElseGet(() -> !files.written("restore_command").orElse("").isEmpty());
    }
}
