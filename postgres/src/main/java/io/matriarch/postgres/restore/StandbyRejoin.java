package io.matriarch.postgres.restore;

import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Lsn;
import io.matriarch.engine.model.Member;
import io.matriarch.engine.port.ActionResult;
import io.matriarch.engine.port.PostgresAction;
import io.matriarch.engine.port.ServerDiagnostics.ReplicationFailure;
import io.matriarch.engine.port.Upstream;
import io.matriarch.postgres.archive.ArchiveProbe;
import io.matriarch.postgres.conf.RestoreCommand;
import io.matriarch.postgres.diagnostics.StandbyProbe;
import io.matriarch.postgres.os.ProcFs;
import io.matriarch.postgres.procedure.HeldServer;
import io.matriarch.postgres.rewind.DiscardedWal;
import io.matriarch.postgres.server.ControlFile;
import io.matriarch.postgres.server.Installation;
import io.matriarch.postgres.server.ProgramRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes a member a standby of the new primary. The operator has ordered the loss of its data, so
 * the settings for diverged members do not apply.
 */
record StandbyRejoin(
        ProgramRunner programs,
        RestoreDirectory directory,
        HeldServer server,
        RestoreCluster cluster,
        List<String> warnings) {
    private static final Duration LEADER_LIMIT = Duration.ofMinutes(1);
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final Duration START_WAIT = Duration.ofSeconds(3);
    private static final Duration STALL_LIMIT = Duration.ofMinutes(1);

    /** One error of restore_command must not cost a base backup. */
    private static final int ARCHIVE_ATTEMPTS = 3;

    private static final Duration ARCHIVE_PAUSE = Duration.ofSeconds(3);

    /**
     * A standby exits if the WAL raises a limit such as max_connections, and then starts with it.
     */
    private static final int STARTS = 3;

    private static final Pattern SEGMENT = Pattern.compile("\\p{XDigit}{24}");
    private static final Pattern COPYING_PROGRAM = Pattern.compile("/pg_(rewind|basebackup)$");

    /** How many bytes the daemon's running pg_rewind or pg_basebackup has read and written. */
    static long transferredBytes() {
        return ProcFs.descendants(ProcessHandle.current().pid()).stream()
                .filter(
                        pid ->
                                ProcFs.executable(pid)
                                        .filter(COPYING_PROGRAM.asPredicate())
                                        .isPresent())
                .mapToLong(pid -> ProcFs.bytesRead(pid) + ProcFs.bytesWritten(pid))
                .sum();
    }

    private Installation installation() {
        return programs.installation().get();
    }

    void run(String leaderName) throws IOException {
        ClusterView view = cluster.read();
        Member leader =
                view.leaderMember()
                        .filter(it -> it.name().equals(leaderName) && it.connUrl().isPresent())
                        .orElseThrow(() -> new IOException("the leader has changed"));
        Upstream upstream = new Upstream(leaderName, leader.connUrl().get());
        Path began = directory.file("rejoin-began");
        if (Files.notExists(began)) {
            Files.createFile(began);
        }
        server.stopSoon(programs.cancellation());
        new DataSwitch(directory).settle();
        server.configure();
        boolean hasData =
                !directory.live().unfinished().vacant()
                        && view.systemId()
                                .filter(id -> ControlFile.beginsWith(directory.data(), id))
                                .isPresent();
        Optional<String> reason =
                hasData ? rewind(leader) : Optional.of("it has no data of this cluster");
        if (reason.isEmpty()) {
            reason = follow(upstream);
        }
        if (reason.isPresent()) {
            warn("has taken a new base backup because " + reason.get());
            directory.report("takes a base backup");
            Files.writeString(cloneMarker(), "");
            directory.live().termFile().renewId();
            // A backup in the repository may be from the time that is being given up.
            server.run(
                    "reinitialize",
                    new PostgresAction.Reinitialize(leader, true, upstream, "restore"),
                    programs.cancellation());
        }
        new DiscardedWal(programs.installation())
                .markReviewedSince(Files.getLastModifiedTime(began).toInstant());
        Files.delete(began);
        directory.report("");
        server.awaitHaLoop();
    }

    private void warn(String text) {
        warnings.add(installation().setup().memberName() + " " + text);
    }

    /** Returns why the member needs a base backup instead. */
    private Optional<String> rewind(Member leader) throws IOException {
        directory.report("is being rewound");
        if (new ActionResult.Divergence(false)
                .equals(patiently(new PostgresAction.CheckDivergence(leader)))) {
            return Optional.empty();
        }
        if (!installation().configured().usePgRewind()) {
            return Optional.of("use_pg_rewind is off");
        }
        if (RestoreCommand.of(installation().configured()).isEmpty()) {
            return Optional.of("a rewind needs a restore_command for the WAL back to the target");
        }
        ActionResult result = patiently(new PostgresAction.Rewind(leader));
        return result.succeeded()
                ? Optional.empty()
                : Optional.of("it could not be rewound (" + result.describe() + ")");
    }

    private ActionResult patiently(PostgresAction action) throws IOException {
        long end = System.nanoTime() + LEADER_LIMIT.toNanos();
        ActionResult result = server.attempt(action, programs.cancellation());
        while (result instanceof ActionResult.NotYet && System.nanoTime() - end < 0) {
            programs.pause(POLL);
            result = server.attempt(action, programs.cancellation());
        }
        programs.cancellation().check();
        return result;
    }

    /**
     * Starts the standby, because a successful rewind does not show that the WAL since the fork
     * still exists. Returns why the member needs a base backup instead.
     */
    private Optional<String> follow(Upstream upstream) throws IOException {
        for (int start = 1; ; start++) {
            ActionResult result =
                    patiently(
                            new PostgresAction.StartStandby(
                                    Optional.of(upstream), START_WAIT, "restore"));
            Optional<String> reason = watchReplay(upstream);
            if (server.isRunning()) {
                return reason;
            }
            if (start == STARTS) {
                String text =
                        "PostgreSQL does not start (%s)"
                                .formatted(
                                        result instanceof ActionResult.Failed failed
                                                ? failed.reason()
                                                : "see its log");
                if (Files.exists(cloneMarker())) {
                    throw new IOException(text); // The cause is not in the data.
                }
                return Optional.of(text);
            }
        }
    }

    /** It exists once this attempt has begun a base backup. */
    private Path cloneMarker() throws IOException {
        return directory.file("cloned-" + directory.state().orElseThrow().order().attempt());
    }

    /** A base backup would not repair a connection or a login, so those are left to the HA loop. */
    private Optional<String> watchReplay(Upstream upstream) throws IOException {
        StandbyProbe probe = server.probeOf(upstream.connUrl());
        ProgressReport report = new ProgressReport(directory);
        Lsn reached = Lsn.ZERO;
        long movedAt = System.nanoTime();
        while (server.isRunning() && cluster.read().isLeader(upstream.member())) {
            StandbyProbe.Result result = probe.run();
            if (result.failure().isEmpty() && server.acceptsConnections()) {
                break;
            }
            Duration stalled = Duration.ofNanos(System.nanoTime() - movedAt);
            if (!result.walEnd().equals(reached)) {
                reached = result.walEnd();
                movedAt = System.nanoTime();
            } else if (result.failure().isPresent()
                    && isPermanent(result.failure().get(), stalled)) {
                return Optional.of(
                        "it could not get the WAL that it needs ("
                                + result.failure().get().error()
                                + ")");
            } else if (stalled.compareTo(STALL_LIMIT) > 0) {
                result.failure().ifPresent(it -> warn("cannot stream yet: " + it.error()));
                break;
            }
            report.update(() -> "replays WAL, and has it up to LSN " + result.walEnd());
            programs.pause(POLL);
        }
        return Optional.empty();
    }

    private boolean isPermanent(ReplicationFailure failure, Duration stalled) throws IOException {
        return switch (failure.cause()) {
            case WAL_REMOVED -> stalled.compareTo(ARCHIVE_PAUSE) > 0 && !isInArchive(failure);
            case DIVERGED -> stalled.compareTo(STALL_LIMIT) > 0;
            case AUTHENTICATION, CONNECTION, WAL_RECEIVER, OTHER -> false;
        };
    }

    private boolean isInArchive(ReplicationFailure removed) throws IOException {
        Matcher segment = SEGMENT.matcher(removed.error());
        Optional<String> command = RestoreCommand.of(installation().configured());
        if (!segment.find() || command.isEmpty()) {
            return false;
        }
        ArchiveProbe archive = new ArchiveProbe(programs, command.get(), Integer.MAX_VALUE);
        for (int attempt = 1;
                archive.absence(directory.data(), segment.group()).isPresent();
                attempt++) {
            if (attempt == ARCHIVE_ATTEMPTS) {
                return false;
            }
            programs.pause(ARCHIVE_PAUSE);
        }
        return true;
    }
}
