package io.matriarch.cli.apply;

import io.matriarch.cli.generate.ClusterDirectory;
import io.matriarch.cli.generate.ConfigFile;
import io.matriarch.engine.model.RestoreTestResult;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** Plans the section {@code backup}, or its removal. Pure. */
record BackupPlanner(BackupSetup setup) implements SectionPlanner {
    @Override
    public boolean awaitsRestore() {
        return setup.awaitsRestore();
    }

    @Override
    public void check(ApplyPlan plan) {
        new RepositoryChecks(setup, plan).check();
    }

    @Override
    public void beforeMembers(ApplyPlan plan) {
        boolean changing = setup.isChanging();
        List<BackupHost> readers =
                setup.wanted.stream().filter(it -> it.listing().error().isEmpty()).toList();
        if (changing && setup.repository().isSharedDirectory() && readers.size() > 1) {
            plan.add(new BackupSteps.CheckSharing(setup.repository(), readers));
        }
        add(
                plan,
                BackupSteps.Install::new,
                host -> setup.wanted.contains(host) && !host.isMember() && host.needsInstall());
        // A repository host in use may just have got a new CA or port, which the members need at
        // once.
        boolean checksAccess = changing && setup.repository().host().isPresent();
        add(
                plan,
                BackupSteps.CheckAccess::new,
                host -> checksAccess && !setup.isInUse() && host.isMember());
        // Only the members' files tell a repeated run which host had the repository.
        add(plan, BackupSteps.Remove::new, host -> host.isFormer() && setup.section.isPresent());
        add(plan, BackupSteps.Install::new, host -> host.isMember() && host.needsInstall());
        add(
                plan,
                BackupSteps.CheckAccess::new,
                host -> checksAccess && setup.isInUse() && host.isMember());
        if (setup.lacksStanza()) {
            setup.memberWithData()
                    .ifPresent(
                            host ->
                                    plan.add(
                                            new BackupSteps.CreateStanza(
                                                    setup.repository(), host)));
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
            return;
        }
        boolean ready =
                setup.listing.isPresent() && !setup.awaitsRestore() && !setup.isOfAnotherDatabase();
        // With --skip, the restart that turns archiving on is postponed.
        if (setup.facts.isStandbyCluster()
                || !setup.facts.skipped().isEmpty() && !setup.isInUse()) {
            plan.warn(
                    "no backup is taken now, because %s",
                    setup.facts.isStandbyCluster()
                            ? "this is a standby cluster"
                            : "a member is skipped");
            ready = false;
        }
        if (setup.lacksStanza() && setup.memberWithData().isEmpty()) {
            setup.wanted.stream()
                    .filter(BackupHost::isMember)
                    .findFirst()
                    .ifPresent(
                            host ->
                                    plan.add(
                                            new BackupSteps.CreateStanza(
                                                    setup.repository(), host)));
        }
        boolean first =
                ready
                        && (setup.listing.get().needsRepair()
                                || !setup.isInUse()
                                || setup.isFirstRun());
        if (first || ready && setup.isChanging()) {
            plan.add(new BackupSteps.CheckArchiving(setup.repository()));
        }
        if (first) {
            plan.add(
                    new BackupSteps.TakeBackup(
                            setup.repository(),
                            setup.listing
                                    .get()
                                    .newest()
                                    .filter(any -> !setup.isInUse() || setup.isFirstRun())));
        }
        add(plan, BackupSteps.StartTimers::new, BackupHost::needsTimers);
        if (ready && setup.section.get().testDays() > 0) {
            planTest(first, plan);
        }
        if (setup.awaitsRestore() && plan.has(Step.Start.class)) {
            plan.add(new BackupSteps.AwaitDaemons());
            plan.warn(
                    "no member has data, and %s has backups of %s, so the members wait for a restore; if that cluster still runs, choose another repository or cluster name",
                    setup.repository(), setup.cluster.name());
        }
    }

    /**
     * A failed test is repeated only with a new backup, because it would fail each later run too.
     */
    private void planTest(boolean newBackup, ApplyPlan plan) {
        RestoreTestResult tests = RestoreTestResult.in(setup.dynamic());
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
        return setup.section.stream()
                .map(
                        it ->
                                "Backups go to %s every day at %02d:00, and are kept for %d days."
                                        .formatted(it.repository(), it.hour(), it.keepDays()))
                .toList();
    }

    private String ctlConfig() {
        String ca =
                ConfigFile.of(setup.facts.files().contents().get(ClusterDirectory.CTL_CONFIG))
                        .get("ctl.cacert");
        return Path.of(ca).resolveSibling(ClusterDirectory.CTL_CONFIG).toString();
    }
}
