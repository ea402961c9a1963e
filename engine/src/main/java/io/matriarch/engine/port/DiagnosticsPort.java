package io.matriarch.engine.port;

import java.util.Optional;
import java.util.function.Consumer;

/**
 * Finds the causes of problems. Calls return immediately. The result arrives on any thread within a
 * few seconds, also if PostgreSQL, its disk or the DCS hangs. The HA loop never waits for it.
 */
public interface DiagnosticsPort {

    /** Examines the local PostgreSQL. */
    void diagnoseServer(Consumer<ServerDiagnostics> to);

    /**
     * The last listing of the backup repository; empty except on the leader. Any thread may call
     * it.
     */
    default Optional<BackupState> backups() {
        return Optional.empty();
    }

    /** Empty unless {@code postgresql.virtual_ip} is set. Any thread may call it. */
    default Optional<VirtualIpState> virtualIp() {
        return Optional.empty();
    }

    /** Asks the other members, on other threads and connections than the HA loop uses. */
    PeerPort peers();

    /** Whether this daemon is also a server of the DCS, so that its loss affects the quorum. */
    boolean isRaftVoter();

    /**
     * Asks the DCS servers, and checks the CPU. Called only while DCS requests fail, or on a Raft
     * voter.
     */
    void diagnoseDcs(Consumer<DcsDiagnosis> to);
}
