package io.matriarch.engine.host;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The requests for the section {@code backup}. A {@code config} is pgBackRest's file, as text. */
public sealed interface BackupRequest extends HostRequest {
    /**
     * What a host is to have. Each text is empty where it does not apply.
     *
     * @param directory of the repository, if this host accesses it as a file system
     */
    record Wanted(
            String tlsPort,
            String config,
            String directory,
            String binDir,
            String dataDir,
            String configDir) {}

    record InspectBackups(Optional<Wanted> wanted) implements BackupRequest {}

    /**
     * @param directory of the repository, which is created; empty text on a member
     * @param files the contents by their absolute paths
     */
    record InstallBackups(String directory, String location, Map<String, String> files)
            implements BackupRequest, Change {}

    record RemoveBackups() implements BackupRequest, Change {}

    /**
     * @param state of the checks of the installed files; empty when they have passed
     */
    record MarkCheck(Optional<String> state) implements BackupRequest, Change {}

    record CreateProbe(String file) implements BackupRequest {}

    record FindProbe(String file, String creator) implements BackupRequest {}

    record DeleteProbe(String file) implements BackupRequest {}

    /** Logs in to the repository host with files that are not installed yet. */
    record CheckAccess(String config, String ca, String certificate) implements BackupRequest {}

    record CreateStanza() implements BackupRequest, Change {}

    record CheckArchiving() implements BackupRequest {}

    /** Comes before the installation, for which a full disk may have no room. */
    record Expire(String config) implements BackupRequest {}

    /** Runs the timer's job, which takes a backup if one is due, and lists the repository. */
    record RunBackupJob() implements BackupRequest {}

    /** Takes a backup, and lists the repository. */
    record TakeBackup(List<String> options) implements BackupRequest {}

    record ListBackups() implements BackupRequest {}

    record StartTimers() implements BackupRequest, Change {}
}
