package io.matriarch.cli.command;

import io.matriarch.cli.apply.BackupJob;
import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.option.OptionalCluster;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.cli.terminal.Verdict;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "backup-if-due",
        description = {
            "Take a pgBackRest backup on this host, if one is due.",
            "The timer that apply installs runs this, on the repository host or on the primary."
        })
final class BackupIfDueCommand extends CtlCommand {
    @Mixin private OptionalCluster cluster;

    @Option(
            names = "--pgbackrest-config",
            required = true,
            paramLabel = "FILE",
            description = "pgBackRest's configuration. The stanza has the name of the cluster.")
    private Path config;

    @Option(
            names = "--hour",
            required = true,
            paramLabel = "HOUR",
            description = "When the daily backup is due, from 0 to 23 in local time.")
    private int hour;

    @Override
    Verdict act() throws InterruptedException {
        if (hour < 0 || hour > 23) {
            throw new CtlError("--hour must be from 0 to 23");
        }
        try (CtlSession session = open(cluster.name())) {
            return new BackupJob(
                            surroundings(),
                            session,
                            surroundings().sessions().named(options()),
                            config)
                    .runIfDue(hour);
        }
    }
}
