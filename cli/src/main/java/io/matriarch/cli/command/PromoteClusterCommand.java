package io.matriarch.cli.command;

import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.flow.ClusterRoleFlow;
import io.matriarch.cli.option.Force;
import io.matriarch.cli.option.OptionalCluster;
import io.matriarch.cli.terminal.Verdict;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "promote-cluster",
        description = "Promote a standby cluster, so that it accepts writes.")
final class PromoteClusterCommand extends CtlCommand {
    @Mixin private OptionalCluster cluster;
    @Mixin private Force force;

    @Override
    Verdict act() throws InterruptedException {
        try (CtlSession session = open(cluster.name())) {
            return new ClusterRoleFlow(surroundings(), session, ClusterRoleFlow.Turn.PROMOTE)
                    .run(Optional.empty(), force.given(), false);
        }
    }
}
