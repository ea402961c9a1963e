package io.matriarch.cli.command;

import io.matriarch.cli.terminal.Verdict;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "backup",
        description = {
            "Take a backup of a generated cluster now, over SSH.",
            "Needs the section backup in cluster.yml. Fails if the backup finds damaged pages."
        })
final class BackupCommand extends CtlCommand {
    @Mixin private BackupDirectory directory;

    @Option(
            names = "--diff",
            description = "Copy only the files that have changed since the last full backup.")
    private boolean differential;

    @Override
    Verdict act() throws InterruptedException {
        return directory.open(surroundings(), this::warn).take(!differential);
    }
}
