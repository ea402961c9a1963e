package io.matriarch.cli.command;

import io.matriarch.cli.apply.Apply;
import io.matriarch.cli.generate.ClusterDirectory;
import io.matriarch.cli.generate.ClusterSpec;
import io.matriarch.cli.generate.Databases;
import io.matriarch.cli.generate.SecretFiles;
import io.matriarch.cli.option.Force;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.cli.terminal.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "apply",
        description = {
            "Make the hosts of a generated cluster match its cluster.yml, over SSH.",
            "Shows a plan, and then starts, adds, removes or reconfigures members in a safe order. Installs no package and deletes no data. Repeat it after an interruption."
        })
final class ApplyCommand extends CtlCommand {
    @Mixin private DirectoryOptions arguments;
    @Mixin private Force force;

    @Option(names = "--dry-run", description = "Show the plan, but change nothing.")
    private boolean dryRun;

    @Mixin private SshOption ssh;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "How long to wait for a host or for a healthy cluster (default: 300).")
    private int timeout = 300;

    @Option(
            names = "--skip",
            paramLabel = "MEMBER",
            description =
                    "Leave out a member whose host is down. A later run completes it. Can be repeated.")
    private List<String> skipped = new ArrayList<>();

    @Option(
            names = "--allow-outdated",
            description =
                    "Use this directory although another copy of it has changed the cluster since.")
    private boolean allowOutdated;

    @Option(
            names = "--overwrite-dynamic",
            description =
                    "Give the cluster exactly the dynamic configuration of cluster.yml. This undoes changes from edit-config.")
    private boolean overwriteDynamic;

    @Option(
            names = "--new-password",
            paramLabel = "OWNER",
            description = "Generate a new password for the owner of a database. Can be repeated.")
    private List<String> renewed = new ArrayList<>();

    @Option(
            names = "--reset-password",
            paramLabel = "OWNER",
            description =
                    "Give the owner of a database the password in its file again, as after a restore. Can be repeated.")
    private List<String> reset = new ArrayList<>();

    @Override
    Verdict act() throws InterruptedException {
        if (timeout < 1) {
            throw new CtlError("--timeout must be a positive number of seconds");
        }
        ClusterDirectory directory = arguments.open(surroundings().clock());
        Apply.Options options =
                new Apply.Options(
                        dryRun,
                        force.given(),
                        arguments.overwrite,
                        overwriteDynamic,
                        allowOutdated,
                        Set.copyOf(skipped),
                        ssh.values(),
                        Duration.ofSeconds(timeout));
        List<String> warnings = new ArrayList<>();
        ClusterSpec cluster =
                directory.read(
                        true,
                        text -> {
                            warn(text);
                            warnings.add(text);
                        });
        SecretFiles secrets = new SecretFiles(directory.path());
        if (dryRun) {
            secrets.warnOfWrittenSecrets(this::warn);
        } else {
            secrets.protect(cluster, console()::line, this::warn);
        }
        return new Apply(
                        surroundings(),
                        directory,
                        Databases.renewing(cluster, Set.copyOf(renewed), Set.copyOf(reset)),
                        warnings,
                        options)
                .run(arguments.renewal(false));
    }
}
