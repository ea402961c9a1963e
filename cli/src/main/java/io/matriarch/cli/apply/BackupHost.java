package io.matriarch.cli.apply;

import io.matriarch.cli.generate.BackupSection;
import io.matriarch.cli.generate.ClusterSpec;
import io.matriarch.engine.restore.PgBackRestInfo;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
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
        /** The output of {@code sha256sum} for the backup files. */
        CHECKSUMS,
        /** The same, from when they were installed. */
        INSTALLED_CHECKSUMS,
        /** Of the directory with these files. It is the same under each name of the host. */
        DIRECTORY_ID,
        /** The location of the repository in the installed files. */
        REPOSITORY,
        REPOSITORY_HOST,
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
        ARCHIVE_COMMAND,
        INFO,
        DIRECTORIES,
        UNREADABLE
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

    Map<String, String> files() {
        return wanted.map(BackupFiles::all).orElse(Map.of());
    }

    RepositoryListing listing() {
        if (isMember()
                && has(Fact.LOCAL_DISK)
                && !wanted.orElseThrow().section().repository().allowsLocalDisk()) {
            return RepositoryListing.unreadable(
                    "it is on a local disk (%s), so the backups would be lost with that host; mount shared storage there, or set allow_local_disk: true"
                            .formatted(get(Fact.LOCAL_DISK)));
        }
        return has(Fact.INFO)
                ? RepositoryListing.parse(get(Fact.INFO), get(Fact.DIRECTORIES))
                : RepositoryListing.unreadable(
                        PgBackRestInfo.cause(get(Fact.UNREACHABLE) + get(Fact.UNREADABLE)));
    }

    /** The paths of the files to create, replace or delete. */
    List<String> changes() {
        Map<String, String> present = checksums(Fact.CHECKSUMS);
        Map<String, String> files = files();
        return Stream.concat(files.keySet().stream(), present.keySet().stream())
                .distinct()
                .filter(
                        it ->
                                !files.containsKey(it)
                                        || !sha256(files.get(it)).equals(present.get(it)))
                .sorted()
                .toList();
    }

    /** The changes that would undo a manual edit. */
    List<String> edits() {
        Map<String, String> present = checksums(Fact.CHECKSUMS);
        Map<String, String> installed = checksums(Fact.INSTALLED_CHECKSUMS);
        return changes().stream()
                .filter(it -> installed.containsKey(it) && present.containsKey(it))
                .filter(it -> !installed.get(it).equals(present.get(it)))
                .toList();
    }

    boolean keepsConfig() {
        return changes().stream().noneMatch(it -> it.endsWith("/" + BackupSection.CONFIG));
    }

    /** Whether this member's new files would not fit those that the repository host has now. */
    boolean changesProtocol() {
        return isMember()
                && has(Fact.CHECKSUMS)
                && (!keepsConfig()
                        || changes().stream().anyMatch(it -> it.endsWith("/tls-ca.crt")));
    }

    boolean needsInstall() {
        return !has(Fact.UNREACHABLE)
                && (!changes().isEmpty()
                        || has(Fact.SERVER_DUE)
                        || !get(Fact.CHECKSUMS).equals(get(Fact.INSTALLED_CHECKSUMS)));
    }

    /** Installing the files for another repository stops the backup timer. */
    boolean needsTimers() {
        boolean moves =
                accessesStorage()
                        && !get(Fact.REPOSITORY)
                                .equals(wanted.orElseThrow().section().repository().location());
        return !has(Fact.UNREACHABLE)
                && (moves
                        || files().keySet().stream()
                                .anyMatch(
                                        it ->
                                                it.endsWith(".timer")
                                                        && !get(Fact.TIMERS).contains(it)));
    }

    private Map<String, String> checksums(Fact fact) {
        return get(fact)
                .lines()
                .map(line -> line.split(" {2}", 2))
                .collect(Collectors.toMap(line -> line[1], line -> line[0]));
    }

    static String sha256(String text) {
        try {
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java runtime has no SHA-256", e);
        }
    }

    /** Shows no secret. */
    @Override
    public String toString() {
        return name;
    }
}
