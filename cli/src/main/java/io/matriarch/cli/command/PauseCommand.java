package io.matriarch.cli.command;

import io.matriarch.cli.terminal.Verdict;
import picocli.CommandLine.Command;

@Command(name = "pause", description = "Turn maintenance mode on: disable automatic failover.")
final class PauseCommand extends MaintenanceCommand {
    @Override
    Verdict act() throws InterruptedException {
        return pause(true);
    }
}
