package io.matriarch.cli.command;

import io.matriarch.cli.client.ClusterPicture;
import io.matriarch.cli.client.CtlSession;
import io.matriarch.cli.client.RetainedConfig;
import io.matriarch.cli.option.OptionalCluster;
import io.matriarch.cli.terminal.Verdict;
import io.matriarch.cli.terminal.YamlText;
import io.matriarch.engine.codec.MaintenanceRunCodec;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "show-config", description = "Show the dynamic configuration.")
final class ShowConfigCommand extends CtlCommand {
    @Mixin private OptionalCluster cluster;

    @Override
    Verdict act() {
        try (CtlSession session = open(cluster.name())) {
            ClusterPicture picture = session.currentInFull();
            Optional<RetainedConfig> retained = RetainedConfig.of(picture, session.api());
            retained.ifPresent(config -> console().warn(surroundings().clock(), config.notice()));
            retained.map(RetainedConfig::document)
                    .or(picture.view()::config)
                    .map(MaintenanceRunCodec::without)
                    .ifPresent(config -> console().line(YamlText.block(config)));
            return Verdict.DONE;
        }
    }
}
