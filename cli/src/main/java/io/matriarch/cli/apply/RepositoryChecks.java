package io.matriarch.cli.apply;

import io.matriarch.cli.generate.BackupKey;
import io.matriarch.cli.generate.BackupSection;
import io.matriarch.cli.generate.Repository;
import io.matriarch.engine.config.dynamic.ConfigText;
import io.matriarch.engine.host.Fact;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks the repository, and the backup files on the hosts, before anything is changed. Pure. */
record RepositoryChecks(BackupSetup setup, ApplyPlan plan) {
    void check() {
        for (BackupHost host : setup.hosts) {
            checkFiles(host);
            warnOfLeftovers(host);
        }
        if (setup.section.isPresent()) {
            BackupChecks checks = new BackupChecks(setup.facts, setup.section.get(), plan);
            checks.checkHosts(setup.wanted);
            setup.wanted.stream()
                    .filter(BackupHost::isMember)
                    .forEach(host -> checks.checkSettings(setup.node(host).orElseThrow(), host));
            checkAccess();
            checkKey();
            checkStanza();
            checkRebuild();
            warnOfExpiry(setup.section.get().keepDays());
        } else if (setup.hosts.stream().anyMatch(BackupHost::isFormer)
                && ConfigText.flat(setup.dynamic())
                        .containsKey(Node.PARAMETERS + "archive_command")) {
            plan.warn(
                    "the archive_command of the dynamic configuration is in effect again; check that it works, or remove it and archive_mode");
        }
    }

    private void checkFiles(BackupHost host) {
        for (String file : host.files().edits()) {
            plan.edits.add(
                    "%s on %s was edited; move the edit to the section \"backup\" or a systemd drop-in, and use --overwrite"
                            .formatted(file, host));
        }
        if (host.files().exist() && host.wanted().isPresent()) {
            for (String change : changes(host)) {
                plan.changes.computeIfAbsent(change, any -> new ArrayList<>()).add(host.name());
            }
        }
    }

    private static List<String> changes(BackupHost host) {
        List<String> changes = new ArrayList<>();
        for (String file : host.files().changes()) {
            String name = Path.of(file).getFileName().toString();
            String options =
                    name.equals(BackupSection.CONFIG) ? describe(host.changedOptions()) : "";
            changes.add(
                    (host.files().wanted().containsKey(file) ? "new " : "remove ")
                            + name
                            + options);
        }
        return changes;
    }

    /** Shows only numbers and switches, because another value can be a secret. */
    private static String describe(Map<String, String> options) {
        return options.entrySet().stream()
                .filter(it -> !it.getKey().matches("pg\\d.*"))
                .map(
                        it ->
                                it.getValue().matches("\\d{1,5}|[yn]")
                                                && !it.getKey()
                                                        .matches(".*(key|pass|secret|token).*")
                                        ? it.toString()
                                        : it.getKey())
                .reduce((first, next) -> first + ", " + next)
                .map(" (%s)"::formatted)
                .orElse("");
    }

    private void warnOfLeftovers(BackupHost host) {
        String former = host.get(Fact.REPOSITORY);
        if (!former.isEmpty()
                && !setup.section
                        .map(it -> it.repository().location())
                        .equals(Optional.of(former))) {
            plan.warn(
                    "the repository %s is kept, but gets no more backups or WAL; to restore from it, you need its former section \"backup\" with any keys",
                    former);
        }
        if (host.has(Fact.UNREACHABLE) && host.wanted().isEmpty()) {
            plan.warn(
                    "%s is unreachable; if it comes back, disable any units matriarch-%s-* there",
                    host, setup.cluster.name());
        }
    }

    /** An outage of a repository that is in use must not prevent a repair of the cluster. */
    private void checkAccess() {
        List<BackupHost> failing =
                setup.wanted.stream()
                        .filter(host -> host.accessesStorage() || host.has(Fact.UNREACHABLE))
                        .filter(host -> !host.has(Fact.ERROR) && host.listing().error().isPresent())
                        .toList();
        boolean outage = setup.isInUse() && failing.stream().anyMatch(this::keepsSettings);
        for (BackupHost host : failing) {
            String text =
                    "%s could not use the repository %s: %s"
                            .formatted(
                                    host, setup.repository(), host.listing().error().orElseThrow());
            if (outage) {
                plan.warn("%s; run apply again when it is back", text);
            } else {
                plan.refuse("%s", text);
            }
        }
    }

    /** The hosts can have the only copy of the key, which their new files would replace. */
    private void checkKey() {
        if (setup.section.orElseThrow().decidesEncryption()) {
            return;
        }
        for (BackupHost host : setup.wanted) {
            String installed = host.installedOption(Repository.KEY_OPTION);
            if (host.get(Fact.REPOSITORY).equals(setup.repository().location())
                    && !installed.isEmpty()
                    && !setup.lacksStanza()
                    && !setup.repository().key().equals(Optional.of(installed))) {
                plan.refuse(
                        "%s is encrypted, but this directory lacks its key; restore %s from your copy, or from the value of %s in %s on %s",
                        setup.repository(),
                        BackupKey.FILE,
                        Repository.KEY_OPTION,
                        BackupFiles.path(setup.cluster, BackupSection.CONFIG),
                        host);
                return;
            }
        }
    }

    /** For an unreachable repository host, the members' files show whether its settings change. */
    private boolean keepsSettings(BackupHost host) {
        return host.has(Fact.UNREACHABLE)
                ? setup.wanted.stream()
                        .filter(it -> it.files().exist())
                        .allMatch(BackupHost::keepsAccess)
                : host.keepsAccess();
    }

    private void checkStanza() {
        String stanza = setup.cluster.name();
        if (setup.isOfAnotherDatabase() && !setup.awaitsRestore()) {
            String text =
                    "the stanza %s in %s belongs to another database, with the system ID %s"
                            .formatted(
                                    stanza,
                                    setup.repository(),
                                    setup.listing.orElseThrow().systemId().orElseThrow());
            if (setup.isInUse()) {
                plan.warn(
                        "%s; after a major upgrade or its rollback, run this as postgres on the primary: %s --stanza=%s stanza-upgrade",
                        text, BackupSection.command(setup.cluster), stanza);
            } else {
                plan.refuse("%s; choose another repository", text);
            }
        }
        if (setup.lacksStanza() && setup.isInUse() && !setup.isFirstRun()) {
            plan.edits.add(
                    "%s has no stanza %s, although the cluster archives to it; check that its storage is mounted, or use --overwrite to begin again without backups"
                            .formatted(setup.repository(), stanza));
        }
    }

    /** The repository host would stop the backups of a cluster that still runs. */
    private void checkRebuild() {
        setup.wanted.stream()
                .filter(host -> host.has(Fact.FORMER_MEMBERS) && setup.awaitsRestore())
                .forEach(
                        host ->
                                plan.edits.add(
                                        "%s backs up %s, where PostgreSQL still runs; for a copy of that cluster, see \"A copy for staging\" in the manual, and to replace it, stop it or use --overwrite"
                                                .formatted(
                                                        host,
                                                        host.get(Fact.FORMER_MEMBERS)
                                                                .replace("\n", ", "))));
    }

    private void warnOfExpiry(int keepDays) {
        if (setup.listing.isEmpty() || !setup.changesRetention() || setup.expiresNow()) {
            return;
        }
        if (!setup.expiring().isEmpty()) {
            plan.warn(
                    "with keep_days: %d, the next backup deletes these backups and their WAL: %s",
                    keepDays, String.join(", ", setup.expiring()));
        } else if (setup.isInUse()) {
            plan.warn(
                    "with keep_days: %d, no backup expires yet; one expires when a later full backup is that old",
                    keepDays);
        }
    }
}
