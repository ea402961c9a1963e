package io.matriarch.cli.command;

import io.matriarch.cli.option.Appointment;
import io.matriarch.cli.terminal.Verdict;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "switchover",
        description = "Move the leader role to another member without data loss.")
final class SwitchoverCommand extends NewLeaderCommand {
    @Option(
            names = {"--leader", "--primary"},
            paramLabel = "NAME",
            description =
                    "Name of the current leader. The command fails if another member is"
                            + " the leader.")
    private String leader;

    @Mixin private Appointment appointment;

    @Override
    Verdict act() {
        return run(true, Optional.ofNullable(leader), appointment.text());
    }
}
