package io.matriarch.cli.command;

import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.flow.DryRun;
import io.matriarch.cli.flow.FailoverFlow;
import io.matriarch.cli.option.Force;
import io.matriarch.cli.option.OptionalCluster;
import io.matriarch.cli.terminal.Verdict;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What the commands share that make another member the leader. */
abstract class NewLeaderCommand extends CtlCommand {
    @Mixin private OptionalCluster cluster;
    @Mixin private Force force;

    @Option(names = "--candidate", paramLabel = "NAME", description = "Member to promote.")
    private String candidate;

    @Option(
            names = "--dry-run",
            description =
                    "Show what would happen and how much data could be lost. Changes nothing.")
    private boolean dryRun;

    final Verdict run(boolean switchover, Optional<String> leader, Optional<String> scheduled) {
        FailoverFlow.Wish wish =
                new FailoverFlow.Wish(
                        switchover,
                        leader,
                        Optional.ofNullable(candidate),
                        scheduled,
                        force.given());
        try (CtlSession session = open(cluster.name())) {
            return dryRun
                    ? new DryRun(surroundings(), session, wish).run()
                    : new FailoverFlow(surroundings(), options(), session, wish).run();
        }
    }
}
