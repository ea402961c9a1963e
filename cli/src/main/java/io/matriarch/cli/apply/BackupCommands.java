package io.matriarch.cli.apply;

import io.matriarch.cli.client.Surroundings;
import io.matriarch.cli.generate.BackupSection;
import io.matriarch.cli.generate.ClusterDirectory;
import io.matriarch.cli.generate.ClusterNode;
import io.matriarch.cli.generate.ClusterSpec;
import io.matriarch.cli.maintenance.Poller;
import io.matriarch.cli.maintenance.StepFailure;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.engine.host.BackupRequest;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.Sizes;
import java.time.Duration;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Takes and lists the backups of a generated cluster, over SSH.
 *
 * @param sshOptions each as {@code NAME=VALUE}
 */
public record BackupCommands(
        Surroundings surroundings,
        ClusterDirectory directory,
        ClusterSpec cluster,
        List<String> sshOptions) {
    private static final Duration LIST_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration CHECKPOINT_TIMEOUT = Duration.ofMinutes(5);
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ssxxx");

    /** A backup with damaged pages counts as failed. */
    public Verdict take(boolean full) throws InterruptedException {
        BackupSection section = section();
        try (SshConnections connections =
                        SshConnections.of(cluster, sshOptions, surroundings.nap());
                ClusterClient client =
                        new ClusterClient(
                                directory.ctlConfig(cluster),
                                cluster.usesRaft(),
                                surroundings.console())) {
            String host =
                    BackupSteps.backupHost(cluster, section.repository(), awaitPrimary(client));
            Ssh ssh = new Ssh(connections, cluster, BackupSteps.BACKUP_TIMEOUT);
            RepositoryListing before = list(ssh.withTimeout(LIST_TIMEOUT), host);
            if (before.running()) {
                throw new StepFailure(
                        "a backup is already running; \"matriarchctl list-backups\" shows when it has ended");
            }
            surroundings
                    .console()
                    .line(
                            "Taking a %s backup on %s. It goes on if this command is interrupted."
                                    .formatted(full ? "full" : "differential", host));
            RepositoryListing listing =
                    RepositoryListing.of(
                            ssh.call(
                                    host,
                                    new BackupRequest.TakeBackup(
                                            List.of(
                                                    before.backupOptions(
                                                            full ? "full" : "diff")))));
            surroundings.console().line(listing.describeNewest());
            return listing.newest().orElseThrow().damaged() ? Verdict.REFUSED : Verdict.DONE;
        } catch (StepFailure e) {
            surroundings.console().line("Failed: " + e.getMessage());
            return Verdict.REFUSED;
        }
    }

    private ClusterView awaitPrimary(ClusterClient client) throws InterruptedException {
        Poller poller = new Poller(surroundings.nap(), CHECKPOINT_TIMEOUT);
        ClusterView view = client.session.current().view();
        BackupSteps.TakeBackup.reasonToWait(view)
                .ifPresent(
                        reason -> surroundings.console().line("Waiting, because " + reason + "."));
        for (Optional<String> reason = BackupSteps.TakeBackup.reasonToWait(view);
                reason.isPresent();
                reason = BackupSteps.TakeBackup.reasonToWait(view)) {
            if (!poller.next()) {
                throw new StepFailure(reason.get());
            }
            view = client.session.current().view();
        }
        return view;
    }

    /** Needs no running cluster. */
    public Verdict list() {
        BackupSection section = section();
        List<String> hosts =
                section.repository()
                        .host()
                        .map(List::of)
                        .orElse(cluster.members().stream().map(ClusterNode::host).toList());
        List<String> errors = new ArrayList<>();
        try (SshConnections connections =
                SshConnections.of(cluster, sshOptions, surroundings.nap())) {
            Ssh ssh = new Ssh(connections, cluster, LIST_TIMEOUT);
            for (String host : hosts) {
                RepositoryListing listing = list(ssh, host);
                if (listing.error().isEmpty()) {
                    lines(listing, section).forEach(surroundings.console()::line);
                    return Verdict.DONE;
                }
                errors.add(listing.error().get());
            }
        }
        throw new CtlError(
                "Could not read the repository %s: %s"
                        .formatted(section.repository(), String.join("; ", errors)));
    }

    private RepositoryListing list(Ssh ssh, String host) {
        try {
            return RepositoryListing.of(ssh.call(host, new BackupRequest.ListBackups()));
        } catch (StepFailure e) {
            return RepositoryListing.unreadable(e.getMessage());
        }
    }

    private List<String> lines(RepositoryListing listing, BackupSection section) {
        List<String> expiring =
                listing.suspendsExpiry()
                        ? List.of()
                        : listing.expiring(surroundings.clock().instant(), section.keepDays());
        List<String> lines = new ArrayList<>();
        lines.add(
                (listing.backups().isEmpty()
                                ? "%s has no backup of %s."
                                : "Backups of %2$s in %1$s:")
                        .formatted(section.repository(), cluster.name()));
        for (RepositoryListing.Backup backup : listing.backups()) {
            lines.add(
                    "  %-33s  %-4s  finished %s  %8s  %s"
                            .formatted(
                                    backup.label(),
                                    backup.full() ? "full" : "diff",
                                    TIME.format(
                                            backup.end().atZone(surroundings.clock().getZone())),
                                    Sizes.text(backup.bytes()),
                                    remark(backup, expiring.contains(backup.label())))
                            .stripTrailing());
        }
        if (listing.suspendsExpiry()) {
            lines.add("No backup expires while the newest one is damaged.");
        }
        if (listing.running()) {
            lines.add("A backup is running.");
        }
        return lines;
    }

    private static String remark(RepositoryListing.Backup backup, boolean expiring) {
        if (!backup.usable()) {
            return backup.deleted()
                    ? "its files are gone"
                    : "from before a major upgrade, or lacks its full backup";
        }
        if (backup.damaged()) {
            return "has damaged pages";
        }
        return expiring ? "expires with the next backup" : "";
    }

    private BackupSection section() {
        return cluster.section(BackupSection.class)
                .orElseThrow(
                        () ->
                                new CtlError(
                                        "cluster.yml in %s has no section \"backup\"; add it, and run \"matriarchctl apply\""
                                                .formatted(directory.path())));
    }
}
