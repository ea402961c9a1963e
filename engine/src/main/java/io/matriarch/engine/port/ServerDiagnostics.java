package io.matriarch.engine.port;

import io.matriarch.engine.model.DiscardedCommits;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What is wrong with the local PostgreSQL, with its own error messages. No decision depends on
 * this. Each text is one line, and contains no password.
 *
 * @param loginError PostgreSQL rejects the login of the daemon's superuser
 * @param startError why the last start failed or the server crashed, while it is not running
 * @param queryError why the last status query, or the login for it, has failed
 * @param commitError why the check that commits wait for a synchronous standby has failed
 * @param replication why a standby does not stream from its upstream
 * @param replayDelayed {@code recovery_min_apply_delay} is set, so replay lag is intended
 * @param archiver the last attempt to archive a WAL file has failed
 * @param archiveLag empty unless the server archives WAL
 * @param archiveGap the WAL archive lacks a file of an earlier timeline
 * @param waitingCommits commits wait for a synchronous standby
 * @param shutdownBlocker what a shutdown in progress is waiting for
 * @param unprotected why the guardian does not protect a primary that it should protect
 * @param disks the file systems of the data directory, the WAL, the tablespaces and the Raft log,
 *     each once
 * @param discarded the records of discarded commits that the operator has not reviewed
 * @param faults at most one of each kind
 */
public record ServerDiagnostics(
        Optional<String> loginError,
        Optional<String> startError,
        Optional<String> queryError,
        Optional<String> commitError,
        Optional<ReplicationFailure> replication,
        boolean replayDelayed,
        Optional<ArchiverFailure> archiver,
        Optional<ArchiveLag> archiveLag,
        Optional<ArchiveGap> archiveGap,
        Optional<WaitingCommits> waitingCommits,
        Optional<ShutdownBlocker> shutdownBlocker,
        Optional<String> unprotected,
        List<Disk> disks,
        List<DiscardedCommits> discarded,
        List<Fault> faults) {

    /** Nothing is known to be wrong. */
    public static final ServerDiagnostics NONE =
            new ServerDiagnostics(
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    false,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    List.of(),
                    List.of(),
                    List.of());

    public ServerDiagnostics {
        disks = List.copyOf(disks);
        discarded = List.copyOf(discarded);
        faults = List.copyOf(faults);
    }

    /** The evidence of the fault of this kind. */
    public Optional<String> evidence(Fault.Kind kind) {
        return faults.stream().filter(it -> it.kind() == kind).map(Fault::evidence).findFirst();
    }

    /** The same with more faults. */
    public ServerDiagnostics plus(List<Fault> more) {
        return new ServerDiagnostics(
                loginError,
                startError,
                queryError,
                commitError,
                replication,
                replayDelayed,
                archiver,
                archiveLag,
                archiveGap,
                waitingCommits,
                shutdownBlocker,
                unprotected,
                disks,
                discarded,
                Stream.concat(faults.stream(), more.stream()).toList());
    }

    /** Why a standby does not stream, with the error of the upstream or of the connection. */
    public record ReplicationFailure(Cause cause, String error) {

        /** What has to be repaired. */
        public enum Cause {
            /** The upstream has removed WAL that the standby needs. */
            WAL_REMOVED,
            /** The standby has WAL that is not in the upstream's timeline history. */
            DIVERGED,
            /** The upstream rejects the password, the certificate, the role or the host. */
            AUTHENTICATION,
            /** No connection to the upstream can be made. */
            CONNECTION,
            /** The upstream would send WAL. The error is the last one in PostgreSQL's log. */
            WAL_RECEIVER,
            OTHER
        }
    }

    /**
     * A WAL file that could not be archived.
     *
     * @param error the failure as PostgreSQL logged it; empty text if that is not known
     * @param waitingFiles how many files wait for the archiver
     */
    public record ArchiverFailure(String file, String error, int waitingFiles) {}

    /**
     * The WAL that is complete, but not archived.
     *
     * @param oldest how long the next file has waited; zero if none waits
     * @param archiveTimeout the parameter; zero if it is off
     */
    public record ArchiveLag(Duration oldest, int waitingFiles, Duration archiveTimeout) {
        /** A burst of WAL is archived in this time. */
        private static final Duration LEAST_LIMIT = Duration.ofMinutes(3);

        /** Whether the loss of all members would cost much more than archive_timeout allows. */
        public boolean isTooLong() {
            return oldest.compareTo(LEAST_LIMIT) > 0
                    && oldest.compareTo(archiveTimeout.multipliedBy(2)) > 0;
        }
    }

    /**
     * Sessions that wait for a synchronous standby.
     *
     * @param longest how long the same commit has been seen waiting
     */
    public record WaitingCommits(int sessions, Duration longest) {}

    /**
     * What delays a shutdown.
     *
     * @param detail names the client, the WAL file or the script
     */
    public record ShutdownBlocker(Kind kind, String detail) {

        /** What the shutdown waits for. */
        public enum Kind {
            REPLICATION_CLIENT,
            ARCHIVER,
            CHECKPOINT,
            SCRIPT,
            /** A client backend or a background worker that does not exit. */
            BACKEND
        }
    }

    /**
     * A file system.
     *
     * @param directory a directory of this member on it
     * @param availableBytes what PostgreSQL's operating system user can still write
     */
    public record Disk(String directory, long totalBytes, long availableBytes) {}
}
