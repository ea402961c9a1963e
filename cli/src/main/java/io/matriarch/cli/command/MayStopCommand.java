package io.matriarch.cli.command;

import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.client.Sessions;
import io.matriarch.cli.generate.ClusterSpec;
import io.matriarch.cli.maintenance.ClusterHealth;
import io.matriarch.cli.maintenance.StopCheck;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.engine.config.load.ConfigLoader;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "may-stop",
        description = {
            "Check whether a member's host may be stopped now.",
            "Exits with 0 if so. Exits with 1 if the member is the leader, if another member or Raft voter is down, or if writes would stop without it."
        })
final class MayStopCommand extends CtlCommand {
    @Parameters(index = "0", paramLabel = "CLUSTER", description = "Name of the cluster.")
    private String cluster;

    @Parameters(
            index = "1",
            paramLabel = "MEMBER",
            description = "Name of the member, or the host of a witness.")
    private String node;

    @Override
    Verdict act() {
        try (CtlSession session = open(Optional.of(cluster))) {
            Sessions sessions = surroundings().sessions();
            ClusterHealth health = ClusterHealth.of(session.api(), session.picture().view());
            boolean raft =
                    ConfigLoader.document(sessions.file(options()), surroundings().environment())
                            .containsKey(ClusterSpec.RAFT);
            StopCheck check =
                    new StopCheck(
                            health,
                            raft
                                    ? StopCheck.voters(
                                            sessions.raft(options(), Optional.of(cluster)))
                                    : List.of());
            if (!check.knows(node)) {
                throw new CtlError(
                        "Cluster %s has no member or witness \"%s\"".formatted(cluster, node));
            }
            List<String> obstacles = check.obstacles(node);
            console().line(node + (obstacles.isEmpty() ? " may stop now." : " must not stop now:"));
            obstacles.forEach(obstacle -> console().line("  - " + obstacle));
            return obstacles.isEmpty() ? Verdict.DONE : Verdict.FAULTY;
        }
    }
}
