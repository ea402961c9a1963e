package io.matriarch.postgres.restore;

import io.matriarch.engine.codec.IsoTime;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.PostgresFeature;
import io.matriarch.engine.restore.RestoreTarget;
import io.matriarch.postgres.archive.ArchiveProbe;
import io.matriarch.postgres.sql.SqlErrors;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Replays the WAL archive on the restored copy, and leaves its server paused. */
record WalReplay(
        SideServer server,
        ArchiveProbe archive,
        ArchiveEnd archiveEnd,
        int timeline,
        DiskWatch disks) {
    private static final Duration POLL = Duration.ofMillis(100);

    private static final String STATUS =
            """
        SELECT pg_catalog.pg_last_wal_replay_lsn(), pg_catalog.pg_is_wal_replay_paused(), pg_catalog.pg_last_xact_replay_timestamp()
        WHERE pg_catalog.pg_is_in_recovery()
        """;

    /** The archive ends before the target. */
    static final class TargetNotReached extends IOException {
        private static final long serialVersionUID = 1L;

        private TargetNotReached(String message) {
            super(message);
        }
    }

    private record Status(ReplayPosition position, boolean paused) {}

    /** Empty while the server accepts no connections. */
    private Optional<Status> status() throws IOException {
        if (!server.process().isOpen()) {
            return Optional.empty();
        }
        try (Connection connection = server.connect();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(STATUS)) {
            if (!row.next()) {
                throw new IOException(
                        "the restored server has left recovery; give the target again");
            }
            Optional<Instant> lastCommit =
                    Optional.ofNullable(row.getObject(3, OffsetDateTime.class))
                            .map(OffsetDateTime::toInstant);
            return Optional.of(
                    new Status(
                            new ReplayPosition(Lsn.parse(row.getString(1)), lastCommit),
                            row.getBoolean(2)));
        } catch (SQLException e) {
            // Replay can end a session (40001), or the whole server.
            if (SideServer.isBlocked(e) || "40001".equals(e.getSQLState())) {
                return Optional.empty();
            }
            throw new IOException(
                    "could not query the restored server: %s; check that the backup has the configured superuser and database, and that this host has its locale"
                            .formatted(SqlErrors.text(e)),
                    e);
        }
    }

    /** Always restarts the server, because resuming a paused recovery would promote it. */
    ReplayPosition run(RestoreTarget target) throws IOException, SQLException {
        ProgressReport report = new ProgressReport(server.directory());
        Map<String, String> settings = start(target);
        while (true) {
            disks.check();
            WalRequests requests = server.gate().requests();
            boolean stopping =
                    server.process().isOpen() && server.logTail().contains("recovery stopping");
            Optional<Status> status = status();
            boolean paused = status.map(Status::paused).orElse(stopping);
            boolean held = server.gate().isHolding();
            boolean exited = !server.isRunning();
            if ((paused || held || exited || requests.isStuck())
                    && SideSettings.areOutdated(settings, server.control())) {
                settings = start(target);
                continue;
            }
            if (exited) {
                throw server.failure();
            }
            if (held) {
                return new PositionFromFiles(server, timeline).atTarget();
            }
            if (paused) {
                return requireAtTarget();
            }
            Optional<ReplayPosition> end =
                    requests.isStuck() ? outOfWal(target, requests) : Optional.empty();
            if (end.isPresent()) {
                return end.get();
            }
            report.update(
                    () ->
                            status.map(it -> it.position.describe(target))
                                    .or(() -> requests.found().map("at WAL file "::concat))
                                    .orElse("waiting for the first WAL file from restore_command"));
            server.programs().pause(POLL);
        }
    }

    /** The position is read again, because it may have been read just before the pause. */
    private ReplayPosition requireAtTarget() throws IOException, SQLException {
        Optional<Status> status = status();
        if (!server.logTail().contains("recovery stopping")) {
            throw new IOException("replay was paused before the target");
        }
        if (status.isPresent()) {
            return status.get().position;
        }
        if (!PostgresFeature.PROMOTION_RESUMES_REPLAY.isIn(server.major())) {
            throw new IOException(
                    "the restored server does not respond at the target, as happens while a system catalog is locked; choose an earlier or a later target");
        }
        // A locked system catalog blocks the login. The server logs its position when replay ends.
        server.requestPromotion();
        server.await("the end of WAL replay", server.gate()::isHolding);
        return new PositionFromFiles(server, timeline).atTarget();
    }

    /** Empty if the backup is not consistent. */
    private Optional<ReplayPosition> endOfWal() throws IOException {
        Optional<ReplayPosition> queried = status().map(Status::position);
        return queried.isPresent() ? queried : new PositionFromFiles(server, timeline).atEndOfWal();
    }

    /** Returns where the server stays, or nothing if replay can go on. */
    private Optional<ReplayPosition> outOfWal(RestoreTarget target, WalRequests requests)
            throws IOException, SQLException {
        Optional<ReplayPosition> end = endOfWal();
        if (target.exclusive()
                && end.isPresent()
                && target.lsn().equals(end.map(ReplayPosition::lsn))) {
            // A target at the very end would never be reached, and would make a promotion fail.
            server.replayLocalWal();
            return end;
        }
        if (!archiveEnd.isReached(requests, end)) {
            return Optional.empty();
        }
        if (target.kind() != RestoreTarget.Kind.END) {
            throw notReached(target, end.orElseThrow());
        }
        server.gate().detach();
        server.awaitEndOfWal();
        return endOfWal();
    }

    private Map<String, String> start(RestoreTarget target) throws IOException {
        server.kill();
        Map<String, String> recovery = new HashMap<>();
        recovery.put(
                "restore_command",
                server.gate()
                        .reset(
                                archive.command(),
                                SideTimelines.abandonedSegments(server, timeline)));
        server.gate().holdPromotion(timeline);
        recovery.put("recovery_target_timeline", Integer.toString(timeline));
        recovery.put("recovery_target_action", "pause");
        recovery.put("recovery_target_inclusive", target.exclusive() ? "off" : "on");
        if (target.kind() != RestoreTarget.Kind.END) {
            recovery.put(
                    "recovery_target_" + target.kind().text(),
                    target.time().map(time -> IsoTime.text(time, ' ')).orElse(target.value()));
        }
        return server.start(recovery);
    }

    private static IOException notReached(RestoreTarget target, ReplayPosition end) {
        String remedy =
                switch (target.kind()) {
                    case NAME, XID ->
                            "check the target, and if it is older than the backup, choose an earlier one with --backup";
                    default -> "choose an earlier target, or --to-end";
                };
        return new TargetNotReached(
                "the archive ends %s, and replay has not reached %s; %s"
                        .formatted(end.describe(target), target.describe(), remedy));
    }
}
