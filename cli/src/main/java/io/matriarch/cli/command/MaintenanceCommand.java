package io.matriarch.cli.command;

import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.flow.PauseFlow;
import io.matriarch.cli.option.OptionalCluster;
import io.matriarch.cli.terminal.Verdict;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What the commands share that turn maintenance mode on and off. */
abstract class MaintenanceCommand extends CtlCommand {
    @Mixin private OptionalCluster cluster;

    @Option(names = "--wait", description = "Wait until all members have applied the change.")
    private boolean wait;

    final Verdict pause(boolean pause) throws InterruptedException {
        try (CtlSession session = open(cluster.name())) {
            return new PauseFlow(surroundings(), session, pause).run(wait);
        }
    }
}
