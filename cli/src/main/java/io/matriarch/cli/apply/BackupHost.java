package io.matriarch.cli.apply;

import io.matriarch.cli.generate.ClusterSpec;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A host that has or needs backup files, and what {@code backup.sh} has found there.
 *
 * @param name of the member, or else the address
 * @param wanted empty if the host must have no backup files
 */
record BackupHost(
        String name, String address, Optional<BackupFiles> wanted, Map<String, String> values) {
    /** The names that {@code backup.sh} uses, in upper case. */
    enum Fact {
        UNREACHABLE,
        /** What is missing on the host, one line for each. */
        ERROR,
        /** Of the directory with the backup files. It is the same under each name of the host. */
        DIRECTORY_ID,
        /** The location of the repository in the installed files. */
        REPOSITORY,
        /** The installed configuration of pgBackRest. */
        CONFIG,
        /** The state of the checks of the installed files, until they have passed. */
        CHECK_DUE,
        /** The host takes a backup now. */
        BACKUP_RUNNING,
        /** The running members that a repository host would no longer back up. */
        FORMER_MEMBERS,
        /** The CA of the cluster that a repository host serves under this name. */
        CLUSTER_CA,
        /**
         * The TLS server is stopped or disabled, runs a replaced program, or lacks its directory.
         */
        SERVER_DUE,
        /** The timers that are enabled and running. */
        TIMERS,
        VERSION,
        /** The type of the repository's file system, if that is on a local disk. */
        LOCAL_DISK,
        /** The cron tables that mention pgBackRest. */
        CRON,
        /** The files of PostgreSQL have an {@code archive_command}. */
        ARCHIVE_COMMAND
    }

    /** Calls a function of {@code backup.sh}. */
    static Map<String, String> call(
            Ssh ssh, ClusterSpec cluster, String address, String function, String... arguments) {
        List<String> all =
                Stream.concat(Stream.of(cluster.name(), function), Stream.of(arguments)).toList();
        return ssh.call(address, List.of("backup.sh"), "backup", all);
    }

    String get(Fact fact) {
        return values.getOrDefault(fact.name().toLowerCase(Locale.ROOT), "");
    }

    boolean has(Fact fact) {
        return !get(fact).isEmpty();
    }

    boolean isMember() {
        return wanted.flatMap(BackupFiles::member).isPresent();
    }

    /** Whether the host has backup files that must be removed. */
    boolean isFormer() {
        return wanted.isEmpty() && needsInstall();
    }

    boolean accessesStorage() {
        return wanted.filter(BackupFiles::accessesStorage).isPresent();
    }

    HostFiles files() {
        return HostFiles.of(wanted.map(BackupFiles::all).orElse(Map.of()), values);
    }

    RepositoryListing listing() {
        if (isMember()
                && has(Fact.LOCAL_DISK)
                && !wanted.orElseThrow().section().repository().allowsLocalDisk()) {
            return RepositoryListing.unreadable(
                    "it is on a local disk (%s), so the backups would be lost with that host; mount shared storage there, or set allow_local_disk: true"
                            .formatted(get(Fact.LOCAL_DISK)));
        }
        return RepositoryListing.of(values);
    }

    /** Empty text if the installed configuration lacks the option. */
    String installedOption(String name) {
        return PgBackRestConfig.options(get(Fact.CONFIG)).getOrDefault(name, "");
    }

    /** The options of pgBackRest that change, with their new values; empty text for a removal. */
    Map<String, String> changedOptions() {
        Map<String, String> installed = PgBackRestConfig.options(get(Fact.CONFIG));
        Map<String, String> changed =
                PgBackRestConfig.options(wanted.map(BackupFiles::config).orElse(""));
        installed.keySet().forEach(name -> changed.putIfAbsent(name, ""));
        changed.entrySet().removeAll(installed.entrySet());
        return changed;
    }

    /** Whether the host reaches the repository as before. If so, a failure there is an outage. */
    boolean keepsAccess() {
        return changedOptions().keySet().stream()
                        .noneMatch(name -> name.matches("repo1-(?!retention|bundle).*"))
                && files().changes().stream()
                        .noneMatch(it -> it.endsWith("/tls-ca.crt") && isMember());
    }

    boolean needsInstall() {
        return !has(Fact.UNREACHABLE) && (!files().areCurrent() || has(Fact.SERVER_DUE));
    }

    /** Installing the files for another repository stops the backup timer. */
    boolean needsTimers() {
        boolean moves =
                accessesStorage()
                        && !get(Fact.REPOSITORY)
                                .equals(wanted.orElseThrow().section().repository().location());
        return !has(Fact.UNREACHABLE)
                && (moves
                        || files().wanted().keySet().stream()
                                .anyMatch(
                                        it ->
                                                it.endsWith(".timer")
                                                        && !get(Fact.TIMERS).contains(it)));
    }

    /** Shows no secret. */
    @Override
    public String toString() {
        return name;
    }
}
