package io.matriarch.cli.apply;

import io.matriarch.cli.apply.BackupHost.Fact;
import io.matriarch.cli.generate.BackupSection;
import io.matriarch.cli.generate.ClusterDirectory;
import io.matriarch.cli.generate.ClusterSpec;
import io.matriarch.cli.generate.ConfigFile;
import io.matriarch.cli.generate.Repository;
import io.matriarch.engine.config.dynamic.ConfigText;
import io.matriarch.engine.model.ClusterView;
import io.matriarch.engine.model.RestoreTestResult;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** Plans the section {@code backup}, or its removal. Pure. */
final class BackupPlanner implements SectionPlanner {
    private final Facts facts;
    private final ClusterSpec cluster;
    private final Optional<BackupSection> section;
    private final List<BackupHost> hosts;
    private final List<BackupHost> wanted;
    private final Instant now;

    /** Empty if no host can read the repository. */
    private final Optional<RepositoryListing> listing;

    BackupPlanner(Facts facts, List<BackupHost> hosts, Instant now) {
        this.facts = facts;
        this.cluster = facts.files().cluster();
        this.section = cluster.section(BackupSection.class);
        this.wanted = hosts.stream().filter(host -> host.wanted().isPresent()).toList();
        this.hosts = hosts.stream().filter(host -> !isFormerName(host)).toList();
        this.now = now;
        this.listing =
                wanted.stream()
                        .filter(BackupHost::accessesStorage)
                        .map(BackupHost::listing)
                        .filter(it -> it.error().isEmpty())
                        .findFirst();
    }

    /** Whether this is an earlier name or address of a host that keeps its files. */
    private boolean isFormerName(BackupHost host) {
        return host.wanted().isEmpty()
                && host.has(Fact.DIRECTORY_ID)
                && wanted.stream()
                        .anyMatch(
                                it ->
                                        it.get(Fact.DIRECTORY_ID)
                                                .equals(host.get(Fact.DIRECTORY_ID)));
    }

    private Repository repository() {
        return section.orElseThrow().repository();
    }

    private Optional<Node> node(BackupHost host) {
        return facts.nodes().stream()
                .filter(node -> node.spec().host().equals(host.address()))
                .findFirst();
    }

    /** Whether the cluster archives to this repository already. */
    private boolean isInUse() {
        return facts.systemId().isPresent()
                && wanted.stream()
                        .filter(host -> host.get(Fact.REPOSITORY).equals(repository().location()))
                        .flatMap(host -> node(host).stream())
                        .anyMatch(node -> BackupChecks.archives(facts, node.host().config()));
    }

    /**
     * The backup timer starts after the first backup in a repository, so it tells a repeated run
     * that this backup was taken.
     */
    private boolean isFirstRun() {
        return wanted.stream()
                .filter(BackupHost::accessesStorage)
                .allMatch(BackupHost::needsTimers);
    }

    private Map<String, Object> dynamic() {
        return facts.cluster().view().flatMap(ClusterView::config).orElse(Map.of());
    }

    private boolean isOfAnotherDatabase() {
        Optional<String> stored = listing.flatMap(RepositoryListing::systemId);
        return stored.isPresent() && !stored.equals(facts.systemId());
    }

    @Override
    public boolean awaitsRestore() {
        return listing.filter(it -> !it.backups().isEmpty()).isPresent()
                && (facts.systemId().isEmpty() || !isOfAnotherDatabase())
                && facts.skipped().isEmpty()
                && facts.hosts().noneMatch(host -> host.has(HostFacts.Fact.SYSTEM_ID))
                && facts.cluster().outage().isPresent();
    }

    @Override
    public void check(ApplyPlan plan) {
        for (BackupHost host : hosts) {
            for (String file : host.edits()) {
                plan.edits.add(
                        "%s on %s was edited; move the edit to the section \"backup\" or a systemd drop-in, and use --overwrite"
                                .formatted(file, host));
            }
            if (host.has(Fact.CHECKSUMS) && host.wanted().isPresent()) {
                for (String file : host.changes()) {
                    String verb = host.files().containsKey(file) ? "new " : "remove ";
                    plan.changes
                            .computeIfAbsent(
                                    verb + Path.of(file).getFileName(), any -> new ArrayList<>())
                            .add(host.name());
                }
            }
            String former = host.get(Fact.REPOSITORY);
            if (!former.isEmpty()
                    && !section.map(it -> it.repository().location()).equals(Optional.of(former))) {
                plan.warn(
                        "the repository %s is kept, but gets no more backups or WAL; to restore from it, you need its former section \"backup\" with any keys",
                        former);
            }
            if (host.has(Fact.UNREACHABLE) && host.wanted().isEmpty()) {
                plan.warn(
                        "%s is unreachable; if it comes back, disable any units matriarch-%s-* there",
                        host, cluster.name());
            }
        }
        if (section.isPresent()) {
            BackupChecks checks = new BackupChecks(facts, section.get(), plan);
            checks.checkHosts(wanted);
            wanted.stream()
                    .filter(BackupHost::isMember)
                    .forEach(host -> checks.checkSettings(node(host).orElseThrow(), host));
            checkRepository(plan);
        } else if (hosts.stream().anyMatch(BackupPlanner::isFormer)
                && ConfigText.flat(dynamic()).containsKey(Node.PARAMETERS + "archive_command")) {
            plan.warn(
                    "the archive_command of the dynamic configuration is in effect again; check that it works, or remove it and archive_mode");
        }
    }

    /** An outage of a repository that is in use must not prevent a repair of the cluster. */
    private void checkRepository(ApplyPlan plan) {
        List<BackupHost> failing =
                wanted.stream()
                        .filter(host -> host.accessesStorage() || host.has(Fact.UNREACHABLE))
                        .filter(host -> !host.has(Fact.ERROR) && host.listing().error().isPresent())
                        .toList();
        boolean outage =
                isInUse()
                        && failing.stream()
                                .anyMatch(
                                        host ->
                                                host.has(Fact.UNREACHABLE)
                                                        ? wanted.stream()
                                                                .noneMatch(
                                                                        BackupHost::changesProtocol)
                                                        : host.keepsConfig());
        for (BackupHost host : failing) {
            String text =
                    "%s could not use the repository %s: %s"
                            .formatted(host, repository(), host.listing().error().orElseThrow());
            (outage ? plan.warnings : plan.obstacles)
                    .add(outage ? text + "; run apply again when it is back" : text);
        }
        if (isOfAnotherDatabase() && !awaitsRestore()) {
            String text =
                    "the stanza %s in %s belongs to another database, with the system ID %s"
                            .formatted(
                                    cluster.name(),
                                    repository(),
                                    listing.orElseThrow().systemId().orElseThrow());
            if (isInUse()) {
                plan.warn(
                        "%s; after a major upgrade or its rollback, run this as postgres on the primary: %s --stanza=%s stanza-upgrade",
                        text, BackupSection.command(cluster), cluster.name());
            } else {
                plan.refuse("%s; choose another repository", text);
            }
        }
        if (lacksStanza() && isInUse() && !isFirstRun()) {
            plan.edits.add(
                    "%s has no stanza %s, although the cluster archives to it; check that its storage is mounted, or use --overwrite to begin again without backups"
                            .formatted(repository(), cluster.name()));
        }
        List<String> expiring =
                listing.map(it -> it.expiring(now, section.orElseThrow().keepDays()))
                        .orElse(List.of());
        if (!expiring.isEmpty()
                && wanted.stream().anyMatch(it -> it.accessesStorage() && !it.keepsConfig())) {
            plan.warn(
                    "with keep_days: %d, the next backup deletes these backups and their WAL: %s",
                    section.orElseThrow().keepDays(), String.join(", ", expiring));
        }
    }

    @Override
    public void beforeMembers(ApplyPlan plan) {
        boolean changing = isChanging();
        List<BackupHost> readers =
                wanted.stream().filter(it -> it.listing().error().isEmpty()).toList();
        if (changing && repository().isSharedDirectory() && readers.size() > 1) {
            plan.add(new BackupSteps.CheckSharing(repository(), readers));
        }
        add(
                plan,
                BackupSteps.Install::new,
                host -> wanted.contains(host) && !host.isMember() && host.needsInstall());
        // A repository host in use may just have got a new CA or port, which the members need at
        // once.
        boolean checksAccess = changing && repository().host().isPresent();
        add(
                plan,
                BackupSteps.CheckAccess::new,
                host -> checksAccess && !isInUse() && host.isMember());
        // Only the members' files tell a repeated run which host had the repository.
        add(plan, BackupSteps.Remove::new, host -> isFormer(host) && section.isPresent());
        add(plan, BackupSteps.Install::new, host -> host.isMember() && host.needsInstall());
        add(
                plan,
                BackupSteps.CheckAccess::new,
                host -> checksAccess && isInUse() && host.isMember());
        if (lacksStanza()) {
            memberWithData()
                    .ifPresent(host -> plan.add(new BackupSteps.CreateStanza(repository(), host)));
        }
    }

    /** Whether a host gets new files or begins to archive, and the repository can be read. */
    private boolean isChanging() {
        return listing.isPresent()
                && wanted.stream()
                        .anyMatch(
                                host ->
                                        host.needsInstall()
                                                || host.isMember()
                                                        && !BackupChecks.archives(
                                                                facts,
                                                                node(host)
                                                                        .orElseThrow()
                                                                        .host()
                                                                        .config()));
    }

    private boolean lacksStanza() {
        return listing.filter(it -> it.systemId().isEmpty()).isPresent();
    }

    private Optional<BackupHost> memberWithData() {
        return wanted.stream()
                .filter(
                        host ->
                                host.isMember()
                                        && facts.systemId()
                                                .equals(
                                                        Optional.of(
                                                                node(host)
                                                                        .orElseThrow()
                                                                        .host()
                                                                        .get(
                                                                                HostFacts.Fact
                                                                                        .SYSTEM_ID))))
                .findFirst();
    }

    private static boolean isFormer(BackupHost host) {
        return host.wanted().isEmpty() && host.needsInstall();
    }

    /** A host that joins again, or that has the repository, has its new files already. */
    @Override
    public void beforeRetiring(HostFacts host, ApplyPlan plan) {
        if (BackupChecks.archives(facts, host.config())
                && hosts.stream().noneMatch(it -> it.address().equals(host.address()))
                && facts.nodes().stream()
                        .noneMatch(it -> it.host().identity().equals(host.identity()))) {
            String address = host.address();
            plan.add(
                    new BackupSteps.Remove(
                            List.of(new BackupHost(address, address, Optional.empty(), Map.of()))));
        }
    }

    @Override
    public void afterMembers(ApplyPlan plan) {
        if (section.isEmpty()) {
            add(plan, BackupSteps.Remove::new, host -> isFormer(host) && node(host).isEmpty());
            add(plan, BackupSteps.Remove::new, host -> isFormer(host) && node(host).isPresent());
            return;
        }
        boolean ready = listing.isPresent() && !awaitsRestore() && !isOfAnotherDatabase();
        // With --skip, the restart that turns archiving on is postponed.
        if (facts.isStandbyCluster() || !facts.skipped().isEmpty() && !isInUse()) {
            plan.warn(
                    "no backup is taken now, because %s",
                    facts.isStandbyCluster() ? "this is a standby cluster" : "a member is skipped");
            ready = false;
        }
        if (lacksStanza() && memberWithData().isEmpty()) {
            wanted.stream()
                    .filter(BackupHost::isMember)
                    .findFirst()
                    .ifPresent(host -> plan.add(new BackupSteps.CreateStanza(repository(), host)));
        }
        boolean first = ready && (listing.get().needsRepair() || !isInUse() || isFirstRun());
        if (first || ready && isChanging()) {
            plan.add(new BackupSteps.CheckArchiving(repository()));
        }
        if (first) {
            plan.add(
                    new BackupSteps.TakeBackup(
                            repository(),
                            listing.get().newest().filter(any -> !isInUse() || isFirstRun())));
        }
        add(plan, BackupSteps.StartTimers::new, BackupHost::needsTimers);
        if (ready && section.get().testDays() > 0) {
            planTest(first, plan);
        }
        if (awaitsRestore() && plan.has(Step.Start.class)) {
            plan.add(new BackupSteps.AwaitDaemons());
            plan.warn(
                    "no member has data, and %s has backups of %s, so the members wait for a restore; if that cluster still runs, choose another repository or cluster name",
                    repository(), cluster.name());
        }
    }

    /**
     * A failed test is repeated only with a new backup, because it would fail each later run too.
     */
    private void planTest(boolean newBackup, ApplyPlan plan) {
        RestoreTestResult tests = RestoreTestResult.in(dynamic());
        if (newBackup || tests.lastSuccess().isEmpty()) {
            plan.add(new BackupSteps.TestRestore());
        } else if (tests.error().isPresent()) {
            plan.warn(
                    "the last restore test has failed; see \"matriarchctl explain\", and run \"matriarchctl restore --test\" after the repair");
        }
    }

    private void add(
            ApplyPlan plan,
            Function<List<BackupHost>, Step> step,
            Predicate<BackupHost> condition) {
        List<BackupHost> chosen = hosts.stream().filter(condition).toList();
        if (!chosen.isEmpty()) {
            plan.add(step.apply(chosen));
        }
    }

    @Override
    public List<String> summary() {
        if (awaitsRestore()) {
            return List.of(
                    "The cluster has no data yet. To restore it from %s, run:"
                            .formatted(repository()),
                    "  matriarchctl -c %s restore %s --to-end --promote"
                            .formatted(ctlConfig(), cluster.name()));
        }
        return section.stream()
                .map(
                        it ->
                                "Backups go to %s every day at %02d:00, and are kept for %d days."
                                        .formatted(it.repository(), it.hour(), it.keepDays()))
                .toList();
    }

    private String ctlConfig() {
        String ca =
                ConfigFile.of(facts.files().contents().get(ClusterDirectory.CTL_CONFIG))
                        .get("ctl.cacert");
        return Path.of(ca).resolveSibling(ClusterDirectory.CTL_CONFIG).toString();
    }
}
