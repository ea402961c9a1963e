package io.matriarch.cli.apply;

import io.matriarch.cli.generate.BackupKey;
import io.matriarch.cli.generate.BackupSection;
import io.matriarch.cli.generate.ClusterSpec;
import io.matriarch.cli.generate.Repository;
import io.matriarch.engine.host.Fact;
import io.matriarch.engine.model.ClusterView;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What {@link BackupSurvey} has found on the hosts and in the repository, and what it means. */
final class BackupSetup {
    final Facts facts;
    final ClusterSpec cluster;
    final Optional<BackupSection> section;
    final List<BackupHost> hosts;
    final List<BackupHost> wanted;
    final Instant now;

    /** Empty if no host can read the repository. */
    final Optional<RepositoryListing> listing;

    BackupSetup(Facts facts, List<BackupHost> hosts, Instant now) {
        this.facts = facts;
        this.cluster = facts.files().cluster();
        this.section = cluster.section(BackupSection.class);
        this.wanted = hosts.stream().filter(host -> host.wanted().isPresent()).toList();
        this.hosts = hosts.stream().filter(host -> !isFormerName(host)).toList();
        this.now = now;
        this.listing = reader().map(BackupHost::listing);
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

    Repository repository() {
        return section.orElseThrow().repository();
    }

    Optional<Node> node(BackupHost host) {
        return facts.nodes().stream()
                .filter(node -> node.spec().host().equals(host.address()))
                .findFirst();
    }

    /** Whether the cluster archives to this repository already. */
    boolean isInUse() {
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
    boolean isFirstRun() {
        return wanted.stream()
                .filter(BackupHost::accessesStorage)
                .allMatch(BackupHost::needsTimers);
    }

    Map<String, Object> dynamic() {
        return facts.cluster().view().flatMap(ClusterView::config).orElse(Map.of());
    }

    boolean isOfAnotherDatabase() {
        Optional<String> stored = listing.flatMap(RepositoryListing::systemId);
        return stored.isPresent() && !stored.equals(facts.systemId());
    }

    boolean awaitsRestore() {
        return listing.filter(it -> !it.backups().isEmpty()).isPresent()
                && (facts.systemId().isEmpty() || !isOfAnotherDatabase())
                && facts.skipped().isEmpty()
                && facts.hosts().noneMatch(host -> host.has(Fact.SYSTEM_ID))
                && facts.cluster().outage().isPresent();
    }

    /** Whether a host gets new files or begins to archive, and the repository can be read. */
    boolean isChanging() {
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

    /**
     * The furthest check that a run has begun or made necessary, has not passed, and is still
     * wanted.
     */
    Optional<BackupSteps.Check> dueCheck() {
        return wanted.stream()
                .flatMap(host -> BackupSteps.Check.parse(host.get(Fact.CHECK_DUE)).stream())
                .map(
                        check ->
                                check == BackupSteps.Check.RESTORE
                                                && section.orElseThrow().testDays() == 0
                                        ? BackupSteps.Check.INSTALLED
                                        : check)
                .max(Comparator.naturalOrder());
    }

    boolean isBackupRunning() {
        return hosts.stream().anyMatch(host -> host.has(Fact.BACKUP_RUNNING));
    }

    /** A host that can read the repository, and so can also expire backups. */
    Optional<BackupHost> reader() {
        return wanted.stream()
                .filter(it -> it.accessesStorage() && it.listing().error().isEmpty())
                .findFirst();
    }

    boolean changesRetention() {
        return reader().filter(it -> it.changedOptions().containsKey("repo1-retention-full"))
                .isPresent();
    }

    /** The labels of the backups that {@code keep_days} does not keep. */
    List<String> expiring() {
        return listing.map(it -> it.expiring(now, section.orElseThrow().keepDays()))
                .orElse(List.of());
    }

    /** A full repository accepts no WAL, and so no backup that would expire the old ones. */
    boolean expiresNow() {
        return changesRetention()
                && isInUse()
                && reader().orElseThrow().files().exist()
                && !isBackupRunning()
                && !expiring().isEmpty();
    }

    boolean lacksStanza() {
        return listing.filter(it -> it.systemId().isEmpty()).isPresent();
    }

    /** Whether this run would begin a repository in S3 without encryption, unasked. */
    boolean needsKey() {
        return lacksStanza()
                && repository().isInS3()
                && repository().key().isEmpty()
                && !section.orElseThrow().decidesEncryption();
    }

    /** Whether the repository's key is that of {@link BackupKey#FILE}. */
    boolean usesKeyFile() {
        return facts.files().contents().containsKey(BackupKey.FILE);
    }

    Optional<BackupHost> memberWithData() {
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
                                                                        .get(Fact.SYSTEM_ID))))
                .findFirst();
    }
}
