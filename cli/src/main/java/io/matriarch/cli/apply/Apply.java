package io.matriarch.cli.apply;

import io.matriarch.cli.client.Surroundings;
import io.matriarch.cli.generate.ClusterConfigs;
import io.matriarch.cli.generate.ClusterDirectory;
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

/** Makes the hosts and the running cluster match {@code cluster.yml}. */
public record Apply(
        Surroundings surroundings,
        ClusterDirectory directory,
        ClusterSpec cluster,
        Options options) {
    /**
     * @param force whether to skip the confirmation
     * @param timeout of each remote command, and of each wait
     */
    public record Options(
            boolean dryRun, boolean force, boolean overwrite, List<String> ssh, Duration timeout) {}

    public Verdict run(Renewal renewal) throws InterruptedException {
        if (options.dryRun()) {
            return planAndRun(renewal, true);
        }
        Path file = directory.path().resolve(".lock");
        try (FileChannel lock =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            if (lock.tryLock() == null) {
                throw new CtlError("Another matriarchctl apply is running on " + directory.path());
            }
            return planAndRun(renewal, true);
        } catch (IOException e) {
            throw new CtlError("Could not lock %s: %s".formatted(file, FileErrors.reason(e)), e);
        }
    }

    private Verdict planAndRun(Renewal renewal, boolean first) throws InterruptedException {
        Console console = surroundings.console();
        Ssh ssh = new Ssh(options.ssh(), cluster.configDir(), options.timeout());
        Facts facts = new Survey(surroundings, ssh, directory.render(cluster, renewal)).take();
        ApplyPlan plan = Planner.plan(facts, options.overwrite());
        plan.lines(cluster.name()).forEach(console::line);
        if (!plan.obstacles.isEmpty() || plan.partial && !first) {
            return Verdict.REFUSED;
        }
        if (options.dryRun()) {
            console.line("This was a dry run: nothing was changed.");
            return Verdict.DONE;
        }
        if (!plan.steps.isEmpty() && !execute(plan, ssh, facts)) {
            return Verdict.REFUSED;
        }
        if (plan.partial) {
            return planAndRun(Renewal.NONE, false);
        }
        facts.sections().forEach(section -> section.summary().forEach(console::line));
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
        return Verdict.DONE;
    }

    private boolean execute(ApplyPlan plan, Ssh ssh, Facts facts) throws InterruptedException {
        Console console = surroundings.console();
        if (!options.force() && !console.confirm("Are you sure you want to run these steps?")) {
            throw new CtlError("Aborted; nothing was changed");
        }
        // The client loads its TLS files at the first request, after they were written.
        String config = facts.files().contents().get(ClusterDirectory.CTL_CONFIG);
        try (ClusterClient client = new ClusterClient(config, cluster.usesRaft(), console)) {
            StepRunner runner = new StepRunner(surroundings, ssh, directory, facts, client);
            for (int i = 0; i < plan.steps.size(); i++) {
                console.line(
                        "[%d/%d] %s"
                                .formatted(i + 1, plan.steps.size(), plan.steps.get(i).title()));
                plan.steps.get(i).run(runner);
            }
        } catch (StepFailure | RaftAdministration.NotDone e) {
            console.line("Failed: " + e.getMessage());
            console.line(
                    "See \"matriarchctl explain\", fix the cause, and repeat this command to continue."
                            + (plan.has(Step.Resume.class)
                                    ? " Until then, maintenance mode can be on."
                                    : ""));
            return false;
        }
        console.line("Success: all steps are done");
        return true;
    }
}
