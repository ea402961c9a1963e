package io.matriarch.cli.command;

import io.matriarch.cli.terminal.Verdict;
import java.util.Optional;
import picocli.CommandLine.Command;

@Command(
        name = "failover",
        description =
                "Promote the named member, even if there is no healthy leader. Can lose commits.")
final class FailoverCommand extends NewLeaderCommand {
    @Override
    Verdict act() {
        return run(false, Optional.empty(), Optional.empty());
    }
}
