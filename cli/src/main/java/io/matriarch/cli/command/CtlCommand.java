package io.matriarch.cli.command;

import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.client.GlobalOptions;
import io.matriarch.cli.client.Surroundings;
import io.matriarch.cli.generate.ClusterDirectory;
import io.matriarch.cli.terminal.Console;
import io.matriarch.cli.terminal.Verdict;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** What all commands share: the way to a cluster, and the exit code of a verdict. */
@Command(synopsisHeading = "Usage: ")
abstract class CtlCommand implements Callable<Integer> {
    @Spec private CommandSpec command;

    @Option(names = "--help", usageHelp = true, description = "Show this help and exit.")
    private boolean help;

    abstract Verdict act() throws InterruptedException;

    @Override
    public final Integer call() throws InterruptedException {
        return act().exitCode(root().options().strictExit(surroundings()));
    }

    private RootCommand root() {
        return (RootCommand) command.root().userObject();
    }

    final Surroundings surroundings() {
        return root().surroundings();
    }

    final Console console() {
        return surroundings().console();
    }

    final GlobalOptions options() {
        return root().options();
    }

    final CtlSession open(Optional<String> cluster) {
        return surroundings().sessions().open(options(), cluster);
    }

    /** The source of the settings, if the configuration is that of a generated cluster. */
    final Optional<Path> clusterFile() {
        return options()
                .configFile()
                .filter(ClusterDirectory::isGenerated)
                .map(file -> file.resolveSibling("cluster.yml"));
    }

    final void warn(String text) {
        console().errorLine("Warning: " + text);
    }
}
