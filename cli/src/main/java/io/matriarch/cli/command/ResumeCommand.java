package io.matriarch.cli.command;

import io.matriarch.cli.terminal.Verdict;
import picocli.CommandLine.Command;

@Command(name = "resume", description = "Turn maintenance mode off: enable automatic failover.")
final class ResumeCommand extends MaintenanceCommand {
    @Override
    Verdict act() throws InterruptedException {
        return pause(false);
    }
}
