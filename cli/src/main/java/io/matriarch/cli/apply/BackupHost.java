package io.matriarch.cli.apply;

import io.matriarch.engine.host.Fact;
import java.util.Map;
import java.util.Optional;

/**
 * A host that has or needs backup files, and what the agent has found there.
 *
 * @param name of the member, or else the address
 * @param wanted empty if the host must have no backup files
 */
record BackupHost(
        String name, String address, Optional<BackupFiles> wanted, Map<String, String> values) {
    String get(Fact fact) {
        return fact.in(values);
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
