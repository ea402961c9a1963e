package io.matriarch.cli.apply;

import io.matriarch.cli.apply.BackupSteps.Check;
import io.matriarch.cli.generate.BackupKey;
import io.matriarch.cli.generate.BackupSection;
import io.matriarch.cli.generate.ClusterDirectory;
import io.matriarch.cli.generate.ClusterSpec;
import io.matriarch.cli.generate.ConfigFile;
import io.matriarch.engine.host.Fact;
import io.matriarch.engine.model.RestoreTestResult;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Plans the section {@code backup}, or its removal. Pure. */
record BackupPlanner(BackupSetup setup) implements SectionPlanner {
    @Override
    public boolean awaitsRestore() {
        return setup.awaitsRestore();
    }

    @Override
    public Optional<ClusterSpec> completed() {
        return setup.needsKey() ? Optional.of(BackupKey.generate(setup.cluster)) : Optional.empty();
    }

    @Override
    public void check(ApplyPlan plan) {
        new RepositoryChecks(setup, plan).check();
    }

    @Override
    public void beforeMembers(ApplyPlan plan) {
        if (setup.lacksStanza() && setup.usesKeyFile()) {
            plan.warn(
                    "the new repository is encrypted with the key in %s; keep a copy of that file, because no backup can be restored without it",
                    BackupKey.FILE);
        }
        checkSharedDirectory(plan);
        expireBackups(plan);
        add(
                plan,
                BackupSteps.Install::new,
                host -> setup.wanted.contains(host) && !host.isMember() && host.needsInstall());
        // A repository host in use may just have got a new CA or port, which the members need at
        // once.
        checkAccess(!setup.isInUse(), plan);
        // Only the members' files tell a repeated run which host had the repository.
        add(plan, BackupSteps.Remove::new, host -> host.isFormer() && setup.section.isPresent());
        add(plan, BackupSteps.Install::new, host -> host.isMember() && host.needsInstall());
        checkAccess(setup.isInUse(), plan);
        createStanza(setup.memberWithData(), plan);
    }

    private void checkSharedDirectory(ApplyPlan plan) {
        List<BackupHost> readers =
                setup.wanted.stream().filter(it -> it.listing().error().isEmpty()).toList();
        if (setup.isChanging() && setup.repository().isSharedDirectory() && readers.size() > 1) {
            plan.add(new BackupSteps.CheckSharing(setup.repository(), readers));
        }
    }

    private void expireBackups(ApplyPlan plan) {
        if (setup.expiresNow()) {
            plan.add(new BackupSteps.Expire(setup.reader().orElseThrow(), setup.expiring()));
        }
    }

    private void checkAccess(boolean now, ApplyPlan plan) {
        if (now && setup.isChanging() && setup.repository().host().isPresent()) {
            add(plan, BackupSteps.CheckAccess::new, BackupHost::isMember);
        }
    }

    private void createStanza(Optional<BackupHost> member, ApplyPlan plan) {
        if (setup.lacksStanza() && member.isPresent()) {
            plan.add(new BackupSteps.CreateStanza(setup.repository(), member.get()));
        }
    }

    /** A host that joins again, or that has the repository, has its new files already. */
    @Override
    public void beforeRetiring(HostFacts host, ApplyPlan plan) {
        if (BackupChecks.archives(setup.facts, host.config())
                && setup.hosts.stream().noneMatch(it -> it.address().equals(host.address()))
                && setup.facts.nodes().stream()
                        .noneMatch(it -> it.host().identity().equals(host.identity()))) {
            String address = host.address();
            plan.add(
                    new BackupSteps.Remove(
                            List.of(new BackupHost(address, address, Optional.empty(), Map.of()))));
        }
    }

    @Override
    public void afterMembers(ApplyPlan plan) {
        if (setup.section.isEmpty()) {
            add(
                    plan,
                    BackupSteps.Remove::new,
                    host -> host.isFormer() && setup.node(host).isEmpty());
            add(
                    plan,
                    BackupSteps.Remove::new,
                    host -> host.isFormer() && setup.node(host).isPresent());
        } else {
            createStanza(
                    setup.wanted.stream()
                            .filter(it -> it.isMember() && setup.memberWithData().isEmpty())
                            .findFirst(),
                    plan);
            boolean ready = canBackUp(plan);
            boolean backup = ready && needsBackup();
            // The check also logs in to PostgreSQL, as a backup does.
            boolean changed = setup.isChanging() || setup.facts.changesAccessRules();
            checkArchiving(ready && (backup || changed || setup.dueCheck().isPresent()), plan);
            takeBackup(backup, plan);
            add(plan, BackupSteps.StartTimers::new, BackupHost::needsTimers);
            testRestore(ready, backup, plan);
            awaitRestore(plan);
        }
        warnOfAbortedBackup(plan);
    }

    private boolean canBackUp(ApplyPlan plan) {
        // With --skip, the restart that turns archiving on is postponed.
        if (setup.facts.isStandbyCluster()
                || !setup.facts.skipped().isEmpty() && !setup.isInUse()) {
            plan.warn(
                    "no backup is taken now, because %s",
                    setup.facts.isStandbyCluster()
                            ? "this is a standby cluster"
                            : "a member is skipped");
            return false;
        }
        return setup.listing.isPresent() && !setup.awaitsRestore() && !setup.isOfAnotherDatabase();
    }

    private boolean needsBackup() {
        return setup.listing.orElseThrow().needsRepair()
                || !setup.isInUse()
                || setup.isFirstRun()
                || hasFailed(Check.BACKUP);
    }

    private boolean hasFailed(Check check) {
        return setup.dueCheck().equals(Optional.of(check));
    }

    /**
     * In an outage of the repository, a failed check fails again, after all repairs of the cluster.
     */
    private void checkArchiving(boolean due, ApplyPlan plan) {
        boolean stillFailing =
                setup.listing.isEmpty()
                        && setup.dueCheck().filter(it -> it != Check.INSTALLED).isPresent();
        if (due || stillFailing) {
            addRecorded(Check.ARCHIVING, new BackupSteps.CheckArchiving(setup.repository()), plan);
        }
    }

    private void takeBackup(boolean due, ApplyPlan plan) {
        if (due) {
            Optional<RepositoryListing.Backup> outdated =
                    setup.listing
                            .orElseThrow()
                            .newest()
                            .filter(any -> !setup.isInUse() || setup.isFirstRun());
            addRecorded(
                    Check.BACKUP, new BackupSteps.TakeBackup(setup.repository(), outdated), plan);
        }
    }

    /**
     * A test that the timer has run does not fail this run, and is repeated only with a new backup.
     */
    private void testRestore(boolean ready, boolean newBackup, ApplyPlan plan) {
        if (!ready || setup.section.orElseThrow().testDays() == 0) {
            return;
        }
        RestoreTestResult tests = RestoreTestResult.in(setup.dynamic());
        if (newBackup || tests.lastSuccess().isEmpty() || hasFailed(Check.RESTORE)) {
            addRecorded(Check.RESTORE, new BackupSteps.TestRestore(), plan);
        } else if (tests.error().isPresent()) {
            plan.warn(
                    "the last restore test has failed; see \"matriarchctl explain\", and run \"matriarchctl restore --test\" after the repair");
        }
    }

    private void awaitRestore(ApplyPlan plan) {
        if (setup.awaitsRestore() && plan.has(Step.Start.class)) {
            plan.add(new BackupSteps.AwaitDaemons());
            plan.warn(
                    "no member has data, and %s has backups of %s, so the members wait for a restore; if another cluster still writes there, do not go on, and see \"A copy for staging\" in the manual",
                    setup.repository(), setup.cluster.name());
        }
    }

    private void warnOfAbortedBackup(ApplyPlan plan) {
        if (setup.isBackupRunning()
                && plan.has(
                        Step.RestartPostgres.class,
                        MembershipSteps.SwitchOver.class,
                        MembershipSteps.Retire.class,
                        BackupSteps.Remove.class)) {
            plan.warn(
                    "a backup is running, and this plan can abort it; wait until \"matriarchctl list-backups\" shows that it has ended, or let the timer start another one");
        }
    }

    /** An earlier check must not make the hosts forget a later one that has failed. */
    private void addRecorded(Check check, Step step, ApplyPlan plan) {
        List<BackupHost> reachable =
                setup.wanted.stream().filter(it -> !it.has(Fact.UNREACHABLE)).toList();
        boolean superseded = setup.dueCheck().filter(it -> it.compareTo(check) > 0).isPresent();
        plan.add(new BackupSteps.Recorded(check, superseded ? List.of() : reachable, step));
    }

    private void add(
            ApplyPlan plan,
            Function<List<BackupHost>, Step> step,
            Predicate<BackupHost> condition) {
        List<BackupHost> chosen = setup.hosts.stream().filter(condition).toList();
        if (!chosen.isEmpty()) {
            plan.add(step.apply(chosen));
        }
    }

    @Override
    public List<String> summary() {
        if (setup.awaitsRestore()) {
            return List.of(
                    "The cluster has no data yet. To restore it from %s, run:"
                            .formatted(setup.repository()),
                    "  matriarchctl -c %s restore %s --to-end --promote"
                            .formatted(ctlConfig(), setup.cluster.name()));
        }
        return Stream.concat(setup.section.map(this::schedule).stream(), keyReminder().stream())
                .toList();
    }

    private Optional<String> keyReminder() {
        return Optional.of(
                        "The backups are encrypted. Keep a copy of %s away from these servers: without that key, no backup can be restored."
                                .formatted(Path.of(ctlConfig()).resolveSibling(BackupKey.FILE)))
                .filter(any -> setup.usesKeyFile());
    }

    private String schedule(BackupSection section) {
        if (setup.facts.isStandbyCluster()) {
            return "No backups go to %s until this standby cluster is promoted."
                    .formatted(section.repository());
        }
        if (setup.listing.isEmpty() || setup.isOfAnotherDatabase()) {
            return "No backups or WAL go to %s now; see the warning above."
                    .formatted(section.repository());
        }
        return "Backups go to %s every day at %02d:00, and are kept for %d days."
                .formatted(section.repository(), section.hour(), section.keepDays());
    }

    private String ctlConfig() {
        String ca =
                ConfigFile.of(setup.facts.files().contents().get(ClusterDirectory.CTL_CONFIG))
                        .get("ctl.cacert");
        return Path.of(ca).resolveSibling(ClusterDirectory.CTL_CONFIG).toString();
    }
}
