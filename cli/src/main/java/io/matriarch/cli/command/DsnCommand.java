package io.matriarch.cli.command;

import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.option.OneMember;
import io.matriarch.cli.option.OptionalCluster;
import io.matriarch.cli.terminal.CtlError;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.engine.api.ClusterDocument;
import io.matriarch.engine.config.value.HostPort;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "dsn",
        description = "Print a libpq connection string for a member (default: the leader).")
final class DsnCommand extends CtlCommand {
    @Mixin private OptionalCluster cluster;
    @Mixin private OneMember member;

    @Override
    Verdict act() {
        member.check();
        try (CtlSession session = open(cluster.name())) {
            HostPort address =
                    member.among(session.current().view()).stream()
                            .map(ClusterDocument::address)
                            .flatMap(Optional::stream)
                            .findFirst()
                            .orElseThrow(() -> new CtlError("Can not find a suitable member"));
            console().line("host=" + address.host() + " port=" + address.port());
            return Verdict.DONE;
        }
    }
}
