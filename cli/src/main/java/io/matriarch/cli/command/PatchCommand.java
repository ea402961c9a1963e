package io.matriarch.cli.command;

import io.matriarch.cli.apply.Patching;
import io.matriarch.cli.generate.ClusterDirectory;
import io.matriarch.cli.maintenance.MaintenanceRunner;
import io.matriarch.cli.maintenance.RollingPatch;
import io.matriarch.cli.option.Force;
import io.matriarch.cli.terminal.Verdict;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "patch",
        description = {
            "Update and restart the hosts of a generated cluster in turn, over SSH.",
            "Begins with the replicas, and switches over once. Stops at the first host that does not come back. Repeat it to resume."
        })
final class PatchCommand extends CtlCommand {
    @Parameters(
            index = "0",
            paramLabel = "DIR",
            description = "The directory that generate cluster has created.")
    private Path path;

    @Option(
            names = "--run",
            paramLabel = "COMMAND",
            description = "A shell command that updates a host. It runs as root, without input.")
    private Optional<String> command = Optional.empty();

    @Option(
            names = "--reboot",
            description =
                    "Reboot each host. Otherwise only its daemon and PostgreSQL are restarted.")
    private boolean reboot;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description =
                    "How long to wait for a host to come back, and then for it to catch up (default: 900).")
    private int timeout = 900;

    @Option(
            names = "--dry-run",
            description = "Check the cluster and show the plan, but change nothing.")
    private boolean dryRun;

    @Option(names = "--cancel", description = "Give up an unfinished run.")
    private boolean cancel;

    @Mixin private Force force;
    @Mixin private SshOption ssh;
    @Spec private CommandSpec spec;

    @Override
    Verdict act() throws InterruptedException {
        if (cancel ? dryRun : command.isEmpty() && !reboot) {
            throw new ParameterException(
                    spec.commandLine(),
                    cancel
                            ? "--dry-run cannot be combined with --cancel"
                            : "Give --run, --reboot or both");
        }
        if (timeout < 1) {
            throw new ParameterException(
                    spec.commandLine(), "--timeout must be a positive number of seconds");
        }
        ClusterDirectory directory = new CertificateValidity().open(path, surroundings().clock());
        Patching.Options options =
                new Patching.Options(command, reboot, ssh.values(), Duration.ofSeconds(timeout));
        try (Patching hosts =
                new Patching(
                        surroundings(), directory, directory.read(true, this::warn), options)) {
            RollingPatch patch = new RollingPatch(hosts.session(), hosts, options.timeout());
            MaintenanceRunner runner = new MaintenanceRunner(surroundings(), hosts.session());
            if (cancel) {
                return runner.cancel(patch, force.given());
            }
            return dryRun ? runner.dryRun(patch) : runner.run(patch, force.given());
        }
    }
}
