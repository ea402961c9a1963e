package io.matriarch.cli.apply;

import io.matriarch.cli.client.Surroundings;
import io.matriarch.cli.generate.ClusterConfigs;
import io.matriarch.cli.generate.ClusterDirectory;
import io.matriarch.cli.generate.ClusterNode;
import io.matriarch.cli.generate.ClusterSpec;
import io.matriarch.cli.generate.Renewal;
import io.matriarch.cli.maintenance.StepFailure;
import io.matriarch.cli.terminal.Console;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.engine.codec.FileErrors;
import io.matriarch.engine.plugin.RaftAdministration;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Makes the hosts and the running cluster match {@code cluster.yml}.
 *
 * @param warnings about that file, which each plan repeats
 */
public record Apply(
        Surroundings surroundings,
        ClusterDirectory directory,
        ClusterSpec cluster,
        List<String> warnings,
        Options options,
        AppliedSource.Source source) {
    public Apply(
            Surroundings surroundings,
            ClusterDirectory directory,
            ClusterSpec cluster,
            List<String> warnings,
            Options options) {
        this(
                surroundings,
                directory,
                cluster,
                warnings,
                options,
                AppliedSource.Source.of(directory));
    }

    /**
     * @param force whether to skip the confirmation
     * @param overwriteDynamic whether {@code cluster.yml} wins over {@code edit-config}
     * @param allowOutdated whether the directory may have missed a run
     * @param skipped the names of the nodes that are not contacted
     * @param timeout of each remote command, and of each wait
     */
    public record Options(
            boolean dryRun,
            boolean force,
            boolean overwrite,
            boolean overwriteDynamic,
            boolean allowOutdated,
            Set<String> skipped,
            List<String> ssh,
            Duration timeout) {}

    private static final String CHANGED =
            "The cluster has changed since this plan was made, so no step was run.";

    private enum Result {
        DONE,
        FAILED,
        OUTDATED
    }

    public Verdict run(Renewal renewal) throws InterruptedException {
        checkSkipped();
        if (options.dryRun()) {
            return connectAndRun(renewal);
        }
        Path file = directory.path().resolve(".lock");
        try (FileChannel lock =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            if (lock.tryLock() == null) {
                throw new CtlError("Another matriarchctl apply is running on " + directory.path());
            }
            return connectAndRun(renewal);
        } catch (IOException e) {
            throw new CtlError("Could not lock %s: %s".formatted(file, FileErrors.reason(e)), e);
        }
    }

    private void checkSkipped() {
        List<String> names = cluster.nodes().stream().map(ClusterNode::name).toList();
        if (!names.containsAll(options.skipped())) {
            throw new CtlError(
                    "--skip needs the name of a member; cluster.yml has "
                            + String.join(", ", names));
        }
        if (cluster.members().stream()
                .map(ClusterNode::name)
                .allMatch(options.skipped()::contains)) {
            throw new CtlError("--skip cannot name all members");
        }
    }

    private Verdict connectAndRun(Renewal renewal) throws InterruptedException {
        try (SshConnections connections =
                SshConnections.of(cluster, options.ssh(), surroundings.nap())) {
            return planAndRun(new Ssh(connections, cluster, options.timeout()), renewal, true);
        }
    }

    private ApplyPlan plan(Facts facts) {
        ApplyPlan plan = Planner.plan(facts, options.overwrite());
        new AppliedSource(facts, directory, source).check(plan, options.allowOutdated());
        plan.warnOfFile(warnings);
        return plan;
    }

    private Verdict planAndRun(Ssh ssh, Renewal renewal, boolean first)
            throws InterruptedException {
        Console console = surroundings.console();
        Survey survey =
                new Survey(
                        surroundings, ssh, directory, directory.render(cluster, renewal), options);
        Facts facts = survey.take();
        Optional<ClusterSpec> completed =
                facts.sections().stream().flatMap(it -> it.completed().stream()).findFirst();
        if (completed.isPresent()) {
            return new Apply(surroundings, directory, completed.get(), warnings, options, source)
                    .planAndRun(ssh, renewal, first);
        }
        ApplyPlan plan = plan(facts);
        plan.lines(cluster.name()).forEach(console::line);
        if (!plan.obstacles.isEmpty() || plan.partial && !first) {
            return Verdict.REFUSED;
        }
        if (options.dryRun()) {
            console.line(
                    "This was a dry run: nothing was changed."
                            + (plan.partial
                                    ? " The other changes of cluster.yml are unknown and unchecked."
                                    : ""));
            return plan.partial ? Verdict.UNKNOWN : Verdict.DONE;
        }
        if (!plan.steps.isEmpty() && !options.force()) {
            if (!console.confirm("Are you sure you want to run these steps?")) {
                throw new CtlError("Aborted; nothing was changed");
            }
            List<String> confirmed = plan.titles();
            facts = survey.take();
            plan = plan(facts);
            if (!plan.obstacles.isEmpty() || !plan.titles().equals(confirmed)) {
                console.line(CHANGED);
                return planAndRun(ssh, renewal, first);
            }
        }
        new AppliedSource(facts, directory, source).acknowledge();
        Result result = Result.DONE;
        if (plan.steps.isEmpty()) {
            saveLocally(facts, facts.merge());
        } else {
            result = execute(plan, ssh, facts);
        }
        if (result == Result.FAILED) {
            return Verdict.REFUSED;
        }
        if (result == Result.OUTDATED) {
            console.line(CHANGED);
            return planAndRun(ssh, renewal, first);
        }
        if (plan.partial) {
            return planAndRun(ssh, Renewal.NONE, false);
        }
        printResults(ssh, facts, plan, renewal);
        return Verdict.DONE;
    }

    private void printResults(Ssh ssh, Facts facts, ApplyPlan plan, Renewal renewal)
            throws InterruptedException {
        Console console = surroundings.console();
        facts.sections().forEach(section -> section.summary().forEach(console::line));
        if (!plan.awaitsRestore && !facts.isStandbyCluster()) {
            new ClientLogins(console, facts.files(), directory, new VirtualIpProbe(ssh, facts))
                    .print();
        }
        if (facts.files().caStep() == Renewal.ADD_CA) {
            console.line(
                    "The members trust the old and the new CA. Give all clients this bundle, which is in %s, and then run apply with --switch-ca:"
                            .formatted(directory.path().resolve(ClusterConfigs.CA_CERTIFICATE)));
            console.line(
                    facts.files()
                            .of(cluster.nodes().get(0), ClusterConfigs.CA_CERTIFICATE)
                            .strip());
        } else if (renewal == Renewal.SWITCH_CA && facts.files().caStep() == Renewal.NONE) {
            console.line("No replacement of the CA is unfinished. To begin one, use --add-ca.");
        }
    }

    private void saveLocally(Facts facts, Optional<DynamicMerge> merge) {
        merge.ifPresent(it -> facts.history().write(directory, it));
    }

    private Result execute(ApplyPlan plan, Ssh ssh, Facts facts) throws InterruptedException {
        Console console = surroundings.console();
        // The client loads its TLS files at the first request, after they were written.
        String config = directory.ctlConfig(cluster);
        try (ClusterClient client = new ClusterClient(config, cluster.usesRaft(), console)) {
            HostLocks locks = new HostLocks(ssh);
            List<HostFacts> hosts = facts.nodes().stream().map(Node::host).toList();
            if (plan.affectsCluster() && !locks.acquire(hosts, directory.path())) {
                return Result.OUTDATED;
            }
            StepRunner runner = new StepRunner(surroundings, ssh, directory, facts, client);
            // Before a step replaces the installed files, from which the base may have come.
            facts.history().writeBase(directory, facts.history().base());
            for (int i = 0; i < plan.steps.size(); i++) {
                console.line(
                        "[%d/%d] %s"
                                .formatted(i + 1, plan.steps.size(), plan.steps.get(i).title()));
                locks.check();
                plan.steps.get(i).run(runner);
            }
            if (!plan.partial && !plan.awaitsRestore) {
                Optional<DynamicMerge> merge = facts.mergeWith(runner.view());
                saveLocally(facts, merge);
                if (plan.changesHosts()) {
                    // A host that has left and joined again has lost its record.
                    new AppliedSource(facts, directory, source)
                            .writeToHosts(
                                    runner,
                                    merge.map(DynamicMerge::nextBase)
                                            .orElse(facts.history().base()));
                }
            }
        } catch (StepFailure | RaftAdministration.NotDone e) {
            console.line("Failed: " + e.getMessage());
            console.line(
                    "See \"matriarchctl explain\", fix the cause, and repeat this command to continue."
                            + (plan.has(Step.Resume.class)
                                    ? " Until then, maintenance mode can be on."
                                    : ""));
            return Result.FAILED;
        }
        console.line("Success: all steps are done");
        return Result.DONE;
    }
}
