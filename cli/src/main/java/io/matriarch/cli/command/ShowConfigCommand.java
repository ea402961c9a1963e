package io.matriarch.cli.command;

import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.option.OptionalCluster;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.cli.terminal.YamlText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "show-config", description = "Show the dynamic configuration.")
final class ShowConfigCommand extends CtlCommand {
    @Mixin private OptionalCluster cluster;

    @Override
    Verdict act() {
        try (CtlSession session = open(cluster.name())) {
            session.current()
                    .view()
                    .config()
                    .ifPresent(config -> console().line(YamlText.block(config)));
            return Verdict.DONE;
        }
    }
}
