package io.matriarch.cli.command;

import io.matriarch.cli.terminal.Verdict;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "list-backups",
        description = {
            "List the backups of a generated cluster, over SSH.",
            "Needs the section backup in cluster.yml, but no running cluster."
        })
final class ListBackupsCommand extends CtlCommand {
    @Mixin private BackupDirectory directory;

    @Override
    Verdict act() {
        return directory.open(surroundings(), this::warn).list();
    }
}
